package io.whence.cli.export;

import io.whence.cli.output.PartitionSet;
import io.whence.cli.output.ScanSize;
import io.whence.cli.output.Tally;
import io.whence.v1.BoundedResult;
import io.whence.v1.ExportRange;
import io.whence.v1.LogBounds;
import io.whence.v1.OffsetRange;
import io.whence.v1.WindowAnswer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * The offset ranges that can contain the records of a time window. Timestamps can be out of order,
 * so late records of the window can be stored outside the range that the server located. A bounded
 * export accepts missing such records and does not search for them. Not thread-safe.
 */
final class ExportPlan {
  /**
   * Offsets before {@link #ranges} that the server did not search, and that the export must read.
   */
  final List<ExportRange> earlier = new ArrayList<>();

  /** The offsets at which the server located the window. */
  final List<ExportRange> ranges = new ArrayList<>();

  /**
   * Offsets after {@link #ranges} that the server did not search, and that the export must read.
   */
  final List<ExportRange> later = new ArrayList<>();

  /** Offsets at or above the last stable offset, which a read-committed export cannot print. */
  final List<ExportRange> unstable = new ArrayList<>();

  /** Partitions whose range is the whole log, because the server could not locate the window. */
  final PartitionSet fullScanPartitions = new PartitionSet();

  /** The log start offset of each partition. The keys come from {@link #partition}. */
  private final Map<ExportRange, Long> logStarts = new LinkedHashMap<>();

  /** Partitions in which retention may have deleted records of the window. */
  private final Set<ExportRange> partitionsWithDeletedRecords = new HashSet<>();

  final Tally tally = new Tally();
  final long fromMs;
  final long toMs;

  /** The event time fields that the window applies to. Empty if it applies to record timestamps. */
  final Set<String> eventTimes = new TreeSet<>();

  /** Whether the window applies to an event time that the source does not index. */
  boolean unindexedEventTime;

  /** Offsets that could contain late records, but that a bounded export does not read. */
  final List<ExportRange> skipped = new ArrayList<>();

  /** The server's estimate of the average bytes per offset, keyed by partition. */
  private final Map<ExportRange, Double> bytesPerOffset = new HashMap<>();

  private final boolean allowBounded;

  ExportPlan(long fromMs, long toMs, boolean allowBounded) {
    this.fromMs = fromMs;
    this.toMs = toMs;
    this.allowBounded = allowBounded;
  }

  /** Returns a map key for the range's partition: a copy of the range with its offsets cleared. */
  static ExportRange partition(ExportRange range) {
    return range.toBuilder().clearStartOffset().clearEndOffset().build();
  }

  /** Returns whether the window is open at both ends, so that it selects whole logs. */
  boolean isUnbounded() {
    return isUnbounded(fromMs, toMs);
  }

  static boolean isUnbounded(long fromMs, long toMs) {
    return fromMs == 0 && toMs == Long.MAX_VALUE;
  }

  /** Returns " by event time FIELD", or an empty string for record timestamps. */
  String eventTimeSuffix() {
    return eventTimes.isEmpty() ? "" : " by event time " + String.join(" and ", eventTimes);
  }

  /** Describes the number of offsets in ranges, and their size if it is known. */
  String describeSize(List<ExportRange> offsetRanges) {
    long offsets = 0;
    double bytes = 0;
    for (ExportRange range : offsetRanges) {
      long length = range.getEndOffset() - range.getStartOffset();
      offsets += length;
      bytes += (double) length * bytesPerOffset.getOrDefault(partition(range), 0.0);
    }
    return ScanSize.of(offsets, bytes);
  }

  /** Returns the partitions in which retention may have deleted matches at or above an offset. */
  PartitionSet partitionsAffectedByRetention(long fromOffset) {
    PartitionSet trimmed = new PartitionSet();
    logStarts.forEach(
        (partition, logStart) -> {
          if (partitionsWithDeletedRecords.contains(partition) && fromOffset < logStart) {
            trimmed.add(partition.getTopic(), partition.getPartition());
          }
        });
    return trimmed;
  }

  /** Restricts each partition to the offsets from its {@code start} up to {@code end}. */
  void clip(ToLongFunction<ExportRange> start, long end) {
    for (List<ExportRange> list : List.of(earlier, ranges, later, unstable, skipped)) {
      List<ExportRange> unclipped = List.copyOf(list);
      list.clear();
      for (ExportRange range : unclipped) {
        addRange(
            list,
            range,
            Math.max(range.getStartOffset(), start.applyAsLong(partition(range))),
            Math.min(range.getEndOffset(), end));
      }
    }
  }

  /** Merges {@link #earlier}, {@link #ranges} and {@link #later} into one range per partition. */
  List<ExportRange> mergedRanges() {
    Map<ExportRange, ExportRange> spans = new LinkedHashMap<>();
    for (List<ExportRange> list : List.of(earlier, ranges, later)) {
      for (ExportRange range : list) {
        spans.merge(
            partition(range),
            range,
            (first, last) -> first.toBuilder().setEndOffset(last.getEndOffset()).build());
      }
    }
    return List.copyOf(spans.values());
  }

  /** Adds the ranges of one partition. Only offsets below {@code readableEnd} can be printed. */
  void add(ExportRange partition, WindowAnswer answer, long readableEnd) {
    if (answer.getStartCut()) {
      partitionsWithDeletedRecords.add(partition);
    }
    LogBounds bounds = answer.getBounds();
    logStarts.put(partition, bounds.getLogStartOffset());
    BoundedResult bounded = answer.getBounded();
    bytesPerOffset.put(
        partition,
        (double) bounded.getRemainingBytes() / (double) Math.max(1, bounded.getRemainingOffsets()));
    OffsetRange located = answer.getRange();
    // Record timestamps do not bound an unindexed event time, so any offset can contain a match.
    OffsetRange unsearched =
        unindexedEventTime
            ? OffsetRange.newBuilder()
                .setStartOffset(bounds.getLogStartOffset())
                .setEndOffset(bounds.getEndOffset())
                .build()
            : bounded.getUnsearched();
    long start = located.getStartOffset();
    long end = located.getEndOffset();
    addRange(ranges, partition, start, Math.min(end, readableEnd));
    long unsearchedEnd = Math.min(unsearched.getEndOffset(), readableEnd);
    addRange(
        allowBounded ? skipped : earlier,
        partition,
        unsearched.getStartOffset(),
        Math.min(unsearchedEnd, start));
    addRange(
        allowBounded ? skipped : later,
        partition,
        Math.max(unsearched.getStartOffset(), end),
        unsearchedEnd);
    addRange(
        unstable,
        partition,
        readableEnd,
        allowBounded ? end : Math.max(end, unsearched.getEndOffset()));
  }

  private static void addRange(
      List<ExportRange> list, ExportRange partition, long start, long end) {
    if (start < end) {
      list.add(partition.toBuilder().setStartOffset(start).setEndOffset(end).build());
    }
  }
}
