package io.whence.source.kafka.index;

import io.whence.remote.ScanLimits;
import io.whence.source.kafka.replica.StartPoint;
import java.time.Duration;
import java.util.Optional;

/**
 * Bounds what a Kafka source stores and downloads.
 *
 * @param retention the age beyond which records are not indexed
 * @param bytesPerSecond the rate shared by catch-up, backfill and compaction checks
 * @param scanBytes the default number of bytes that one request may fetch to scan unindexed offsets
 * @param onDemand applies only to {@code start=on-demand}
 */
public record IndexLimits(
    Optional<Duration> retention,
    Optional<Long> bytesPerSecond,
    long scanBytes,
    OnDemand onDemand) {
  /**
   * The limits for indexes that are created on demand by queries.
   *
   * @param afterLookups the number of lookups per hour, served by the brokers, at which a topic
   *     gets indexed
   * @param maxBackfillBytes the maximum number of bytes that queries may cause to be backfilled per
   *     topic
   * @param idle how long an index is kept after its last query; zero for no limit
   */
  public record OnDemand(int afterLookups, long maxBackfillBytes, Duration idle) {
    public static final OnDemand DEFAULT = new OnDemand(20, 4L << 30, Duration.ofDays(1));
  }

  /** No retention, unlimited catch-up and the default rate for background downloads. */
  public static final IndexLimits DEFAULT = new IndexLimits(Optional.empty(), Optional.empty());

  private static final long EAGER_RATE = 32L << 20;

  /** Lower than {@link #EAGER_RATE}, because any client can trigger a backfill. */
  private static final long ON_DEMAND_RATE = 8L << 20;

  /** Uses the default scan budget and on-demand limits. */
  public IndexLimits(Optional<Duration> retention, Optional<Long> bytesPerSecond) {
    this(retention, bytesPerSecond, ScanLimits.DEFAULT_BYTES, OnDemand.DEFAULT);
  }

  /** Returns the bytes per second for backfill and compaction checks. */
  public long backgroundRate(StartPoint start) {
    return bytesPerSecond.orElse(start.isEager() ? EAGER_RATE : ON_DEMAND_RATE);
  }

  /** Moves a start point forward to the retention limit. */
  public StartPoint clamp(StartPoint start) {
    return retention
        .filter(
            age ->
                start instanceof StartPoint.Earliest
                    || (start instanceof StartPoint.Ago ago && ago.span().compareTo(age) > 0))
        .<StartPoint>map(StartPoint.Ago::new)
        .orElse(start);
  }
}
