package io.whence.log.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A process-wide LRU cache of block indexes. Invariant: its size never exceeds the limit, so an
 * index that is larger than the limit is read from its file on every use. Thread-safe; no file is
 * read under its lock.
 *
 * <p>A <i>block</i> is a run of consecutive batches, about 4 KiB by default, that is indexed and
 * read as a unit.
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

  /** Returns a block index, loading it on a miss. Concurrent misses share one load. */
  BlockIndex get(StoredBlocks stored) {
    BlockIndex cached = find(stored);
    if (cached != null) {
      return cached;
    }
    synchronized (stored.loadLock()) {
      cached = find(stored);
      if (cached != null) {
        return cached;
      }
      BlockIndex loaded = stored.read();
      put(stored, loaded);
      return loaded;
    }
  }

  void remove(StoredBlocks stored) {
    synchronized (lock) {
      BlockIndex removed = entries.remove(stored);
      cachedBytes -= removed == null ? 0 : removed.sizeInBytes();
    }
  }

  private @Nullable BlockIndex find(StoredBlocks stored) {
    synchronized (lock) {
      return entries.get(stored);
    }
  }

  private void put(StoredBlocks stored, BlockIndex blocks) {
    synchronized (lock) {
      if (blocks.sizeInBytes() > maxBytes || entries.putIfAbsent(stored, blocks) != null) {
        return;
      }
      cachedBytes += blocks.sizeInBytes();
      var oldest = entries.entrySet().iterator();
      while (cachedBytes > maxBytes) {
        Map.Entry<StoredBlocks, BlockIndex> next = oldest.next();
        cachedBytes -= next.getValue().sizeInBytes();
        oldest.remove();
      }
    }
  }
}
