package io.whence.source.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.Retries;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.protocol.logend.LogEndBatch;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionsByTopic;
import io.whence.source.kafka.replica.CatchUp;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.Leaders;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Confirms the log ends of a source's replicas with {@link CatchUp}, and repeats the check for
 * partitions that are changing their leader or are throttled. Thread-safe.
 */
final class Confirmations {
  private final KafkaTopicCache topics;
  private final Consumer<List<LogEndBatch>> logEnds;
  private final Leaders leaders;
  private final RetryPolicy policy;

  Confirmations(
      KafkaTopicCache topics,
      Consumer<List<LogEndBatch>> logEnds,
      Leaders leaders,
      RetryPolicy policy) {
    this.topics = topics;
    this.logEnds = logEnds;
    this.leaders = leaders;
    this.policy = policy;
  }

  /** See {@link io.whence.source.Replication#catchUp}. */
  Uni<Map<TopicPartition, WhenceException>> confirm(
      Collection<TopicPartition> partitions, BrokerWait wait) {
    AtomicReference<@Nullable CatchUp> lastAttempt = new AtomicReference<>();
    Consumer<Map<TopicPartition, WhenceException>> allowFallbacks =
        failures -> failures.replaceAll(this::allowFallbackIfReleased);
    Cancellation call = wait.cancellation();
    long halfTimeNanos = call.remainingNanos() / 2;
    Retries.OutageTracker<TopicPartition> outages =
        (partition, sinceMs, nowMs) ->
            isWorthWaitingFor(partition, nowMs - sinceMs, call.remainingNanos() <= halfTimeNanos);
    return new Retries<>(policy, outages)
        .run(
            partitions,
            wait.cancellation(),
            wait::backOff,
            (remaining, timeout) -> {
              CatchUp previous = lastAttempt.get();
              CatchUp catchUp =
                  previous == null
                      ? new CatchUp(logEnds, leaders, timeout, wait)
                      : previous.retry(timeout);
              lastAttempt.set(catchUp);
              PartitionsByTopic.of(remaining)
                  .forEachTopic((topic, numbers) -> add(catchUp, topic, numbers));
              return catchUp.confirm().invoke(allowFallbacks);
            })
        // A replica can also be released between an attempt and the decision to repeat it.
        .invoke(allowFallbacks);
  }

  /** A released replica's check is not repeated, so a peer or broker must serve the lookup. */
  private WhenceException allowFallbackIfReleased(
      TopicPartition partition, WhenceException failure) {
    int number = partition.partition();
    return topics
        .find(partition.topic())
        .filter(topic -> failure.reason() == ErrorReason.LEADER_UNAVAILABLE)
        .filter(topic -> number < topic.count() && !topic.hasReplica(number))
        .map(topic -> topic.notIndexedError(number))
        .orElse(failure);
  }

  private void add(CatchUp catchUp, String topic, int[] partitions) {
    // When a partition moves to another node, its replica is "released": it stays open only for
    // running requests. The replica is first added to the released replicas and then removed from
    // its topic. Reading the topic before the released replicas therefore ensures that the replica
    // is found in at least one of them.
    Optional<FollowedTopic> replicatedTopic = topics.find(topic);
    IntStream.Builder unreleased = topics.hasReleased() ? IntStream.builder() : null;
    for (int i = 0; unreleased != null && i < partitions.length; i++) {
      int partition = partitions[i];
      topics
          .released(new TopicPartition(topic, partition))
          .ifPresentOrElse(catchUp::add, () -> unreleased.add(partition));
    }
    replicatedTopic.ifPresent(
        replicas ->
            catchUp.add(replicas, unreleased == null ? partitions : unreleased.build().toArray()));
  }

  private boolean isWorthWaitingFor(
      TopicPartition partition, long waitedMs, boolean isPastHalfTime) {
    FollowedTopic topic = topics.find(partition.topic()).orElse(null);
    if (topic == null || topic.invalidation() != null || !topic.hasReplica(partition.partition())) {
      return false;
    }
    FollowedPartition replica = topic.partition(partition.partition());
    return !replica.prefersBrokers(isPastHalfTime)
        && replica.outageMs(waitedMs) < policy.limit().toMillis();
  }
}
