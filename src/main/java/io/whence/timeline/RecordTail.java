package io.whence.timeline;

import io.whence.timeline.Staircases.PartSummary;
import java.util.Arrays;

/**
 * The offsets and timestamps of the newest records in an active segment. They are kept in plain
 * arrays until there are enough records to compress into a {@link Part} of the segment's time
 * index. Only the first {@code count} elements belong to this instance; a newer instance may share
 * the arrays and use more elements. Searches return an index into the arrays. Immutable.
 *
 * @param timestampMs the timestamp of each record; negative for a record without a timestamp
 * @param attributes the timestamp types and leader epochs, which may also cover earlier records
 * @param ordered whether all records have timestamps and the timestamps never decrease
 * @param minMs a lower bound of the timestamps
 */
@SuppressWarnings("ArrayRecordComponent")
record RecordTail(
    long[] offsets,
    long[] timestampMs,
    int count,
    RecordAttributes attributes,
    boolean ordered,
    long minMs)
    implements OrderedRecords {
  static final RecordTail EMPTY =
      new RecordTail(new long[0], new long[0], 0, RecordAttributes.NONE, true, Long.MAX_VALUE);

  /**
   * Returns the index of the first record at or after a time, or {@code count} if there is none.
   */
  int firstAtOrAfter(long ms) {
    if (ordered) {
      return countLessThan(timestampMs, ms);
    }
    int record = 0;
    while (record < count && timestampMs[record] < ms) {
      record++;
    }
    return record;
  }

  /** Returns the index of the last record at or before a time, or -1 if there is none. */
  int lastAtOrBefore(long ms) {
    if (ms < minMs) {
      return -1;
    }
    if (ordered && ms < Long.MAX_VALUE) {
      return countLessThan(timestampMs, ms + 1) - 1;
    }
    int record = count - 1;
    while (record >= 0 && (timestampMs[record] > ms || timestampMs[record] < 0)) {
      record--;
    }
    return record;
  }

  /**
   * Returns the index of the first record with the largest timestamp, or -1 if no record has a
   * timestamp.
   */
  int firstWithLargestTimestamp() {
    if (ordered && count > 0) {
      return countLessThan(timestampMs, timestampMs[count - 1]);
    }
    long maxMs = -1;
    int largest = -1;
    for (int record = 0; record < count; record++) {
      if (timestampMs[record] > maxMs) {
        maxMs = timestampMs[record];
        largest = record;
      }
    }
    return largest;
  }

  /**
   * Returns the index of the first record at or above an offset, or {@code count} if there is none.
   */
  int firstFrom(long offset) {
    return countLessThan(offsets, offset);
  }

  /**
   * Returns the index of the first record at or above an offset that is in an inclusive time range,
   * or {@code count} if there is none.
   */
  int firstIn(long startOffset, long fromMs, long lastMs) {
    if (lastMs < minMs) {
      return count;
    }
    int record = Math.max(firstFrom(startOffset), firstAtOrAfter(fromMs));
    while (record < count && (timestampMs[record] < fromMs || timestampMs[record] > lastMs)) {
      record++;
    }
    return record;
  }

  /** Returns the index of the last record in an inclusive time range, or -1 if there is none. */
  int lastIn(long fromMs, long lastMs) {
    int record = lastAtOrBefore(lastMs);
    while (record >= 0 && (timestampMs[record] < fromMs || timestampMs[record] > lastMs)) {
      record--;
    }
    return record;
  }

  void tally(long startOffset, long endOffset, RecordTally tally) {
    if (ordered) {
      tally.addOrdered(this, startOffset, endOffset);
      return;
    }
    int end = firstFrom(endOffset);
    for (int record = firstFrom(startOffset); record < end; record++) {
      tally.add(timestampMs[record], 1);
    }
  }

  @Override
  public long countBefore(long ms) {
    return firstAtOrAfter(ms);
  }

  @Override
  public long countBelow(long offset) {
    return firstFrom(offset);
  }

  @Override
  public long firstMsFrom(long offset) {
    return timestampMs[firstFrom(offset)];
  }

  @Override
  public long maxMs() {
    return timestampMs[count - 1];
  }

  /** Returns how many of the first {@code count} elements are less than a value. */
  private int countLessThan(long[] sorted, long value) {
    if (count == 0 || sorted[0] >= value) {
      return 0;
    }
    int low = 1;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted[middle] < value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  RecordTail startingAt(long offset) {
    int firstRetained = firstFrom(offset);
    return firstRetained == 0
        ? this
        : new RecordTail(
            Arrays.copyOfRange(offsets, firstRetained, count),
            Arrays.copyOfRange(timestampMs, firstRetained, count),
            count - firstRetained,
            attributes,
            isOrderedFrom(firstRetained),
            minMs);
  }

  Part pack() {
    if (count == 0) {
      return Staircases.EMPTY;
    }
    PartSummary summary = new PartSummary(offsets[0], timestampMs[0], offsets[count - 1], ordered);
    if (ordered) {
      return runs().toTimeline(summary, attributes);
    }
    FramesWriter frames = new FramesWriter(count);
    for (int record = 0; record < count; record++) {
      frames.add(timestampMs[record], offsets[record], 1);
    }
    return frames.toFrames(summary, attributes);
  }

  private boolean isOrderedFrom(int first) {
    long lastMs = 0;
    for (int record = first; record < count; record++) {
      if (timestampMs[record] < lastMs) {
        return false;
      }
      lastMs = timestampMs[record];
    }
    return true;
  }

  private RunsWriter runs() {
    RunsWriter runs = new RunsWriter();
    for (int record = 0; record < count; record++) {
      runs.add(timestampMs[record], offsets[record], offsets[record]);
    }
    return runs;
  }
}
