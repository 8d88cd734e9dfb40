package io.whence.reset;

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
   * classic group protocol, such a topic can be recognized only by its name. Changelog topics are
   * omitted because Streams commits no offsets for them.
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
    if (target instanceof ResetTarget.Offsets explicitOffsets
        && !explicitOffsets.offsets().keySet().containsAll(partitions)) {
      throw new IllegalArgumentException("a partition has no target offset");
    }
  }

  /**
   * Returns whether the reset would rewind or advance an internal topic of the group's Kafka
   * Streams application. When the application replays its input, it writes the same records to the
   * internal topic again, so rewinding that topic as well would make the application process those
   * records twice. Copying a group's offsets from another source (such as a mirrored cluster) is
   * safe, because the group resumes at the same records.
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
