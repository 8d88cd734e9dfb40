package io.whence.log.index;

import io.whence.timeline.SegmentTimeline;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds a segment's {@linkplain SegmentTimeline timeline} while it is loaded. Eviction does not
 * affect a reader that already has the timeline. Thread-safe.
 */
public final class TimelineSlot {
  private final @Nullable StoredTimeline stored;
  private volatile @Nullable SegmentTimeline timeline;
  private volatile boolean loadRequested;

  public TimelineSlot(Optional<SegmentTimeline> timeline, @Nullable StoredTimeline stored) {
    this.timeline = timeline.orElse(null);
    this.stored = stored;
  }

  /** Returns the timeline's file, or null if it has none and therefore cannot be evicted. */
  public @Nullable StoredTimeline stored() {
    return stored;
  }

  /** Returns the timeline if it is in memory. */
  public @Nullable SegmentTimeline timeline() {
    return timeline;
  }

  public long sizeInBytes() {
    SegmentTimeline loaded = timeline;
    return loaded == null ? 0 : loaded.sizeInBytes();
  }

  /**
   * Records that a lookup needed the timeline, so that it is loaded in the background if timelines
   * are configured to load lazily.
   */
  public void requestLoad() {
    if (!loadRequested) {
      loadRequested = true;
    }
  }

  public boolean isLoadRequested() {
    return loadRequested;
  }

  /** Evicts the timeline and returns whether it was loaded. */
  public boolean evict() {
    boolean wasLoaded = timeline != null;
    timeline = null;
    loadRequested = false;
    return wasLoaded;
  }

  public void set(Optional<SegmentTimeline> newTimeline) {
    timeline = newTimeline.orElse(null);
  }
}
