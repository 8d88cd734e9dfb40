package io.whence.source.kafka.write;

import io.whence.kafka.Deadline;
import io.whence.model.TopicPartition;
import io.whence.source.TopicChange;
import io.whence.source.kafka.replica.FollowedPartition;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Updates this node's topics and replicas after Kafka has acknowledged a CreateTopics, DeleteTopics
 * or DeleteRecords (trim) request.
 */
public final class TopicChangeWaiter {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private TopicChangeWaiter() {}

  /**
   * Applies a change and waits until lookups reflect it or the deadline passes. The deadline limits
   * only the wait, and not the time needed to open or delete replicas.
   */
  public static void await(TopicCatalog topics, TopicChange change, Deadline deadline) {
    if (change instanceof TopicChange.Created created) {
      topics.created(created.topic(), created.id(), created.partitionCount());
      // The first Fetch requests can fail while the metadata propagates to the brokers. Wait, so
      // that lookups do not report those failures.
      waitUntil(
          deadline,
          () ->
              topics.find(created.topic()).stream()
                  .flatMap(topic -> topic.partitions().stream())
                  .allMatch(replica -> replica.bounds().isPresent()));
    } else if (change instanceof TopicChange.Deleted deleted) {
      topics.deleted(deleted.topic(), deleted.id());
    } else if (change instanceof TopicChange.Trimmed trimmed) {
      trimmed
          .logStarts()
          .forEach(
              (partition, start) ->
                  waitUntil(deadline, () -> !replicaStartsBelow(topics, partition, start)));
    }
  }

  private static boolean replicaStartsBelow(
      TopicCatalog topics, TopicPartition partition, long offset) {
    return topics
        .find(partition.topic())
        .filter(topic -> topic.hasReplica(partition.partition()))
        .map(topic -> topic.partition(partition.partition()))
        .filter(FollowedPartition::isCaughtUp)
        .flatMap(FollowedPartition::bounds)
        .filter(bounds -> bounds.logStartOffset() < offset)
        .isPresent();
  }

  private static void waitUntil(Deadline deadline, BooleanSupplier condition) {
    while (!condition.getAsBoolean()
        && !deadline.isExpired()
        && !Thread.currentThread().isInterrupted()) {
      deadline.pause(POLL_NANOS);
    }
  }
}
