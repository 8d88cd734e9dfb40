package io.whence.log;

import io.whence.log.file.SegmentFile;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.StoredBlocks;
import io.whence.log.index.TimelineSlot;
import io.whence.timeline.SegmentTimeline;
import java.util.Optional;

/**
 * A segment within a snapshot. Immutable, except for the slot's contents.
 *
 * @param file the .log file, which may have grown since the snapshot
 * @param slot holds the segment's timeline (its exact timestamp index) while that is in memory; the
 *     timeline may omit records below the log start
 */
public record SegmentView(SegmentFile file, SegmentIndex index, TimelineSlot slot) {
  public SegmentView(SegmentFile file, SegmentIndex index, Optional<SegmentTimeline> timeline) {
    this(file, index, new TimelineSlot(timeline));
  }

  /** Returns the memory size of the timeline, even if it is not loaded. */
  public long timelineBytes() {
    long bytes = slot.sizeInBytes();
    return bytes == 0 && index.blocks() instanceof StoredBlocks stored
        ? stored.files().timelineMemoryBytes()
        : bytes;
  }

  public Optional<SegmentTimeline> timeline() {
    return Optional.ofNullable(slot.timeline());
  }
}
