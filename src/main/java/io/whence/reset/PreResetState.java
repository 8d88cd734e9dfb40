package io.whence.reset;

import io.whence.commit.CommittedOffset;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a partition before an offset reset: its topic ID and the group's committed offset at
 * the time that the reset was planned. Immutable.
 *
 * @param topicId null if unknown
 * @param storedOffset the committed offset, even if it is stale (see {@link #isStale}); null if the
 *     group has no committed offset
 */
public record PreResetState(
    TopicPartition partition, @Nullable TopicId topicId, @Nullable CommittedOffset storedOffset) {

  /** Returns the committed offset, or empty if there is none or it is stale. */
  public Optional<CommittedOffset> committed() {
    return isStale() ? Optional.empty() : Optional.ofNullable(storedOffset);
  }

  /**
   * Returns whether the offset is stale, that is, committed before the topic was deleted and
   * recreated.
   */
  public boolean isStale() {
    return storedOffset != null && storedOffset.isStaleFor(Optional.ofNullable(topicId));
  }
}
