package io.whence.commit;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The offsets that a group has committed for one topic. Thread safety: immutable. */
final class TopicOffsets {
  static final TopicOffsets NONE = new TopicOffsets(new int[0], new CommittedOffset[0]);

  /** Ascending. */
  private final int[] partitions;

  /** The offset of the partition at the same index. */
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
    int at = indexOf(partition);
    return at < 0 ? Optional.empty() : Optional.of(offsets[at]);
  }

  private int indexOf(int partition) {
    // Most groups have an offset for every partition.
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

  /** Changes a {@link #copy} before it is shared. Returns false if the partition has no offset. */
  boolean replace(int partition, CommittedOffset offset) {
    int at = indexOf(partition);
    if (at >= 0) {
      offsets[at] = offset;
    }
    return at >= 0;
  }

  /** Returns a copy with changes. An empty value deletes the offset. */
  TopicOffsets with(Map<Integer, Optional<CommittedOffset>> changes) {
    CommittedOffset[] next = offsets.clone();
    for (var change : changes.entrySet()) {
      int at = indexOf(change.getKey());
      if (at < 0 || change.getValue().isEmpty()) {
        return merged(changes);
      }
      next[at] = change.getValue().get();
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
