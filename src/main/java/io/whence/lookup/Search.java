package io.whence.lookup;

import io.whence.log.LogSnapshot;
import io.whence.resolve.SearchBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Performs one lookup in a partition. The key identifies the lookup within its request. A search
 * that needs a remote response is aborted and rerun from the start when the response arrives, so it
 * must have no side effects and must let {@link io.whence.remote.ResponsePending} propagate.
 */
@FunctionalInterface
public interface Search<K, T> {
  int BATCH_SIZE = SearchBatch.CAPACITY;

  T search(K key, PartitionAccess partition);

  /**
   * An optional fast path, which runs while the request waits for the replicas to reach their
   * leaders' log ends. Returns the same result as {@link #search}, or null if computing the result
   * needs more than the snapshot's in-memory index.
   */
  default @Nullable T searchInMemory(K key, LogSnapshot log) {
    return null;
  }

  /**
   * An optional, faster form of {@link #searchInMemory} for up to {@link #BATCH_SIZE} keys. It sets
   * the results that it can compute, and leaves the others null.
   *
   * @param logs the snapshot for each key, or null if the key must be skipped
   */
  default void searchBatchInMemory(
      List<K> keys, @Nullable LogSnapshot[] logs, List<@Nullable T> results) {}

  /** Returns whether {@link #searchInMemory} is implemented. */
  default boolean supportsInMemorySearch() {
    return false;
  }
}
