package io.whence.cli.export;

import io.whence.cli.output.PartitionSet;
import io.whence.cli.output.Tally;
import io.whence.v1.ExportRange;
import io.whence.v1.OffsetRange;
import io.whence.v1.WindowAnswer;
import java.util.ArrayList;
import java.util.List;

/** The offsets that can hold a window's records. Thread safety: single-writer. */
final class ExportPlan {
  /** Offsets before the ranges that the server did not search for late records. */
  final List<ExportRange> earlier = new ArrayList<>();

  final List<ExportRange> ranges = new ArrayList<>();

  /** Offsets after the ranges that the server did not search for late records. */
  final List<ExportRange> later = new ArrayList<>();

  /** Offsets at or above the last stable offset, which a read-committed export cannot print. */
  final List<ExportRange> unstable = new ArrayList<>();

  /** Partitions in which retention may have deleted records of the window. */
  final PartitionSet trimmed = new PartitionSet();

  /** Partitions whose range is the whole log, because the server could not locate the window. */
  final PartitionSet wholeLogs = new PartitionSet();

  final Tally tally = new Tally();
  final long fromMs;
  final long toMs;

  /** The number of unsearched offsets that --allow-bounded omits. */
  long skippedOffsets;

  private final boolean allowBounded;

  ExportPlan(long fromMs, long toMs, boolean allowBounded) {
    this.fromMs = fromMs;
    this.toMs = toMs;
    this.allowBounded = allowBounded;
  }

  /** Adds a partition whose records can be printed below {@code readableEnd}. */
  void add(ExportRange partition, WindowAnswer answer, long readableEnd) {
    if (answer.getStartCut()) {
      trimmed.add(partition.getTopic(), partition.getPartition());
    }
    OffsetRange found = answer.getRange();
    OffsetRange rest = answer.getBounded().getUnsearched();
    long start = found.getStartOffset();
    long end = found.getEndOffset();
    addRange(ranges, partition, start, Math.min(end, readableEnd));
    long restEnd = Math.min(rest.getEndOffset(), readableEnd);
    addUnsearched(earlier, partition, rest.getStartOffset(), Math.min(restEnd, start));
    addUnsearched(later, partition, Math.max(rest.getStartOffset(), end), restEnd);
    addRange(
        unstable, partition, readableEnd, allowBounded ? end : Math.max(end, rest.getEndOffset()));
  }

  private void addUnsearched(List<ExportRange> list, ExportRange partition, long start, long end) {
    if (allowBounded) {
      skippedOffsets += Math.max(0, end - start);
    } else {
      addRange(list, partition, start, end);
    }
  }

  private static void addRange(
      List<ExportRange> list, ExportRange partition, long start, long end) {
    if (start < end) {
      list.add(partition.toBuilder().setStartOffset(start).setEndOffset(end).build());
    }
  }
}
