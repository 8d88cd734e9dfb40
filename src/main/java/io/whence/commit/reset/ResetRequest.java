package io.whence.commit.reset;

import io.whence.commit.Group;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The input of a reset plan. Thread safety: immutable.
 *
 * @param group a snapshot that was read before any log
 * @param named whether the request named the partitions. Otherwise they are those with a committed
 *     offset, and a deleted one is skipped instead of failing.
 */
public record ResetRequest(
    Group group,
    List<TopicPartition> partitions,
    boolean named,
    ResetTarget target,
    IsolationLevel isolation) {
  /**
   * The suffixes of the repartition and foreign-key join topics of Kafka Streams. A classic group
   * reveals them only by name. Streams commits no offsets for changelog topics.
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
   * Streams application. The application writes such a topic again when it replays its input, so
   * rewinding both would process the records twice. A move between sources keeps the position, so
   * it is safe.
   */
  boolean movesStreamsTopic(String topic) {
    return !(target instanceof ResetTarget.Current || target instanceof ResetTarget.OfSourceGroup)
        && topic.startsWith(group.name() + "-")
        && STREAMS_TOPIC.matcher(topic).find(group.name().length());
  }

  /** Returns whether the plan skips a Streams internal topic, which it does unless it is named. */
  public boolean skipsStreamsTopic(String topic) {
    return !named && movesStreamsTopic(topic);
  }
}
