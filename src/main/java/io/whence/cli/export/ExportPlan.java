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

/** The offsets that can hold a window's records. Thread safety: single-writer. */
final class ExportPlan {
  /** Offsets before the ranges that the server did not search for late records. */
  final List<ExportRange> earlier = new ArrayList<>();

  final List<ExportRange> ranges = new ArrayList<>();

  /** Offsets after the ranges that the server did not search for late records. */
  final List<ExportRange> later = new ArrayList<>();

  /** Offsets at or above the last stable offset, which a read-committed export cannot print. */
  final List<ExportRange> unstable = new ArrayList<>();

  /** Partitions whose range is the whole log, because the server could not locate the window. */
  final PartitionSet wholeLogs = new PartitionSet();

  /** The log start offset of each partition. The keys have no offsets. */
  private final Map<ExportRange, Long> logStarts = new LinkedHashMap<>();

  /** Partitions in which retention may have deleted records of the window. */
  private final Set<ExportRange> cut = new HashSet<>();

  final Tally tally = new Tally();
  final long fromMs;
  final long toMs;

  /** The fields that the window's times refer to. Empty if they are record timestamps. */
  final Set<String> eventTimes = new TreeSet<>();

  /** Whether the window is in an event time that the source does not index. */
  boolean otherClock;

  /** The offsets that a bounded export does not search. */
  final List<ExportRange> skipped = new ArrayList<>();

  /** The server's estimate of the download per offset, by partition. */
  private final Map<ExportRange, Double> bytesPerOffset = new HashMap<>();

  private final boolean allowBounded;

  ExportPlan(long fromMs, long toMs, boolean allowBounded) {
    this.fromMs = fromMs;
    this.toMs = toMs;
    this.allowBounded = allowBounded;
  }

  /** Returns a range's partition, as a range without offsets. */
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
  String clock() {
    return eventTimes.isEmpty() ? "" : " by event time " + String.join(" and ", eventTimes);
  }

  /** Describes the number of offsets in ranges, and their size if it is known. */
  String size(List<ExportRange> part) {
    long offsets = 0;
    double bytes = 0;
    for (ExportRange range : part) {
      long length = range.getEndOffset() - range.getStartOffset();
      offsets += length;
      bytes += (double) length * bytesPerOffset.getOrDefault(partition(range), 0.0);
    }
    return ScanSize.of(offsets, bytes);
  }

  /** Returns the partitions in which retention may have deleted matches at or above an offset. */
  PartitionSet trimmed(long fromOffset) {
    PartitionSet trimmed = new PartitionSet();
    logStarts.forEach(
        (partition, logStart) -> {
          if (cut.contains(partition) && fromOffset < logStart) {
            trimmed.add(partition.getTopic(), partition.getPartition());
          }
        });
    return trimmed;
  }

  /** Restricts each partition to the offsets from its {@code start} up to {@code end}. */
  void clip(ToLongFunction<ExportRange> start, long end) {
    for (List<ExportRange> list : List.of(earlier, ranges, later, unstable, skipped)) {
      List<ExportRange> before = List.copyOf(list);
      list.clear();
      for (ExportRange range : before) {
        addRange(
            list,
            range,
            Math.max(range.getStartOffset(), start.applyAsLong(partition(range))),
            Math.min(range.getEndOffset(), end));
      }
    }
  }

  /** Returns one range per partition that covers its earlier, located and later offsets. */
  List<ExportRange> spans() {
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

  /** Adds a partition whose records can be printed below {@code readableEnd}. */
  void add(ExportRange partition, WindowAnswer answer, long readableEnd) {
    if (answer.getStartCut()) {
      cut.add(partition);
    }
    LogBounds bounds = answer.getBounds();
    logStarts.put(partition, bounds.getLogStartOffset());
    BoundedResult bounded = answer.getBounded();
    bytesPerOffset.put(
        partition,
        (double) bounded.getRemainingBytes() / (double) Math.max(1, bounded.getRemainingOffsets()));
    OffsetRange found = answer.getRange();
    // Under another clock, any offset can hold a record of the window.
    OffsetRange rest =
        otherClock
            ? OffsetRange.newBuilder()
                .setStartOffset(bounds.getLogStartOffset())
                .setEndOffset(bounds.getEndOffset())
                .build()
            : bounded.getUnsearched();
    long start = found.getStartOffset();
    long end = found.getEndOffset();
    addRange(ranges, partition, start, Math.min(end, readableEnd));
    long restEnd = Math.min(rest.getEndOffset(), readableEnd);
    addRange(
        allowBounded ? skipped : earlier,
        partition,
        rest.getStartOffset(),
        Math.min(restEnd, start));
    addRange(
        allowBounded ? skipped : later, partition, Math.max(rest.getStartOffset(), end), restEnd);
    addRange(
        unstable, partition, readableEnd, allowBounded ? end : Math.max(end, rest.getEndOffset()));
  }

  private static void addRange(
      List<ExportRange> list, ExportRange partition, long start, long end) {
    if (start < end) {
      list.add(partition.toBuilder().setStartOffset(start).setEndOffset(end).build());
    }
  }
}
