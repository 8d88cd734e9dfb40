package io.whence.log.index;

import io.whence.timeline.SegmentTimeline;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds a segment's timeline while it is loaded. Eviction does not affect a reader that already has
 * the timeline. Thread safety: thread-safe.
 */
public final class TimelineSlot {
  private volatile @Nullable SegmentTimeline timeline;
  private volatile boolean wanted;

  /** A log start to which the timeline cannot be trimmed, because the log is corrupt there. */
  private volatile long uncuttableOffset = -1;

  public TimelineSlot(Optional<SegmentTimeline> timeline) {
    this.timeline = timeline.orElse(null);
  }

  public @Nullable SegmentTimeline timeline() {
    return timeline;
  }

  public long sizeInBytes() {
    SegmentTimeline loaded = timeline;
    return loaded == null ? 0 : loaded.sizeInBytes();
  }

  /** Records a miss, so that the lazy preload mode loads the timeline. */
  public void want() {
    if (!wanted) {
      wanted = true;
    }
  }

  public boolean isUncuttable(long logStartOffset) {
    return uncuttableOffset == logStartOffset;
  }

  public void setUncuttable(long logStartOffset) {
    uncuttableOffset = logStartOffset;
  }

  public boolean isWanted() {
    return wanted;
  }

  /** Evicts the timeline and returns whether it was loaded. */
  public boolean drop() {
    boolean was = timeline != null;
    timeline = null;
    wanted = false;
    return was;
  }

  public void set(Optional<SegmentTimeline> newTimeline) {
    timeline = newTimeline.orElse(null);
  }
}
