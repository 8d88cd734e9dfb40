package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.model.TopicPartition;

/**
 * A listener for fetcher events. It is called on the fetcher's threads and must not block. The
 * {@code fetcher} parameter is the fetcher's name, which is also a metric label.
 */
public interface FetchEvents {
  FetchEvents NOOP = new FetchEvents() {};

  default void fetchSent(String fetcher, int broker) {}

  default void metadataRequested(String fetcher) {}

  /**
   * Called for each Fetch response.
   *
   * @param records the number of records, including any that precede the fetch offset in the first
   *     batch
   * @param bytes the total size of the record batches
   * @param nanos the request latency
   */
  default void fetchCompleted(String fetcher, int broker, long records, long bytes, long nanos) {}

  /** Called when a broker throttles the fetcher because of a quota. */
  default void throttled(String fetcher, int broker, long millis) {}

  /** Called when a broker is unreachable, times out or rejects a whole request. */
  default void brokerFailed(String fetcher, int broker, String failure) {}

  default void partitionFailed(String fetcher, TopicPartition partition, KafkaFault fault) {}

  /**
   * Called when a {@link PartitionFeed} throws. Fetching resumes from the feed's position after a
   * backoff.
   */
  default void feedFailed(
      String fetcher,
      TopicPartition partition,
      int consecutiveFailures,
      RuntimeException failure) {}

  /** Called when a fetcher's network client fails. The client is replaced after a backoff. */
  default void fetcherFailed(String fetcher, RuntimeException failure) {}
}
