package io.whence.log.index;

/**
 * The memory that all logs share for their indexes: a cache of {@linkplain BlockIndex block
 * indexes}, a limit for {@linkplain io.whence.timeline.SegmentTimeline timelines}, and the sealer
 * that keeps active segments within it. Immutable.
 */
public record LogMemory(BlockIndexCache blocks, TimelineBudget timelines, SegmentSealer sealer) {
  /** The size of the block index cache outside a server. */
  private static final long DEFAULT_CACHE_BYTES = 64L << 20;

  public LogMemory(BlockIndexCache blocks, TimelineBudget timelines) {
    this(blocks, timelines, timelines.sealer());
  }

  /** Returns a new cache of the default size with an unlimited timeline budget. */
  public static LogMemory defaults() {
    return new LogMemory(new BlockIndexCache(DEFAULT_CACHE_BYTES), TimelineBudget.UNLIMITED);
  }
}
