package io.whence.log.index;

/**
 * The block index cache and timeline budget that all logs share. Immutable.
 *
 * <p>A <i>timeline</i> is a segment's exact timestamp-to-offset index.
 */
public record LogMemory(BlockIndexCache blocks, TimelineBudget timelines) {
  /** The default size of the block index cache. */
  public static final long DEFAULT_CACHE_BYTES = 64L << 20;

  /** Returns a new cache of the default size with an unlimited timeline budget. */
  public static LogMemory defaults() {
    return new LogMemory(new BlockIndexCache(DEFAULT_CACHE_BYTES), TimelineBudget.UNLIMITED);
  }
}
