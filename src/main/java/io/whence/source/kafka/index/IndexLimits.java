package io.whence.source.kafka.index;

import io.whence.remote.ScanLimits;
import io.whence.source.kafka.replica.StartPoint;
import java.time.Duration;
import java.util.Optional;

/**
 * The limits on how much a Kafka source stores and downloads.
 *
 * @param retention the age beyond which records are not indexed
 * @param bytesPerSecond the download rate shared by replicas that are catching up, backfills
 *     (downloads of older records) and compaction checks
 * @param scanBytes the default number of bytes that one request may fetch to scan unindexed offsets
 * @param onDemand the limits that apply only with {@code start=on-demand}
 */
public record IndexLimits(
    Optional<Duration> retention,
    Optional<Long> bytesPerSecond,
    long scanBytes,
    OnDemand onDemand) {
  /**
   * The limits for indexes that are created on demand by queries.
   *
   * @param afterLookups a topic is indexed once the brokers have served this many lookups for it
   *     within an hour
   * @param maxBackfillBytes the maximum number of bytes per topic that are backfilled as a result
   *     of queries
   * @param idle how long an index is kept after its last query; zero for no limit
   */
  public record OnDemand(int afterLookups, long maxBackfillBytes, Duration idle) {
    public static final OnDemand DEFAULT = new OnDemand(20, 4L << 30, Duration.ofDays(1));
  }

  /**
   * The defaults: indexed records do not expire, replicas catch up at an unlimited rate, and
   * background downloads use the default rate.
   */
  public static final IndexLimits DEFAULT = new IndexLimits(Optional.empty(), Optional.empty());

  /**
   * The default background rate, in bytes per second, if topics are indexed at startup (eagerly).
   */
  private static final long EAGER_RATE = 32L << 20;

  /**
   * The default background rate if topics are indexed on demand. It is lower than {@link
   * #EAGER_RATE}, because any client can trigger a backfill.
   */
  private static final long ON_DEMAND_RATE = 8L << 20;

  /** Uses the default scan budget and on-demand limits. */
  public IndexLimits(Optional<Duration> retention, Optional<Long> bytesPerSecond) {
    this(retention, bytesPerSecond, ScanLimits.DEFAULT_BYTES, OnDemand.DEFAULT);
  }

  /** Returns the bytes per second for backfill and compaction checks. */
  public long backgroundRate(StartPoint start) {
    return bytesPerSecond.orElse(start.isEager() ? EAGER_RATE : ON_DEMAND_RATE);
  }

  /** Returns the given start point, or the start of the retention period if that is later. */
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
