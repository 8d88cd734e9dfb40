package io.whence.kafka.protocol.fetch;

import io.whence.kafka.client.ClientFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * The memory and time limits of a fetcher. At most two responses per broker are in memory.
 *
 * @param maxBytes the maximum record bytes per response; a single larger batch is still returned
 * @param partitionMaxBytes the maximum record bytes per partition in one response
 * @param maxWait how long a broker may wait for new records
 * @param pause the minimum delay between a small response (less than 64 KiB) and the next Fetch
 * @param timeout how long to wait for a response beyond {@code maxWait}
 * @param totalBytes the memory for the responses of all brokers
 */
public record FetchLimits(
    int maxBytes,
    int partitionMaxBytes,
    Duration maxWait,
    Duration pause,
    Duration timeout,
    FetchBackoff backoff,
    long totalBytes) {

  /** The default limits, suitable for a fetcher with up to a thousand partitions. */
  public static final FetchLimits DEFAULT =
      new FetchLimits(
          8 << 20,
          1 << 20,
          Duration.ofMillis(500),
          Duration.ofMillis(5),
          Duration.ofSeconds(5),
          FetchBackoff.DEFAULT);

  static final int SMALL_RESPONSE_BYTES = 64 << 10;
  private static final int MAX_IDLE_RESPONSE_BYTES = 1 << 20;

  /** The pause is multiplied by the number of partitions divided by this value. */
  private static final int PARTITIONS_PER_PAUSE = 125;

  private static final int MAX_PAUSE_FACTOR = 8;
  private static final long MAX_METADATA_AGE_MS = 30_000;
  private static final int MAX_STALLED_WAIT_MS = 5_000;

  public FetchLimits {
    if (partitionMaxBytes < 1 || maxBytes < partitionMaxBytes) {
      throw new IllegalArgumentException(
          "invalid fetch sizes: partition " + partitionMaxBytes + ", total " + maxBytes);
    }
    if (maxWait.isNegative() || pause.isNegative() || timeout.toMillis() < 1) {
      throw new IllegalArgumentException(
          "invalid fetch timing: wait " + maxWait + ", pause " + pause + ", timeout " + timeout);
    }
  }

  public FetchLimits(
      int maxBytes,
      int partitionMaxBytes,
      Duration maxWait,
      Duration pause,
      Duration timeout,
      FetchBackoff backoff) {
    this(maxBytes, partitionMaxBytes, maxWait, pause, timeout, backoff, Long.MAX_VALUE);
  }

  public FetchLimits withTotalBytes(long bytes) {
    return new FetchLimits(maxBytes, partitionMaxBytes, maxWait, pause, timeout, backoff, bytes);
  }

  /** Returns one response's part of {@link #totalBytes}, but enough to cause no pause. */
  int maxResponseBytes(int brokerCount) {
    return (int)
        Math.min(
            maxBytes,
            Math.max(2L * SMALL_RESPONSE_BYTES, totalBytes / 2 / Math.max(1, brokerCount)));
  }

  /**
   * Returns the pause before the next fetch. The pause grows with the number of partitions, because
   * the broker reads every partition in a session for each Fetch request, even if only one has
   * changed.
   */
  long pauseMillis(long responseBytes, int partitions) {
    long factor = Math.max(1, Math.min(partitions / PARTITIONS_PER_PAUSE, MAX_PAUSE_FACTOR));
    return responseBytes < SMALL_RESPONSE_BYTES ? factor * pause.toMillis() : 0;
  }

  /**
   * Returns whether an idle fetcher may wait after a response of this size. At a higher throughput,
   * waiting would save the broker little and leave the next query too much to download.
   */
  boolean allowsIdlePause(long responseBytes) {
    return responseBytes < MAX_IDLE_RESPONSE_BYTES;
  }

  int maxWaitMillis() {
    return Math.toIntExact(maxWait.toMillis());
  }

  /**
   * Returns the Fetch wait time for a stalled partition: one for which the broker returned no
   * records although the fetch offset is below the high watermark. Kafka 3.7 cancels a read from
   * tiered storage when the Fetch's wait expires, so a short wait would never make progress.
   */
  int stalledWaitMillis() {
    return (int)
        Math.max(maxWait.toMillis(), Math.min(timeout.toMillis() * 3 / 4, MAX_STALLED_WAIT_MS));
  }

  int requestTimeoutMillis() {
    return Math.toIntExact(maxWait.plus(timeout).toMillis());
  }

  /**
   * Returns the default limits, adjusted by the configured Kafka client settings. The settings can
   * lower the size limits but cannot raise them, because these limits bound memory use. The
   * settings can raise the timeout but cannot lower it.
   *
   * @throws IllegalArgumentException if a client setting is invalid
   */
  public static FetchLimits fromClientSettings(
      Map<String, ?> clientSettings, Duration requestTimeout) {
    AbstractConfig config = ClientFactory.parse(clientSettings);
    int maxBytes =
        cappedSizeSetting(config, ConsumerConfig.FETCH_MAX_BYTES_CONFIG, DEFAULT.maxBytes);
    int partitionBytes =
        cappedSizeSetting(
            config, ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, DEFAULT.partitionMaxBytes);
    String timeoutKey = ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG;
    Duration clientTimeout =
        clientSettings.containsKey(timeoutKey)
            ? Duration.ofMillis(config.getInt(timeoutKey)).minus(DEFAULT.maxWait)
            : Duration.ZERO;
    return new FetchLimits(
        maxBytes,
        Math.min(maxBytes, partitionBytes),
        DEFAULT.maxWait,
        DEFAULT.pause,
        Collections.max(List.of(DEFAULT.timeout, requestTimeout, clientTimeout)),
        DEFAULT.backoff);
  }

  /**
   * Returns the client settings derived from these limits. The operator's settings override them.
   */
  Map<String, Object> clientDefaults() {
    return Map.of(
        ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, requestTimeoutMillis(),
        // A newly granted ACL is detected only when the metadata is refreshed.
        ConsumerConfig.METADATA_MAX_AGE_CONFIG,
            Math.min(MAX_METADATA_AGE_MS, backoff.authFailureDelay().toMillis()));
  }

  private static int cappedSizeSetting(AbstractConfig config, String key, int max) {
    return Math.max(1, Math.min(config.getInt(key), max));
  }
}
