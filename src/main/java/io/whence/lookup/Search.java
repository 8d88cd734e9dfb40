package io.whence.lookup;

import io.whence.log.LogSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * Computes one key's result from its partition. It is sequential code that may run several times:
 * it must have no side effects and must let {@link io.whence.remote.ResponsePending} propagate.
 */
@FunctionalInterface
public interface Search<K, T> {
  T search(K key, PartitionAccess partition);

  /**
   * An optional shortcut, which runs while the log ends are being confirmed. Returns the same
   * result as {@link #search}, or null if that needs more than the snapshot's in-memory index.
   */
  default @Nullable T searchInMemory(K key, LogSnapshot log) {
    return null;
  }

  /** Returns whether {@link #searchInMemory} is implemented. */
  default boolean hasShortcut() {
    return false;
  }
}
