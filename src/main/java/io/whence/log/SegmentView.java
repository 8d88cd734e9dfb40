package io.whence.log;

import io.whence.log.file.SegmentFile;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.StoredBlocks;
import io.whence.log.index.TimelineSlot;
import io.whence.timeline.SegmentTimeline;
import java.util.Optional;

/**
 * A segment as one snapshot sees it. Thread safety: immutable, but for what is in the slot.
 *
 * @param file its .log file, which may have grown since
 * @param index what the snapshot knows of it
 * @param slot its timeline, while it is in memory: of all its records, or of those from the log
 *     start on
 */
public record SegmentView(SegmentFile file, SegmentIndex index, TimelineSlot slot) {
  public SegmentView(SegmentFile file, SegmentIndex index, Optional<SegmentTimeline> timeline) {
    this(file, index, new TimelineSlot(timeline));
  }

  /** Returns how much memory its timeline takes, or would take. */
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
