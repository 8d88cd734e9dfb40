package io.whence.kafka.protocol.fetch;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * What bounds a lane in memory and time. For each broker there are at most two answers in memory at
 * a time.
 *
 * @param maxBytes how many bytes of records one answer may have; a single batch that is larger
 *     comes nevertheless
 * @param partitionMaxBytes how many of these of one partition, likewise
 * @param largestBytes the size beyond which an answer is not read, and the connection closed: above
 *     the largest batch, and below what comes from a port that is no broker's
 * @param maxWait how long a broker may wait for new records before it answers
 * @param pause how long a broker is left alone after an answer of less than 64 KiB
 * @param timeout how long the lane waits for an answer beyond {@code maxWait}
 * @param backoff how long it waits after failures
 */
public record FetchLimits(
    int maxBytes,
    int partitionMaxBytes,
    int largestBytes,
    Duration maxWait,
    Duration pause,
    Duration timeout,
    FetchBackoff backoff) {

  /** Suits a lane of up to a thousand partitions. */
  public static final FetchLimits DEFAULT =
      new FetchLimits(
          8 << 20,
          1 << 20,
          256 << 20,
          Duration.ofMillis(500),
          Duration.ofMillis(5),
          Duration.ofSeconds(5),
          FetchBackoff.DEFAULT);

  private static final int SMALL_BYTES = 64 << 10;
  private static final int MAX_STALLED_WAIT_MS = 5_000;

  /** Rejects sizes below 1 and out of order, and negative times. */
  public FetchLimits {
    if (partitionMaxBytes < 1 || maxBytes < partitionMaxBytes || largestBytes < maxBytes) {
      throw new IllegalArgumentException(
          "invalid fetch sizes: partition "
              + partitionMaxBytes
              + ", total "
              + maxBytes
              + ", largest "
              + largestBytes);
    }
    if (maxWait.isNegative() || pause.isNegative() || timeout.toMillis() < 1) {
      throw new IllegalArgumentException(
          "invalid fetch timing: wait " + maxWait + ", pause " + pause + ", timeout " + timeout);
    }
  }

  /** Returns how long after an answer with so many bytes of records to ask again. */
  long pauseMillis(long answerBytes) {
    return answerBytes < SMALL_BYTES ? pause.toMillis() : 0;
  }

  int maxWaitMillis() {
    return Math.toIntExact(maxWait.toMillis());
  }

  /**
   * Returns the wait for records that exist but did not arrive. Kafka 3.7 cancels a read from
   * tiered storage when the fetch's wait ends, so a short wait would never make progress.
   */
  int stalledWaitMillis() {
    return (int)
        Math.max(maxWait.toMillis(), Math.min(timeout.toMillis() * 3 / 4, MAX_STALLED_WAIT_MS));
  }

  int requestTimeoutMillis() {
    return Math.toIntExact(maxWait.plus(timeout).toMillis());
  }

  /**
   * Applies a source's settings to the defaults. They can lower the sizes, which bound memory, and
   * raise the timeout.
   *
   * @throws IllegalArgumentException if a client setting is invalid
   */
  public static FetchLimits configured(Map<String, ?> client, Duration requestTimeout) {
    AbstractConfig config = ClientSettings.of("limits", client, DEFAULT);
    int maxBytes = size(config, ConsumerConfig.FETCH_MAX_BYTES_CONFIG, DEFAULT.maxBytes);
    int partitionBytes =
        size(config, ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, DEFAULT.partitionMaxBytes);
    Duration clientTimeout =
        Duration.ofMillis(config.getInt(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG))
            .minus(DEFAULT.maxWait);
    return new FetchLimits(
        maxBytes,
        Math.min(maxBytes, partitionBytes),
        DEFAULT.largestBytes,
        DEFAULT.maxWait,
        DEFAULT.pause,
        Collections.max(List.of(DEFAULT.timeout, requestTimeout, clientTimeout)),
        DEFAULT.backoff);
  }

  private static int size(AbstractConfig config, String key, int max) {
    return Math.max(1, Math.min(config.getInt(key), max));
  }
}
