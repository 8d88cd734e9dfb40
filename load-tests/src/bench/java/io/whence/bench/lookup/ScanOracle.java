package io.whence.bench.lookup;

import io.whence.bench.data.LogPlan;
import io.whence.v1.PartitionHistogram;
import io.whence.v1.WindowAnswer;
import java.util.stream.LongStream;

/** Checks results by scanning every timestamp of a planned topic. Thread safety: immutable. */
final class ScanOracle {
  private final LogPlan plan;

  /** The timestamps of partition 0. The others are shifted. */
  private final long[] timestampsMs;

  ScanOracle(LogPlan plan) {
    this.plan = plan;
    this.timestampsMs =
        LongStream.range(0, plan.records()).map(plan.shape()::timestampMs).toArray();
  }

  long timestampMs(int partition, long offset) {
    return timestampsMs[(int) offset] + plan.shiftMs(partition);
  }

  /** Returns -1 if there is no such record. */
  long lastAtOrBefore(int partition, long timestampMs) {
    long shiftedMs = timestampMs - plan.shiftMs(partition);
    int offset = timestampsMs.length - 1;
    while (offset >= 0 && timestampsMs[offset] > shiftedMs) {
      offset--;
    }
    return offset;
  }

  boolean matches(WindowAnswer window, long fromMs, long toMs) {
    long shiftMs = plan.shiftMs(window.getPartition());
    long start = 0;
    long end = 0;
    long inside = 0;
    for (int offset = 0; offset < timestampsMs.length; offset++) {
      long ms = timestampsMs[offset] + shiftMs;
      if (ms >= fromMs && ms < toMs) {
        start = inside++ == 0 ? offset : start;
        end = offset + 1;
      }
    }
    return !window.hasError()
        && window.getRange().getStartOffset() == start
        && window.getRange().getEndOffset() == end
        && window.getRecordCount() == end - start
        && window.getOutsideCount() == end - start - inside;
  }

  boolean matches(PartitionHistogram histogram, long fromMs, long bucketMs, int buckets) {
    long shiftMs = plan.shiftMs(histogram.getPartition());
    long[] counts = new long[buckets];
    for (long ms : timestampsMs) {
      long bucket = Math.floorDiv(ms + shiftMs - fromMs, bucketMs);
      if (bucket >= 0 && bucket < buckets) {
        counts[(int) bucket]++;
      }
    }
    return histogram.getCountsList().equals(LongStream.of(counts).boxed().toList());
  }
}
