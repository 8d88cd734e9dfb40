package io.whence.log.index;

import io.whence.model.TimestampType;
import io.whence.timeline.SegmentTimelineBuilder;
import java.util.Arrays;

/**
 * Collects the offsets and timestamps of one batch's data records, so that they can be added to the
 * segment's {@linkplain io.whence.timeline.SegmentTimeline timeline}. Not thread-safe.
 */
final class BatchRecords {
  private static final int INITIAL_CAPACITY = 16;

  private final TimestampType timestampType;
  private final int leaderEpoch;
  private int[] relativeOffsets;
  private long[] timestampMs;
  private int count;

  BatchRecords(TimestampType timestampType, int leaderEpoch) {
    this(timestampType, leaderEpoch, INITIAL_CAPACITY);
  }

  BatchRecords(TimestampType timestampType, int leaderEpoch, int capacity) {
    this.timestampType = timestampType;
    this.leaderEpoch = leaderEpoch;
    this.relativeOffsets = new int[capacity];
    this.timestampMs = new long[capacity];
  }

  /** Adds a record whose offset is relative to the base offset of the batch. */
  void add(int relativeOffset, long recordTimestampMs) {
    if (count == timestampMs.length) {
      relativeOffsets = Arrays.copyOf(relativeOffsets, Math.max(INITIAL_CAPACITY, 2 * count));
      timestampMs = Arrays.copyOf(timestampMs, Math.max(INITIAL_CAPACITY, 2 * count));
    }
    relativeOffsets[count] = relativeOffset;
    timestampMs[count] = recordTimestampMs;
    count++;
  }

  void addTo(SegmentTimelineBuilder timeline, long baseOffset) {
    if (count > 0) {
      timeline.beginBatch(baseOffset, timestampType, leaderEpoch);
    }
    for (int record = 0; record < count; record++) {
      timeline.addRecord(baseOffset + relativeOffsets[record], timestampMs[record]);
    }
  }
}
