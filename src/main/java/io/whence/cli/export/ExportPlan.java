package io.whence.cli.export;

import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.cli.output.ScanSize;
import io.whence.cli.output.Tally;
import io.whence.cli.output.UntimedRecords;
import io.whence.model.LogStartSample;
import io.whence.v1.BoundedResult;
import io.whence.v1.ExportRange;
import io.whence.v1.LogBounds;
import io.whence.v1.OffsetRange;
import io.whence.v1.WindowAnswer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * The offset ranges that an export must read to find the records of a time window.
 *
 * <p>The server resolves the window to one offset range per partition. Because timestamps can be
 * out of order, matching records can also be stored outside that range. These are called late
 * records. The server reports which offsets it did not search for late records, and the export
 * normally reads those offsets too. A <em>bounded</em> export skips them, at the risk of missing
 * late records. Not thread-safe.
 */
public final class ExportPlan {
  /**
   * The unsearched offsets before the resolved ranges. The export reads them to find late records.
   */
  public final List<ExportRange> unsearchedBefore = new ArrayList<>();

  /** The offset ranges that the server resolved the window to. */
  final List<ExportRange> ranges = new ArrayList<>();

  /**
   * The unsearched offsets after the resolved ranges. The export reads them to find late records.
   */
  public final List<ExportRange> unsearchedAfter = new ArrayList<>();

  /** Offsets at or above the last stable offset, which a read-committed export cannot print. */
  final List<ExportRange> unstableRanges = new ArrayList<>();

  /** Partitions that must be read in full, because the server could not resolve the window. */
  final PartitionSet fullScanPartitions = new PartitionSet();

  /** The readable offsets of each partition. The keys come from {@link #partitionKey}. */
  private final Map<ExportRange, LogBounds> logBounds = new LinkedHashMap<>();

  /** Partitions in which retention may have deleted records of the window. */
  private final Set<ExportRange> partitionsWithDeletedRecords = new HashSet<>();

  /** The indexed records that no window matches. */
  private final UntimedRecords untimed = new UntimedRecords();

  /** Collects the errors of the topics and partitions that could not be resolved. */
  public final Tally tally = new Tally();

  public final long fromMs;
  public final long toMs;

  /**
   * The record fields from which the event time (a timestamp in the key, value or a header) is
   * read. Empty if the window applies to Kafka's record timestamps.
   */
  public final Set<String> eventTimeFields = new TreeSet<>();

  /** Whether the window applies to an event time for which the server has no index. */
  boolean unindexedEventTime;

  /** Offsets that could contain late records, but that a bounded export does not read. */
  public final List<ExportRange> skippedRanges = new ArrayList<>();

  /** The server's estimate of the average bytes per offset, keyed by partition. */
  private final Map<ExportRange, Double> bytesPerOffset = new HashMap<>();

  private final boolean allowBounded;

  ExportPlan(long fromMs, long toMs, boolean allowBounded) {
    this.fromMs = fromMs;
    this.toMs = toMs;
    this.allowBounded = allowBounded;
  }

  /** Returns a map key for the range's partition: a copy of the range with its offsets cleared. */
  public static ExportRange partitionKey(ExportRange range) {
    return range.toBuilder().clearStartOffset().clearEndOffset().clearLastLeaderEpoch().build();
  }

  /** Returns whether the window is open at both ends, so that it selects whole logs. */
  boolean hasNoTimeLimits() {
    return hasNoTimeLimits(fromMs, toMs);
  }

  static boolean hasNoTimeLimits(long fromMs, long toMs) {
    return fromMs == 0 && toMs == Long.MAX_VALUE;
  }

  /** Returns " by event time FIELD", or an empty string for record timestamps. */
  public String eventTimeSuffix() {
    return eventTimeFields.isEmpty()
        ? ""
        : " by event time " + String.join(" and ", eventTimeFields);
  }

  /** Formats the total number of offsets in the given ranges and, if known, their size in bytes. */
  String describeSize(List<ExportRange> offsetRanges) {
    long offsets = 0;
    double bytes = 0;
    for (ExportRange range : offsetRanges) {
      long length = range.getEndOffset() - range.getStartOffset();
      offsets += length;
      bytes += (double) length * bytesPerOffset.getOrDefault(partitionKey(range), 0.0);
    }
    return ScanSize.of(offsets, bytes);
  }

  /**
   * Returns the partitions in which retention may have deleted matching records at or above {@code
   * fromOffset}.
   */
  PartitionSet partitionsAffectedByRetention(long fromOffset) {
    PartitionSet affected = new PartitionSet();
    logBounds.forEach(
        (partition, log) -> {
          if (partitionsWithDeletedRecords.contains(partition)
              && fromOffset < log.getLogStartOffset()) {
            affected.add(partition.getTopic(), partition.getPartition());
          }
        });
    return affected;
  }

  /** Warns about the records that the index left out of the window because they have no time. */
  void warnAboutUntimedRecords(OutputOptions output) {
    untimed.warn(!eventTimeFields.isEmpty(), output);
  }

  /** Returns whether {@link #warnAboutUntimedRecords} covers the records that the export skips. */
  boolean hasUntimedRecords() {
    return !untimed.isEmpty();
  }

  /** Reads all records of a range with their event times, without applying any filter. */
  interface EventTimeReader {
    void read(List<ExportRange> ranges, RecordSink sink) throws IOException, InterruptedException;
  }

