package io.whence.log;

import io.whence.log.file.SegmentFile;
import io.whence.log.index.IndexFiles;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.StoredBlocks;
import io.whence.log.index.StoredTimeline;
import io.whence.log.index.TimelineSlot;
import io.whence.timeline.SegmentTimeline;
import java.util.Optional;

/**
 * A read-only view of one segment in a log snapshot. Immutable, except that the timeline in {@code
 * slot} can be loaded into memory or evicted.
 *
 * @param file the .log file, which may have grown since the snapshot
 * @param slot holds the segment's timeline (its exact timestamp index) while that is in memory; the
 *     timeline may include records below the log start
 */
public record SegmentView(SegmentFile file, SegmentIndex index, TimelineSlot slot) {
  /** Creates a view whose timeline has no file. */
  public SegmentView(SegmentFile file, SegmentIndex index, Optional<SegmentTimeline> timeline) {
    this(file, index, new TimelineSlot(timeline, null));
  }

  /** Creates a view of a segment whose indexes are stored. */
  public SegmentView(SegmentFile file, IndexFiles files, Optional<SegmentTimeline> timeline) {
    this(file, files.index(), files.slot(timeline));
  }

  /** Returns the number of bytes that the timeline occupies, or would occupy if it were loaded. */
  public long timelineBytes() {
    long bytes = slot.sizeInBytes();
    StoredTimeline stored = slot.stored();
    return bytes == 0 && stored != null ? stored.memoryBytes() : bytes;
  }

  public Optional<SegmentTimeline> timeline() {
    return Optional.ofNullable(slot.timeline());
  }

  /** Returns whether the indexes are in files, so that they can be evicted and loaded again. */
  public boolean isStored() {
    return index.blocks() instanceof StoredBlocks;
  }

  /** Estimates the index memory that cannot be evicted. */
  public long pinnedBytes() {
    return isStored() ? 0 : index.pinnedBytes() + slot.sizeInBytes();
  }
}
