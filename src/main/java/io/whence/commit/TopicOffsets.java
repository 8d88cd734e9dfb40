package io.whence.commit;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The offsets that a group has committed for one topic. Immutable. */
final class TopicOffsets {
  static final TopicOffsets NONE = new TopicOffsets(new int[0], new CommittedOffset[0]);

  /** The partition numbers, in ascending order. */
  private final int[] partitions;

  /** Element {@code i} is the committed offset of {@code partitions[i]}. */
  private final CommittedOffset[] offsets;

  private TopicOffsets(int[] partitions, CommittedOffset[] offsets) {
    this.partitions = partitions;
    this.offsets = offsets;
  }

  static TopicOffsets of(SortedMap<Integer, CommittedOffset> offsets) {
    return new TopicOffsets(
        offsets.keySet().stream().mapToInt(Integer::intValue).toArray(),
        offsets.values().toArray(CommittedOffset[]::new));
  }

  int size() {
    return partitions.length;
  }

  Optional<CommittedOffset> find(int partition) {
    int index = indexOf(partition);
    return index < 0 ? Optional.empty() : Optional.of(offsets[index]);
  }

  private int indexOf(int partition) {
    // Most groups have an offset for every partition, so the index usually equals the partition
    // number and no search is needed.
    boolean dense =
        partition >= 0 && partition < partitions.length && partitions[partition] == partition;
    return dense ? partition : Arrays.binarySearch(partitions, partition);
  }

  void forEach(Visitor visitor) {
    for (int i = 0; i < partitions.length; i++) {
      visitor.visit(partitions[i], offsets[i]);
    }
  }

  TopicOffsets copy() {
    return new TopicOffsets(partitions, offsets.clone());
  }

  /**
   * Replaces an offset in place. Call this only on a {@link #copy} that no other thread can see
   * yet. Returns false if the partition has no offset.
   */
  boolean replace(int partition, CommittedOffset offset) {
    int index = indexOf(partition);
    if (index >= 0) {
      offsets[index] = offset;
    }
    return index >= 0;
  }

  /**
   * Returns a copy with the given changes applied. An empty {@code Optional} deletes that
   * partition's offset.
   */
  TopicOffsets with(Map<Integer, Optional<CommittedOffset>> changes) {
    CommittedOffset[] next = offsets.clone();
    for (var change : changes.entrySet()) {
      int index = indexOf(change.getKey());
      if (index < 0 || change.getValue().isEmpty()) {
        return merged(changes);
      }
      next[index] = change.getValue().get();
    }
    return new TopicOffsets(partitions, next);
  }

  private TopicOffsets merged(Map<Integer, Optional<CommittedOffset>> changes) {
    TreeMap<Integer, CommittedOffset> all = new TreeMap<>();
    forEach(all::put);
    changes.forEach(
        (partition, offset) ->
            offset.ifPresentOrElse(
                committed -> all.put(partition, committed), () -> all.remove(partition)));
    return of(all);
  }

  @FunctionalInterface
  interface Visitor {
    void visit(int partition, CommittedOffset offset);
  }
}
