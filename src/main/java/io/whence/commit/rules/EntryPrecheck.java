package io.whence.commit.rules;

import io.whence.model.LogBounds;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking a commit entry against its topic and partition, before the committed
 * offsets are considered. Immutable.
 *
 * @param partition the partition that the entry commits an offset for
 * @param id the topic ID; null if the topic has no ID
 * @param bounds the partition's log start and end offsets
 * @param rejection the error if the entry failed these checks; null if it passed
 */
public record EntryPrecheck(
    TopicPartition partition,
    @Nullable TopicId id,
    LogBounds bounds,
    @Nullable WhenceException rejection) {
  private static final LogBounds NO_BOUNDS = new LogBounds(0, 0);

  /** Returns the result for an entry that is rejected regardless of the committed offset. */
  public static EntryPrecheck rejected(TopicPartition partition, WhenceException rejection) {
    return new EntryPrecheck(partition, null, NO_BOUNDS, rejection);
  }
}
