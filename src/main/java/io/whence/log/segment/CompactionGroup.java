package io.whence.log.segment;

import io.whence.log.index.KafkaIndexFiles;
import io.whence.log.index.SegmentIndex;
import io.whence.record.BatchFormat;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive segments that compaction merges into one. Their retained records fit within the size
 * and offset limits of a single segment. Each segment is represented by a {@link
 * SegmentCleaningPlan}, which identifies the records to remove from it. Not thread-safe.
 */
public final class CompactionGroup {
  private final LogConfig config;
  private final List<SegmentCleaningPlan> cleaningPlans = new ArrayList<>();

  /**
   * The estimated size after compaction, including an empty batch that marks the end of the
   * segment.
   */
  private long retainedBytes = BatchFormat.RECORDS;

  private long indexBytes;
  private long removedRecordCount;

  public CompactionGroup(LogConfig config) {
    this.config = config;
  }

  /**
   * Adds the next segment to the group if it fits, and returns whether it was added. The first
   * segment always fits.
   */
  public boolean tryAdd(SegmentCleaningPlan plan) {
    SegmentIndex index = plan.segment().view().index();
    long additionalIndexBytes =
        (index.blocks().blockCount() + 1L) * KafkaIndexFiles.TIME_ENTRY_BYTES;
    if (!cleaningPlans.isEmpty() && !fits(plan, additionalIndexBytes)) {
      return false;
    }
    cleaningPlans.add(plan);
    retainedBytes += plan.retainedBytes();
    indexBytes += additionalIndexBytes;
    removedRecordCount += plan.removedRecords().cardinality();
    return true;
  }

  private boolean fits(SegmentCleaningPlan plan, long additionalIndexBytes) {
    return retainedBytes + plan.retainedBytes() <= config.getLong(LogSetting.SEGMENT_BYTES)
        && indexBytes + additionalIndexBytes <= config.getLong(LogSetting.SEGMENT_INDEX_BYTES)
        && plan.segment().view().index().nextOffset() - 1 - baseOffset() <= Integer.MAX_VALUE;
  }

  /** Returns whether there are records to remove or segments to merge. */
  public boolean needsRewrite() {
    return removedRecordCount > 0 || cleaningPlans.size() > 1;
  }

  long baseOffset() {
    return cleaningPlans.get(0).segment().baseOffset();
  }

  public long removedRecordCount() {
    return removedRecordCount;
  }

  public List<SegmentCleaningPlan> cleaningPlans() {
    return cleaningPlans;
  }

  public List<LogSegment> segments() {
    return cleaningPlans.stream().map(SegmentCleaningPlan::segment).toList();
  }
}
