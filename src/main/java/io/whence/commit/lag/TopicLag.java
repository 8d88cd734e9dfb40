package io.whence.commit.lag;

import io.whence.model.UnreadRecords;
import java.util.OptionalLong;

/**
 * A group's lag in one topic, over the partitions whose lag is known. Thread safety: immutable.
 *
 * @param offsets the total offset lag
 * @param messages the number of unread records, or {@link UnreadRecords#UNCOUNTED}
 * @param waitingMs the largest age of a partition's first unread record; negative if none of these
 *     records has a timestamp
 */
public record TopicLag(String group, String topic, long offsets, long messages, long waitingMs) {

  public TopicLag {
    if (messages < UnreadRecords.UNCOUNTED) {
      throw new IllegalArgumentException("messages: " + messages);
    }
  }

  /** Returns {@link #waitingMs}, or empty if it is unknown. */
  public OptionalLong stalenessMs() {
    return waitingMs < 0 ? OptionalLong.empty() : OptionalLong.of(waitingMs);
  }
}
