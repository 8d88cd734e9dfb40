package io.whence.source.kafka.admin;

import io.whence.kafka.AdminResults;
import io.whence.kafka.KafkaFailureText;
import io.whence.model.TopicId;
import io.whence.source.FirstFailure;
import io.whence.source.kafka.replica.FollowedPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Polls the {@code cleanup.policy} of replicated topics and records it in each replica's compaction
 * status. A topic keeps its last known policy while DescribeConfigs fails. Only one thread may
 * poll; any thread may read.
 */
public final class CleanupPolicies {
  private final KafkaAdmin admin;
  private final Duration interval;
  private final Set<FollowedPartition> polledReplicas = new HashSet<>();
  private final Map<TopicId, Boolean> compactedByTopic = new ConcurrentHashMap<>();

  /** The error message for each topic whose policy could not be read, by topic name. */
  private final Map<String, String> failures = new ConcurrentSkipListMap<>();

  /** The replicas of the last poll, if all of them have been polled. */
  private List<FollowedPartition> lastComplete = List.of();

  private long lastFullPollNanos = System.nanoTime();

  public CleanupPolicies(KafkaAdmin admin, Duration interval) {
    this.admin = admin;
    this.interval = interval;
  }

  /**
   * Reads the cleanup policy for each replica that has not been polled yet. Once per interval, the
   * policy is read again for all replicas.
   */
  public void poll(List<FollowedPartition> replicas) throws InterruptedException {
    long nowNanos = System.nanoTime();
    if (nowNanos - lastFullPollNanos >= interval.toNanos()) {
      lastFullPollNanos = nowNanos;
      polledReplicas.clear();
      failures.keySet().retainAll(topicNames(replicas));
      compactedByTopic
          .keySet()
          .retainAll(replicas.stream().map(FollowedPartition::topicId).collect(Collectors.toSet()));
    } else if (replicas.equals(lastComplete)) {
      return;
    }
    lastComplete = List.of();
    List<FollowedPartition> due =
        replicas.stream().filter(r -> !polledReplicas.contains(r)).toList();
    var configs = admin.await(admin.configs(topicNames(due), admin.timeout()));
    configs.failures().values().removeIf(UnknownTopicOrPartitionException.class::isInstance);
    failures.keySet().removeAll(configs.values().keySet());
    configs.failures().forEach((topic, cause) -> failures.put(topic, KafkaFailureText.of(cause)));
    FirstFailure failure = new FirstFailure();
    due.forEach(replica -> failure.run(() -> apply(configs, replica, nowNanos)));
    if (polledReplicas.containsAll(due)) {
      lastComplete = replicas;
    }
    try {
      failure.throwIfAny();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static boolean isCompacted(Map<String, String> config) {
    return Stream.of(config.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "").split(","))
        .anyMatch(each -> each.strip().equals(TopicConfig.CLEANUP_POLICY_COMPACT));
  }

  private static Set<String> topicNames(List<FollowedPartition> replicas) {
    return replicas.stream().map(each -> each.partition().topic()).collect(Collectors.toSet());
  }

  private void apply(
      AdminResults<String, Map<String, String>> configs,
      FollowedPartition replica,
      long requestNanos)
      throws IOException {
    String topic = replica.partition().topic();
    Map<String, String> config = configs.values().get(topic);
    if (config != null) {
      compactedByTopic.put(replica.topicId(), isCompacted(config));
    } else if (!configs.failures().containsKey(topic)) {
      // The topic was deleted, or the responding broker does not have its metadata yet.
      // The next poll requests the policy again.
      return;
    }
    polledReplicas.add(replica);
    Boolean lastKnownCompacted = compactedByTopic.get(replica.topicId());
    if (lastKnownCompacted == null) {
      replica.compaction().markPolicyUnknown();
    } else if (lastKnownCompacted) {
      replica.compaction().markPolicyCompacted();
    } else if (config != null) {
      replica.compaction().markPolicyNotCompacted(requestNanos);
    }
  }

  /**
   * Returns whether compaction is disabled for a replica's topic, according to the last known
   * policy.
   */
  public boolean isCompactionDisabled(FollowedPartition replica) {
    return !compactedByTopic.getOrDefault(replica.topicId(), true);
  }

  public List<String> warnings() {
    return failures.entrySet().stream()
        .map(
            failure ->
                "cannot read the cleanup.policy of topic '"
                    + failure.getKey()
                    + "', so lookups may return records removed by compaction: "
                    + failure.getValue())
        .toList();
  }
}
