package io.whence.cli.export;

import io.whence.v1.ExportRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the offset at which the last N matching records of each partition start. Subtracting N from
 * the log end would be wrong with compaction, transactions or filters. This class therefore counts
 * matches backwards from the end, in ranges that double in size. Not thread-safe.
 */
final class LastRecords {
  /** Passes the matching records of ranges to a sink. */
  interface Scan {
    void read(List<ExportRange> ranges, RecordSink sink) throws IOException, InterruptedException;
  }

  private final Scan scan;
  private final long targetCount;

  /** The lowest offset counted so far, by partition. */
  private final Map<ExportRange, Long> starts = new HashMap<>();

  private final Map<ExportRange, Long> counts = new HashMap<>();

  /** The most recently counted range, keyed by partition. */
  private final Map<ExportRange, ExportRange> lastCountedRanges = new HashMap<>();

  LastRecords(Scan scan, long targetCount) {
    this.scan = scan;
    this.targetCount = targetCount;
  }

  /**
   * Returns the first offset to read in each partition, given one range to search per partition.
   */
  Map<ExportRange, Long> starts(List<ExportRange> spans) throws IOException, InterruptedException {
    long length = targetCount;
    for (List<ExportRange> steps = nextRanges(spans, length);
        !steps.isEmpty();
        steps = nextRanges(spans, length)) {
      scan.read(steps, (range, record) -> counts.merge(ExportPlan.partition(range), 1L, Long::sum));
      length = Math.min(length, Long.MAX_VALUE / 2) * 2;
    }
    // The last range can contain more matches than needed. Read it again, and skip the surplus at
    // its start.
    lastCountedRanges.keySet().removeIf(partition -> surplus(partition) <= 0);
    scan.read(
        List.copyOf(lastCountedRanges.values()),
        (range, record) -> {
          ExportRange partition = ExportPlan.partition(range);
          if (surplus(partition) > 0) {
            counts.merge(partition, -1L, Long::sum);
            starts.put(partition, record.getInfo().getOffset() + 1);
          }
        });
    return starts;
  }

  private List<ExportRange> nextRanges(List<ExportRange> spans, long length) {
    List<ExportRange> steps = new ArrayList<>();
    for (ExportRange span : spans) {
      ExportRange partition = ExportPlan.partition(span);
      long end = starts.getOrDefault(partition, span.getEndOffset());
      if (surplus(partition) < 0 && end > span.getStartOffset()) {
        long start = Math.max(span.getStartOffset(), end - length);
        ExportRange step = span.toBuilder().setStartOffset(start).setEndOffset(end).build();
        starts.put(partition, start);
        lastCountedRanges.put(partition, step);
        steps.add(step);
      }
    }
    return steps;
  }

  private long surplus(ExportRange partition) {
    return counts.getOrDefault(partition, 0L) - targetCount;
  }
}
