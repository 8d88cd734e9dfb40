package io.whence.service.lookup;

import io.whence.model.HeapShare;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A small lock-free pool of {@link Workspace}s, each of which holds the reusable buffers for
 * timestamp lookups. Thread-safe.
 */
public final class WorkspacePool {
  /** Small enough that each workspace can keep the buffers of a large lookup. */
  static final int POOL_SIZE = Math.max(4, HeapShare.LOOKUP_BUFFERS.capacity(3 << 20, 16));

  private final AtomicReferenceArray<Workspace> pool = new AtomicReferenceArray<>(POOL_SIZE);

  /**
   * Removes a workspace from the pool, or creates one if the pool is empty. The caller has
   * exclusive use of it.
   */
  public Workspace acquire() {
    int first = firstSlot();
    for (int i = 0; i < POOL_SIZE; i++) {
      int slot = (first + i) % POOL_SIZE;
      if (pool.get(slot) != null) {
        Workspace workspace = pool.getAndSet(slot, null);
        if (workspace != null) {
          return workspace;
        }
      }
    }
    return new Workspace();
  }

  /** Puts a workspace back into the pool, unless the workspace is too large or the pool is full. */
  public void release(Workspace workspace) {
    if (workspace.clear()) {
      int first = firstSlot();
      for (int i = 0; i < POOL_SIZE; i++) {
        if (pool.compareAndSet((first + i) % POOL_SIZE, null, workspace)) {
          return;
        }
      }
    }
  }

  /** Threads start at different slots to reduce contention. */
  private static int firstSlot() {
    return (int) (Thread.currentThread().getId() % POOL_SIZE);
  }
}
