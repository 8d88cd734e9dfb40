package io.whence.log.index;

/**
 * Provides a segment's immutable {@linkplain BlockIndex block index}, from memory or a file.
 * Thread-safe.
 */
public sealed interface BlockSource permits BlockIndex, StoredBlocks {
  /**
   * Returns the block index. It may read files, so an event loop must not call it.
   *
   * @throws io.whence.model.WhenceException {@code DAMAGED_LOG} or {@code STORAGE_ERROR} if the
   *     index can neither be read from its file nor rebuilt from the log
   */
  BlockIndex load();

  int blockCount();

  /** Returns whether all indexed bytes belong to readable batches. Does no file I/O. */
  boolean isIntact();
}
