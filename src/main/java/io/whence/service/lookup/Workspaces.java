package io.whence.service.lookup;

import java.util.concurrent.atomic.AtomicReferenceArray;

/** A small lock-free pool of workspaces. Thread safety: thread-safe. */
public final class Workspaces {
  private static final int KEPT = 16;

  private final AtomicReferenceArray<Workspace> kept = new AtomicReferenceArray<>(KEPT);

  /** Returns a workspace for exclusive use. */
  public Workspace take() {
    int first = first();
    for (int i = 0; i < KEPT; i++) {
      int slot = (first + i) % KEPT;
      if (kept.get(slot) != null) {
        Workspace taken = kept.getAndSet(slot, null);
        if (taken != null) {
          return taken;
        }
      }
    }
    return new Workspace();
  }

  /** Returns a workspace to the pool. */
  public void give(Workspace workspace) {
    if (workspace.clear()) {
      int first = first();
      for (int i = 0; i < KEPT; i++) {
        if (kept.compareAndSet((first + i) % KEPT, null, workspace)) {
          return;
        }
      }
    }
  }

  /** Threads start at different slots to reduce contention. */
  private static int first() {
    return (int) (Thread.currentThread().getId() % KEPT);
  }
}
