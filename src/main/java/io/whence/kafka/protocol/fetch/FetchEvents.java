package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.model.TopicPartition;

/**
 * Receives the events of fetchers on their threads, and must not block. The fetcher's name is the
 * {@code fetcher} label of the metrics.
 */
public interface FetchEvents {
  FetchEvents NOOP = new FetchEvents() {};

  default void fetchSent(String fetcher, int broker) {}

  default void metadataRequested(String fetcher) {}

  /**
   * Reports a Fetch response.
   *
   * @param records the records in it, including any that precede the fetch offset in the first
   *     batch
   * @param bytes the size of its batches
   * @param nanos its latency
   */
  default void fetchCompleted(String fetcher, int broker, long records, long bytes, long nanos) {}

  /** A broker imposed a throttle time because of a quota. */
  default void throttled(String fetcher, int broker, long millis) {}

  /** A broker is unreachable, timed out or rejected a whole request. */
  default void brokerFailed(String fetcher, int broker, String failure) {}

  default void partitionFailed(String fetcher, TopicPartition partition, KafkaFault fault) {}

  /**
   * A feed threw, for the {@code inRow}th consecutive time. Fetching resumes from its position
   * after a backoff.
   */
  default void feedFailed(
      String fetcher, TopicPartition partition, int inRow, RuntimeException failure) {}

  /** A fetcher's client failed, and is replaced after a backoff. */
  default void fetcherFailed(String fetcher, RuntimeException failure) {}
}
