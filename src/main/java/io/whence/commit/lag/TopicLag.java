package io.whence.commit.lag;

import io.whence.model.UnreadRecords;
import java.util.OptionalLong;

/**
 * How far a group is behind in a topic. Thread safety: immutable.
 *
 * @param group the name of the group
 * @param topic the name of the topic
 * @param offsets the offset lag of all partitions whose lag is known
 * @param messages their unread records, or {@link UnreadRecords#UNCOUNTED}
 * @param waitingMs for how many milliseconds the next record has been waiting where it has waited
 *     longest; negative where no such record has a timestamp
 */
public record TopicLag(String group, String topic, long offsets, long messages, long waitingMs) {

  public TopicLag {
    if (messages < UnreadRecords.UNCOUNTED) {
      throw new IllegalArgumentException("messages: " + messages);
    }
  }

  /** Returns for how long the next record has been waiting, in milliseconds; see the component. */
  public OptionalLong stalenessMs() {
    return waitingMs < 0 ? OptionalLong.empty() : OptionalLong.of(waitingMs);
  }
}
