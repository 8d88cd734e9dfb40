package io.whence.source.kafka;

import io.whence.kafka.protocol.fetch.FetchEvents;
import io.whence.model.TopicPartition;
import io.whence.source.ExpectedDownload;
import io.whence.source.kafka.membership.MembershipEvents;

/**
 * A listener for the events of a Kafka source. The methods are called on the source's own threads
 * and must not block.
 */
public interface KafkaEvents extends FetchEvents, MembershipEvents {
  KafkaEvents NOOP = new KafkaEvents() {};

  /** Listing the topics or opening their replicas failed. */
  default void refreshFailed(String source, String problem) {}

  /** A topic refresh has ended. {@code complete} is true if every topic is now being replicated. */
  default void topicRefreshFinished(String source, boolean complete) {}

  /**
   * The progress of replication has changed. {@code faultDescription} describes the error of one
   * failing partition, and is empty if no partition is failing.
   */
  default void replicationProgressChanged(
      String source, int partitionCount, int caughtUpCount, String faultDescription) {}

  /** A background task threw an exception. The task will run again. */
  default void taskFailed(String source, RuntimeException failure) {}

  /**
   * Records were removed from a replica by a compaction check, which rereads a partition to find
   * the records that Kafka's log cleaner has removed from the leader.
   */
  default void compactedRecordsRemoved(String source, TopicPartition partition, long recordCount) {}

  /**
   * A corrupt replica is being refetched from an offset. The replica serves no lookups until it has
   * caught up.
   */
  default void repairStarted(String source, TopicPartition partition, long fromOffset) {}

  /**
   * The leader lost the records from {@code newEnd} to {@code previousEnd}, which a replica had.
   */
  default void logTruncated(
      String source, TopicPartition partition, long previousEnd, long newEnd) {}

  /**
   * Reports how much data the source expects to download from Kafka to complete its index. Called
   * once after startup.
   */
  default void downloadEstimated(String source, ExpectedDownload download, IndexForecast index) {}

  /** A compaction check downloaded {@code bytes} while rereading a partition. */
  default void fetchedForCompactionCheck(String source, long bytes) {}

  /** Lookups of unindexed offsets downloaded {@code bytes} from the brokers. */
  default void fetchedForLookups(long bytes) {}
}
