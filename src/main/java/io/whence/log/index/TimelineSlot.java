package io.whence.log.index;

import io.whence.timeline.SegmentTimeline;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds a segment's {@linkplain SegmentTimeline timeline} while it is loaded. Eviction does not
 * affect a reader that already has the timeline. Thread-safe.
 */
public final class TimelineSlot {
  private final @Nullable StoredTimeline committedFile;
  private volatile @Nullable SegmentTimeline timeline;
  private volatile boolean loadRequested;

  /**
   * The log start offset at which an attempt to remove older records from the timeline failed
   * because the log is corrupt, or -1 if no attempt has failed.
   */
  private volatile long untrimmableOffset = -1;

  public TimelineSlot(Optional<SegmentTimeline> timeline) {
    this(timeline, null);
  }

  public TimelineSlot(Optional<SegmentTimeline> timeline, @Nullable StoredTimeline committedFile) {
    this.timeline = timeline.orElse(null);
    this.committedFile = committedFile;
  }

  /** Returns the file of a READ_COMMITTED timeline that can be evicted, and otherwise null. */
  public @Nullable StoredTimeline committedFile() {
    return committedFile;
  }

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

  public boolean isUntrimmable(long logStartOffset) {
    return untrimmableOffset == logStartOffset;
  }

  public void setUntrimmable(long logStartOffset) {
    untrimmableOffset = logStartOffset;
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
