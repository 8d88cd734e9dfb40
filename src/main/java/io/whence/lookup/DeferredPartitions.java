package io.whence.lookup;

import java.util.BitSet;

/**
 * The partitions of a topic whose lookup results cannot be returned until the local replica is
 * known to have reached the leader's log end offset. A result may be computed while the request is
 * waiting for the replica. Such a result is used unless its partition has been marked as outdated,
 * in which case the lookup is repeated. Not thread-safe.
 */
final class DeferredPartitions {
  private final BitSet deferred = new BitSet();
  private final BitSet outdated = new BitSet();

  /** Adds a partition, and returns true if it was not already present. */
  boolean add(int partition) {
    boolean isNew = !deferred.get(partition);
    deferred.set(partition);
    return isNew;
  }

  boolean contains(int partition) {
    return deferred.get(partition);
  }

  void markOutdated(int partition) {
    outdated.set(partition);
  }

  boolean isOutdated(int partition) {
    return outdated.get(partition);
  }

  /** Returns the partitions in ascending order. */
  int[] toArray() {
    int[] partitions = new int[deferred.cardinality()];
    boolean contiguousFromZero = partitions.length == deferred.length();
    for (int i = 0, next = 0; i < partitions.length; i++) {
      partitions[i] = contiguousFromZero ? i : deferred.nextSetBit(next);
      next = partitions[i] + 1;
    }
    return partitions;
  }
}
