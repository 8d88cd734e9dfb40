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
final class LastRecordsFinder {
  /** Reads offset ranges, and passes the records that match the filters to a sink. */
  interface RangeReader {
    void read(List<ExportRange> ranges, RecordSink sink) throws IOException, InterruptedException;
  }

  private final RangeReader rangeReader;
  private final long targetCount;

  /**
   * The lowest offset counted so far in each partition. Each map key is an ExportRange without
   * offsets, which identifies a partition.
   */
  private final Map<ExportRange, Long> starts = new HashMap<>();

  /** The number of matching records found so far, keyed by partition. */
  private final Map<ExportRange, Long> counts = new HashMap<>();

  /** The most recently counted range, keyed by partition. */
  private final Map<ExportRange, ExportRange> lastCountedRanges = new HashMap<>();

  LastRecordsFinder(RangeReader rangeReader, long targetCount) {
    this.rangeReader = rangeReader;
    this.targetCount = targetCount;
  }

  /**
   * Returns the first offset to read in each partition, given one range to search per partition.
   */
  Map<ExportRange, Long> starts(List<ExportRange> searchRanges)
      throws IOException, InterruptedException {
    long length = targetCount;
    for (List<ExportRange> rangesToCount = nextRanges(searchRanges, length);
        !rangesToCount.isEmpty();
        rangesToCount = nextRanges(searchRanges, length)) {
      rangeReader.read(
          rangesToCount,
          (range, record) -> counts.merge(ExportPlan.partitionKey(range), 1L, Long::sum));
      length = Math.min(length, Long.MAX_VALUE / 2) * 2;
    }
    // The last range can contain more matches than needed. Read it again, and skip the surplus at
    // its start.
    lastCountedRanges.keySet().removeIf(partition -> surplus(partition) <= 0);
    rangeReader.read(
        List.copyOf(lastCountedRanges.values()),
        (range, record) -> {
          ExportRange partition = ExportPlan.partitionKey(range);
          if (surplus(partition) > 0) {
            counts.merge(partition, -1L, Long::sum);
            starts.put(partition, record.getInfo().getOffset() + 1);
          }
        });
    return starts;
  }

  private List<ExportRange> nextRanges(List<ExportRange> searchRanges, long length) {
    List<ExportRange> rangesToCount = new ArrayList<>();
    for (ExportRange searchRange : searchRanges) {
      ExportRange partition = ExportPlan.partitionKey(searchRange);
      long end = starts.getOrDefault(partition, searchRange.getEndOffset());
      if (surplus(partition) < 0 && end > searchRange.getStartOffset()) {
        long start = Math.max(searchRange.getStartOffset(), end - length);
        ExportRange rangeToCount =
            searchRange.toBuilder().setStartOffset(start).setEndOffset(end).build();
        starts.put(partition, start);
        lastCountedRanges.put(partition, rangeToCount);
        rangesToCount.add(rangeToCount);
      }
    }
    return rangesToCount;
  }

  /**
   * Returns the number of matches beyond the target count, which is negative if more are needed.
   */
  private long surplus(ExportRange partition) {
    return counts.getOrDefault(partition, 0L) - targetCount;
  }
}
