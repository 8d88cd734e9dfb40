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
 * @param partition the partition; it reuses the source's String instance of the topic name
 * @param id the topic ID; null if it has none
 * @param bounds the log bounds
 * @param rejection the error that rejects the entry regardless of the committed offset; null for
 *     none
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
