package io.whence.source.kafka;

import io.whence.kafka.KafkaFailureText;
import io.whence.kafka.ReconnectingAdmin;
import io.whence.kafka.TopicIds;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the admin requests that are used to detect compaction and to estimate the download size for
 * indexing a topic. Each request has a timeout, and a result omits the topics or partitions that
 * failed. Thread-safe.
 */
final class PartitionAdminQueries {
  private final ReconnectingAdmin admin;
  private final int timeoutMs;

  PartitionAdminQueries(ReconnectingAdmin admin, Duration timeout) {
    this.admin = admin;
    this.timeoutMs = Math.toIntExact(timeout.toMillis());
  }

  /**
   * The cleanup policies of topics. A topic that does not exist is in neither map.
   *
   * @param compactedByTopic whether each topic is compacted
   * @param failures why the policy of a topic could not be read
   */
  record Policies(Map<String, Boolean> compactedByTopic, Map<String, String> failures) {}

  Policies policies(Collection<String> topics) throws InterruptedException {
    if (topics.isEmpty()) {
      return new Policies(Map.of(), Map.of());
    }
    Map<String, Boolean> compactedByTopic = new HashMap<>();
    Map<String, String> failures = new HashMap<>();
    List<ConfigResource> resources =
        topics.stream().map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic)).toList();
    Map<ConfigResource, KafkaFuture<Config>> responses =
        admin
            .client()
            .describeConfigs(resources, new DescribeConfigsOptions().timeoutMs(timeoutMs))
            .values();
    for (Map.Entry<ConfigResource, KafkaFuture<Config>> response : responses.entrySet()) {
      String topic = response.getKey().name();
      try {
        compactedByTopic.put(topic, isCompacted(get(response.getValue())));
      } catch (ExecutionException | TimeoutException e) {
        if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
          failures.put(topic, KafkaFailureText.of(e));
        }
      }
    }
    return new Policies(compactedByTopic, failures);
  }

  private static boolean isCompacted(Config config) {
    ConfigEntry policy = config.get(TopicConfig.CLEANUP_POLICY_CONFIG);
    return policy != null
        && List.of(policy.value().split(",")).stream()
            .anyMatch(each -> each.strip().equals(TopicConfig.CLEANUP_POLICY_COMPACT));
  }

  /** The size of a partition's log on its leader. */
  record LeaderSize(int leaderId, long sizeBytes) {}

  /**
   * The sizes that leaders reported.
   *
   * @param failure why DescribeLogDirs failed on a leader; null if all leaders responded
   */
  record Sizes(Map<TopicPartition, LeaderSize> byPartition, @Nullable String failure) {}

  Map<TopicPartition, LeaderSize> sizes(Collection<TopicPartition> partitions)
      throws InterruptedException {
    return describeSizes(partitions).byPartition();
  }

  Sizes describeSizes(Collection<TopicPartition> partitions) throws InterruptedException {
    Map<TopicPartition, Integer> leaders = leaders(Set.copyOf(partitions));
    if (leaders.isEmpty()) {
      return new Sizes(Map.of(), null);
    }
    Map<TopicPartition, LeaderSize> sizes = new HashMap<>();
    String failure = null;
    Map<Integer, KafkaFuture<Map<String, LogDirDescription>>> responses =
        admin
            .client()
            .describeLogDirs(
                new HashSet<>(leaders.values()), new DescribeLogDirsOptions().timeoutMs(timeoutMs))
            .descriptions();
    for (var response : responses.entrySet()) {
      try {
        get(response.getValue())
            .values()
            .forEach(logDir -> addSizes(response.getKey(), logDir, leaders, sizes));
      } catch (ExecutionException | TimeoutException e) {
        failure = KafkaFailureText.of(e);
      }
    }
    return new Sizes(sizes, failure);
  }

  private static void addSizes(
      int brokerId,
      LogDirDescription logDir,
      Map<TopicPartition, Integer> leaders,
      Map<TopicPartition, LeaderSize> sizes) {
    logDir
        .replicaInfos()
        .forEach(
            (name, replica) -> {
              TopicPartition partition = new TopicPartition(name.topic(), name.partition());
              if (Objects.equals(leaders.get(partition), brokerId) && !replica.isFuture()) {
                sizes.put(partition, new LeaderSize(brokerId, replica.size()));
              }
            });
  }

  /** Lists one offset per partition, omitting failures. Every partition must have a leader. */
  Map<TopicPartition, Long> offsets(
      Set<TopicPartition> partitions, Function<TopicPartition, OffsetSpec> spec)
      throws InterruptedException {
    Map<org.apache.kafka.common.TopicPartition, OffsetSpec> specs = new HashMap<>();
    partitions.forEach(
        each ->
            specs.put(
                new org.apache.kafka.common.TopicPartition(each.topic(), each.partition()),
                spec.apply(each)));
    ListOffsetsResult result =
        admin.client().listOffsets(specs, new ListOffsetsOptions().timeoutMs(timeoutMs));
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (var each : specs.keySet()) {
      try {
        offsets.put(
            new TopicPartition(each.topic(), each.partition()),
            get(result.partitionResult(each)).offset());
      } catch (ExecutionException | TimeoutException e) {
        // The leader is unreachable, or does not support this OffsetSpec.
      }
    }
    return offsets;
  }

  /** Returns the leader of each partition that has one. */
  Map<TopicPartition, Integer> leaders(Set<TopicPartition> partitions) throws InterruptedException {
    Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    for (KafkaFuture<TopicDescription> response : describe(topics).values()) {
      try {
        TopicDescription topic = get(response);
        for (TopicPartitionInfo info : topic.partitions()) {
          TopicPartition partition = new TopicPartition(topic.name(), info.partition());
          if (info.leader() != null && partitions.contains(partition)) {
            leaders.put(partition, info.leader().id());
          }
        }
      } catch (ExecutionException | TimeoutException e) {
        // Callers treat the partitions of this topic as leaderless.
      }
    }
    return leaders;
  }

  /**
   * Returns whether a topic still exists with this ID.
   *
   * @throws IOException if the request fails
   */
  boolean hasId(String topic, TopicId id) throws IOException, InterruptedException {
    KafkaFuture<TopicDescription> response =
        Objects.requireNonNull(describe(Set.of(topic)).get(topic), "a requested topic");
    try {
      return TopicIds.of(get(response)).equals(id);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return false;
      }
      throw new IOException(idFailure(topic, e), e);
    } catch (TimeoutException e) {
      throw new IOException(idFailure(topic, e), e);
    }
  }

  private static String idFailure(String topic, Exception cause) {
    return "cannot fetch the ID of topic '" + topic + "': " + KafkaFailureText.of(cause);
  }

  private Map<String, KafkaFuture<TopicDescription>> describe(Set<String> topics) {
    if (topics.isEmpty()) {
      return Map.of();
    }
    return admin
        .client()
        .describeTopics(topics, new DescribeTopicsOptions().timeoutMs(timeoutMs))
        .topicNameValues();
  }

  private <T> T get(KafkaFuture<T> future)
      throws InterruptedException, ExecutionException, TimeoutException {
    // Wait longer than the admin client's own timeout, so that the client's error is reported.
    return future.get(2L * timeoutMs, TimeUnit.MILLISECONDS);
  }
}
