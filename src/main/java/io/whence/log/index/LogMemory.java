package io.whence.log.index;

/**
 * The memory that all logs share for their indexes: a cache of {@linkplain BlockIndex block
 * indexes} and a memory limit for {@linkplain io.whence.timeline.SegmentTimeline timelines}.
 * Immutable.
 */
public record LogMemory(BlockIndexCache blocks, TimelineBudget timelines) {
  /** The default size of the block index cache. */
  public static final long DEFAULT_CACHE_BYTES = 64L << 20;

  /** Returns a new cache of the default size with an unlimited timeline budget. */
  public static LogMemory defaults() {
    return new LogMemory(new BlockIndexCache(DEFAULT_CACHE_BYTES), TimelineBudget.UNLIMITED);
  }
}
