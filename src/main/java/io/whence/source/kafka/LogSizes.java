package io.whence.source.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.Node;

/** Implements {@link io.whence.source.LogSource#logSizes} with DescribeLogDirs. */
final class LogSizes {
  private LogSizes() {}

  /** Returns the size of each partition's largest replica, or nothing if a request fails. */
  static CompletableFuture<Map<String, Map<Integer, Long>>> describe(
      Admin admin, Collection<String> topics, Duration timeout) {
    int timeoutMs = Math.toIntExact(timeout.toMillis());
    var options = new DescribeLogDirsOptions().timeoutMs(timeoutMs);
    return admin
        .describeCluster(new DescribeClusterOptions().timeoutMs(timeoutMs))
        .nodes()
        .toCompletionStage()
        .thenApply(nodes -> nodes.stream().map(Node::id).toList())
        .thenCompose(
            ids -> admin.describeLogDirs(ids, options).allDescriptions().toCompletionStage())
        .thenApply(brokers -> largest(brokers.values(), topics))
        .exceptionally(failure -> Map.of()) // Typically a missing Describe ACL on the cluster.
        .toCompletableFuture();
  }

  private static Map<String, Map<Integer, Long>> largest(
      Collection<Map<String, LogDirDescription>> brokers, Collection<String> topics) {
    Map<String, Map<Integer, Long>> sizes = new HashMap<>();
    topics.forEach(topic -> sizes.put(topic, new HashMap<>()));
    brokers.stream()
        .flatMap(directories -> directories.values().stream())
        .flatMap(directory -> directory.replicaInfos().entrySet().stream())
        .forEach(
            replica -> {
              Map<Integer, Long> topic = sizes.get(replica.getKey().topic());
              if (topic != null) {
                topic.merge(replica.getKey().partition(), replica.getValue().size(), Math::max);
              }
            });
    return sizes;
  }
}
