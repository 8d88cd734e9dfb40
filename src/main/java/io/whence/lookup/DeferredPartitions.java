package io.whence.lookup;

import java.util.BitSet;

/**
 * The partitions of a topic whose results are deferred until a confirmation, which fetches the
 * leader's log end offset and waits for the local replica to reach it. A result computed before the
 * confirmation is provisional, and remains valid unless its partition is marked as outdated. Not
 * thread-safe.
 */
final class DeferredPartitions {
  private final BitSet all = new BitSet();
  private final BitSet outdated = new BitSet();

  /** Returns whether the partition was not deferred before. */
  boolean add(int partition) {
    boolean isNew = !all.get(partition);
    all.set(partition);
    return isNew;
  }

  boolean contains(int partition) {
    return all.get(partition);
  }

  void markOutdated(int partition) {
    outdated.set(partition);
  }

  boolean isOutdated(int partition) {
    return outdated.get(partition);
  }

  /** Returns the partitions in ascending order. */
  int[] toArray() {
    int[] partitions = new int[all.cardinality()];
    boolean dense = partitions.length == all.length();
    for (int i = 0, next = 0; i < partitions.length; i++) {
      partitions[i] = dense ? i : all.nextSetBit(next);
      next = partitions[i] + 1;
    }
    return partitions;
  }
}
