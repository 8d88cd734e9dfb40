package io.whence.log.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A process-wide LRU cache of {@linkplain BlockIndex block indexes}. The cache never exceeds its
 * size limit, so an index that is larger than the limit is read from its file on every use.
 * Thread-safe; no file is read while the cache's lock is held.
 */
public final class BlockIndexCache {
  private final Object lock = new Object();
  private final long maxBytes;

  /** In access order, least recent first. */
  @GuardedBy("lock")
  private final LinkedHashMap<StoredBlocks, BlockIndex> entries =
      new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("lock")
  private long cachedBytes;

  @GuardedBy("lock")
  private long reservedBytes;

  /** Creates a cache. A limit of 0 disables caching. */
  public BlockIndexCache(long maxBytes) {
    if (maxBytes < 0) {
      throw new IllegalArgumentException("maxBytes: expected 0 or more, found " + maxBytes);
    }
    this.maxBytes = maxBytes;
  }

  /** Returns the memory size of the cached indexes. */
  public long cachedBytes() {
    synchronized (lock) {
      return cachedBytes;
    }
  }

  public long maxBytes() {
    return maxBytes;
  }

  /** Sets the part of the limit that page directories use, and evicts indexes to free it. */
  public void setReservedBytes(long bytes) {
    synchronized (lock) {
      reservedBytes = Math.min(bytes, maxBytes);
      evictOldest();
    }
  }

  /** Returns a block index, loading it on a miss. Concurrent misses share one load. */
  BlockIndex get(StoredBlocks storedBlocks) {
    BlockIndex cached = find(storedBlocks);
    if (cached != null) {
      return cached;
    }
    synchronized (storedBlocks.loadLock()) {
      cached = find(storedBlocks);
      if (cached != null) {
        return cached;
      }
      BlockIndex loaded = storedBlocks.read();
      put(storedBlocks, loaded);
      return loaded;
    }
  }

  void remove(StoredBlocks storedBlocks) {
    synchronized (lock) {
      BlockIndex removed = entries.remove(storedBlocks);
      cachedBytes -= removed == null ? 0 : removed.sizeInBytes();
    }
  }

  private @Nullable BlockIndex find(StoredBlocks storedBlocks) {
    synchronized (lock) {
      return entries.get(storedBlocks);
    }
  }

  private void put(StoredBlocks storedBlocks, BlockIndex blocks) {
    synchronized (lock) {
      if (blocks.sizeInBytes() <= maxBytes - reservedBytes
          && entries.putIfAbsent(storedBlocks, blocks) == null) {
        cachedBytes += blocks.sizeInBytes();
        evictOldest();
      }
    }
  }

  @GuardedBy("lock")
  private void evictOldest() {
    var oldest = entries.values().iterator();
    while (cachedBytes > maxBytes - reservedBytes) {
      cachedBytes -= oldest.next().sizeInBytes();
      oldest.remove();
    }
  }
}
