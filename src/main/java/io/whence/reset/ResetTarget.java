package io.whence.reset;

import io.whence.commit.Group;
import io.whence.model.TopicPartition;
import io.whence.source.LogSource;
import java.util.Map;

/** The position to reset a group to. Immutable. */
public sealed interface ResetTarget {
  /** The first record at or after a time. */
  record AtOrAfter(long targetTimestampMs) implements ResetTarget {}

  /** The log start. */
  record Earliest() implements ResetTarget {}

  /** The high watermark, or the last stable offset for read_committed. */
  record Latest() implements ResetTarget {}

  /** The first record that has the largest timestamp. */
  record MaxTimestamp() implements ResetTarget {}

  /** The same non-negative offset in each partition. */
  record Offset(long offset) implements ResetTarget {}

  /** The committed offset plus {@code distance} offsets. The distance may be negative. */
  record ShiftBy(long distance) implements ResetTarget {}

  /** The committed offset. */
  record Current() implements ResetTarget {}

  /** The committed offsets of another group, read when the plan was requested. */
  record OfGroup(Group group) implements ResetTarget {}

  /**
   * The position of a group in another source, such as a Kafka cluster whose topics are mirrored to
   * this one. The position is translated by timestamp. The target is the first record at or after
   * the smallest timestamp among the records that the group has not consumed in the other source.
   *
   * @param group a snapshot of the group in the other source, with each topic renamed to its mirror
   *     topic
   * @param originalTopics maps a mirror topic to its name in the other source
   */
  record OfSourceGroup(LogSource source, Group group, Map<String, String> originalTopics)
      implements ResetTarget {
    public OfSourceGroup {
      originalTopics = Map.copyOf(originalTopics);
    }

    /** Creates a target whose topics have the same names in both sources. */
    public OfSourceGroup(LogSource source, Group group) {
      this(source, group, Map.of());
    }

    /** Returns the partition of the other source that is mirrored to the given partition. */
    TopicPartition originalPartition(TopicPartition mirror) {
      return new TopicPartition(
          originalTopics.getOrDefault(mirror.topic(), mirror.topic()), mirror.partition());
    }
  }

  /** A non-negative offset for each partition. */
  record Offsets(Map<TopicPartition, Long> offsets) implements ResetTarget {
    public Offsets {
      offsets = Map.copyOf(offsets);
    }
  }
}
