package io.whence.commit.reset;

import io.whence.commit.Group;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The input for planning a reset. Immutable.
 *
 * @param group a snapshot of the group's offsets, taken before any log was read
 * @param explicitPartitions whether the client listed the partitions. If not, {@code partitions}
 *     contains every partition with a committed offset, and a deleted partition is skipped instead
 *     of failing the plan.
 */
public record ResetRequest(
    Group group,
    List<TopicPartition> partitions,
    boolean explicitPartitions,
    ResetTarget target,
    IsolationLevel isolation) {
  /**
   * Matches the suffixes of the repartition and foreign-key join topics of Kafka Streams. With the
   * classic group protocol, only the name identifies such a topic. Changelog topics are omitted
   * because Streams commits no offsets for them.
   */
  private static final Pattern STREAMS_TOPIC =
      Pattern.compile(
          "-(repartition|subscription-(registration|response)-topic"
              + "|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\\d+-topic)$");

  private static final Comparator<TopicPartition> BY_TOPIC_AND_PARTITION =
      Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

  /** Sorts the partitions, and rejects duplicates and partitions without a target offset. */
  public ResetRequest {
    partitions = partitions.stream().sorted(BY_TOPIC_AND_PARTITION).toList();
    if (new HashSet<>(partitions).size() < partitions.size()) {
      throw new IllegalArgumentException("a partition is listed twice");
    }
    if (target instanceof ResetTarget.Offsets given
        && !given.offsets().keySet().containsAll(partitions)) {
      throw new IllegalArgumentException("a partition has no target offset");
    }
  }

  /**
   * Returns whether the reset would rewind or advance an internal topic of the group's Kafka
   * Streams application. When the application replays its input, it writes the same records to the
   * internal topic again, so rewinding that topic as well would process them twice. Copying a
   * group's position from another source is safe, because it neither rewinds nor advances the
   * group.
   */
  boolean movesStreamsTopic(String topic) {
    return !(target instanceof ResetTarget.Current || target instanceof ResetTarget.OfSourceGroup)
        && topic.startsWith(group.name() + "-")
        && STREAMS_TOPIC.matcher(topic).find(group.name().length());
  }

  /**
   * Returns whether the plan skips the topic as a Kafka Streams internal topic. A topic that the
   * client listed explicitly is never skipped.
   */
  public boolean skipsStreamsTopic(String topic) {
    return !explicitPartitions && movesStreamsTopic(topic);
  }
}
