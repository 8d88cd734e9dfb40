package io.whence.log.index;

import java.io.IOException;

/**
 * The {@linkplain BlockIndex block index} of a sealed segment, loaded from its file through the
 * cache. Thread-safe.
 */
public final class StoredBlocks implements BlockSource {
  /** Held while the index is loaded, so that concurrent readers load it only once. */
  private final Object loadLock = new Object();

  private final IndexFiles files;
  private final int blockCount;
  private final BlockIndexCache cache;

  StoredBlocks(IndexFiles files, int blockCount, BlockIndexCache cache) {
    this.files = files;
    this.blockCount = blockCount;
    this.cache = cache;
  }

  @Override
  public BlockIndex load() {
    return cache.get(this);
  }

  @Override
  public int blockCount() {
    return blockCount;
  }

  @Override
  public boolean isIntact() {
    return true; // Index files are never written for a corrupt segment.
  }

  IndexFiles files() {
    return files;
  }

  Object loadLock() {
    return loadLock;
  }

  BlockIndex read() {
    return files.readBlocks();
  }

  /** Deletes the file. Call this method only when no reader needs it any more. */
  public void delete() throws IOException {
    cache.remove(this);
    files.deleteBlockIndex();
  }
}