  /**
   * Decides by event time whether deleted records could have matched. Without an index, the server
   * can only report whether any were deleted, so this method samples the oldest remaining records.
   */
  void sampleEventTimes(EventTimeReader reader) throws IOException, InterruptedException {
    if (fromMs <= 0 || partitionsWithDeletedRecords.isEmpty()) {
      return; // No sample could clear a warning.
    }
    Map<ExportRange, LogStartSample> samples = new HashMap<>();
    List<ExportRange> oldest = new ArrayList<>();
    for (ExportRange partition : partitionsWithDeletedRecords) {
      LogBounds log = Objects.requireNonNull(logBounds.get(partition));
      long start = log.getLogStartOffset();
      addRange(
          oldest, partition, start, Math.min(log.getEndOffset(), start + LogStartSample.OFFSETS));
    }
    reader.read(
        oldest,
        (range, record) ->
            samples
                .computeIfAbsent(partitionKey(range), key -> new LogStartSample())
                .add(record.hasEventTimeMs() ? record.getEventTimeMs() : -1));
    samples.forEach(
        (partition, sample) -> {
          LogBounds log = Objects.requireNonNull(logBounds.get(partition));
          if (fromMs > sample.maxDeletedMs(log.getEndOffset() - log.getLogStartOffset())) {
            partitionsWithDeletedRecords.remove(partition);
          }
        });
  }

  /**
   * Trims all ranges to the offsets from {@code start} (inclusive), which is computed for each
   * partition, to {@code end} (exclusive).
   */
  void trimRanges(ToLongFunction<ExportRange> start, long end) {
    partitionsWithDeletedRecords.removeIf(
        partition ->
            start.applyAsLong(partition)
                >= Objects.requireNonNull(logBounds.get(partition)).getLogStartOffset());
    for (List<ExportRange> list :
        List.of(unsearchedBefore, ranges, unsearchedAfter, unstableRanges, skippedRanges)) {
      List<ExportRange> unclipped = List.copyOf(list);
      list.clear();
      for (ExportRange range : unclipped) {
        addRange(
            list,
            range,
            Math.max(range.getStartOffset(), start.applyAsLong(partitionKey(range))),
            Math.min(range.getEndOffset(), end));
      }
    }
  }

  /**
   * Merges {@link #unsearchedBefore}, {@link #ranges} and {@link #unsearchedAfter} into one range
   * per partition.
   */
  public List<ExportRange> mergedRanges() {
    Map<ExportRange, ExportRange> merged = new LinkedHashMap<>();
    for (List<ExportRange> list : List.of(unsearchedBefore, ranges, unsearchedAfter)) {
      for (ExportRange range : list) {
        merged.merge(
            partitionKey(range),
            range,
            (first, last) -> first.toBuilder().setEndOffset(last.getEndOffset()).build());
      }
    }
    return List.copyOf(merged.values());
  }

  /**
   * Adds the ranges of one partition, given the server's result for that partition.
   *
   * @param readableEnd the exclusive end of the offsets that can be exported; the last stable
   *     offset for a read-committed export
   */
  void add(ExportRange partition, WindowAnswer result, long readableEnd) {
    addWarnings(partition, result);
    LogBounds bounds = result.getBounds();
    logBounds.put(
        partition,
        bounds.toBuilder().setEndOffset(Math.min(bounds.getEndOffset(), readableEnd)).build());
    BoundedResult bounded = result.getBounded();
    bytesPerOffset.put(
        partition,
        (double) bounded.getRemainingBytes() / (double) Math.max(1, bounded.getRemainingOffsets()));
    OffsetRange resolvedRange = result.getRange();
    // An event time is independent of the record timestamp. Without an index of event times, any
    // offset can therefore contain a match.
    OffsetRange unsearched =
        unindexedEventTime
            ? OffsetRange.newBuilder()
                .setStartOffset(bounds.getLogStartOffset())
                .setEndOffset(bounds.getEndOffset())
                .build()
            : bounded.getUnsearched();
    long start = resolvedRange.getStartOffset();
    long end = resolvedRange.getEndOffset();
    addRange(ranges, partition, start, Math.min(end, readableEnd));
    long unsearchedEnd = Math.min(unsearched.getEndOffset(), readableEnd);
    addRange(
        allowBounded ? skippedRanges : unsearchedBefore,
        partition,
        unsearched.getStartOffset(),
        Math.min(unsearchedEnd, start));
    addRange(
        allowBounded ? skippedRanges : unsearchedAfter,
        partition,
        Math.max(unsearched.getStartOffset(), end),
        unsearchedEnd);
    addRange(
        unstableRanges,
        partition,
        readableEnd,
        allowBounded ? end : Math.max(end, unsearched.getEndOffset()));
  }

  private void addWarnings(ExportRange partition, WindowAnswer result) {
    if (!unindexedEventTime) {
      untimed.add(partition.getTopic(), partition.getPartition(), result.getUntimedCount());
    }
    if (result.getStartCut()) {
      partitionsWithDeletedRecords.add(partition);
    }
  }

  private static void addRange(
      List<ExportRange> list, ExportRange partition, long start, long end) {
    if (start < end) {
      list.add(partition.toBuilder().setStartOffset(start).setEndOffset(end).build());
    }
  }
}
