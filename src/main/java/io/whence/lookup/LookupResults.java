package io.whence.lookup;

import io.whence.model.TopicPartition;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The results of one {@link PartitionLookups#run}, in key order. Used by one thread at a time. */
public final class LookupResults<K, T> {
  private final List<K> keys;
  private final Function<K, TopicPartition> partitionOf;
  private final PartitionLookups lookups;

  /** The results of {@link Search#searchInMemory} by key index; null where it returned none. */
  private final List<@Nullable T> inMemoryResults;

  /** Returns the result of {@link Search#search}, for keys that have no in-memory result. */
  private final Function<K, T> fullSearchResults;

  LookupResults(
      List<K> keys,
      Function<K, TopicPartition> partitionOf,
      PartitionLookups lookups,
      List<@Nullable T> inMemoryResults,
      Function<K, T> fullSearchResults) {
    this.keys = keys;
    this.partitionOf = partitionOf;
    this.lookups = lookups;
    this.inMemoryResults = inMemoryResults;
    this.fullSearchResults = fullSearchResults;
  }

  /** Returns the result of the key at an index, or throws its failure. */
  public T at(int index) {
    T result = inMemoryResults.get(index);
    return result == null ? fullSearchResults.apply(keys.get(index)) : result;
  }

  /**
   * Returns a key's result, or throws its failure. This method ignores in-memory results, so use it
   * only if the search does not implement {@link Search#searchInMemory}.
   */
  public T of(K key) {
    return fullSearchResults.apply(key);
  }

  /**
   * Returns a successful result's staleness: the time since its replica was last known to be in
   * sync with the leader.
   */
  public long stalenessMs(int index) {
    TopicPartition partition = partitionOf.apply(keys.get(index));
    return inMemoryResults.get(index) == null
        ? lookups.access(partition, false).stalenessMs()
        : lookups.topic(partition.topic()).stalenessMs(partition.partition());
  }

  /**
   * Returns the time since the replica that produced a successful result was last checked for
   * records removed by compaction. See {@link PartitionAccess#compactionCheckAgeMs}.
   */
  public long compactionCheckAgeMs(int index) {
    TopicPartition partition = partitionOf.apply(keys.get(index));
    return inMemoryResults.get(index) == null
        ? lookups.access(partition, false).compactionCheckAgeMs()
        : lookups.topic(partition.topic()).compactionCheckAgeMs(partition.partition());
  }
}
