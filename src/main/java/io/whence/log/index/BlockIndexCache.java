package io.whence.log.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A process-wide LRU cache of block indexes. Invariant: its size never exceeds the limit, so a
 * larger index is read on every use. Thread safety: thread-safe; no file is read under its lock.
 */
public final class BlockIndexCache {
  private final Object lock = new Object();
  private final long maxBytes;

  /** In access order, least recent first. */
  @GuardedBy("lock")
  private final LinkedHashMap<StoredBlocks, BlockIndex> held = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("lock")
  private long heldBytes;

  /** A limit of 0 disables the cache. */
  public BlockIndexCache(long maxBytes) {
    if (maxBytes < 0) {
      throw new IllegalArgumentException("maxBytes: expected 0 or more, found " + maxBytes);
    }
    this.maxBytes = maxBytes;
  }

  /** Returns the memory size of the cached indexes. */
  public long heldBytes() {
    synchronized (lock) {
      return heldBytes;
    }
  }

  /** Returns a block index, loading it on a miss. Concurrent misses share one load. */
  BlockIndex get(StoredBlocks stored) {
    BlockIndex known = find(stored);
    if (known != null) {
      return known;
    }
    synchronized (stored.reading()) {
      known = find(stored);
      if (known != null) {
        return known;
      }
      BlockIndex read = stored.read();
      put(stored, read);
      return read;
    }
  }

  void forget(StoredBlocks stored) {
    synchronized (lock) {
      BlockIndex gone = held.remove(stored);
      heldBytes -= gone == null ? 0 : gone.sizeInBytes();
    }
  }

  private @Nullable BlockIndex find(StoredBlocks stored) {
    synchronized (lock) {
      return held.get(stored);
    }
  }

  private void put(StoredBlocks stored, BlockIndex blocks) {
    synchronized (lock) {
      if (blocks.sizeInBytes() > maxBytes || held.putIfAbsent(stored, blocks) != null) {
        return;
      }
      heldBytes += blocks.sizeInBytes();
      var oldest = held.entrySet().iterator();
      while (heldBytes > maxBytes) {
        Map.Entry<StoredBlocks, BlockIndex> next = oldest.next();
        heldBytes -= next.getValue().sizeInBytes();
        oldest.remove();
      }
    }
  }
}
