package io.whence.commit.reset;

import io.whence.commit.CommittedOffset;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A partition's topic ID and committed offset at the time that its offset reset was planned.
 * Immutable.
 *
 * @param topicId null if unknown
 * @param stored the committed offset, even if it predates the recreation of the topic; null for
 *     none
 */
public record ResetStart(
    TopicPartition partition, @Nullable TopicId topicId, @Nullable CommittedOffset stored) {

  /** Returns the committed offset, unless it is stale. */
  public Optional<CommittedOffset> committed() {
    return isStale() ? Optional.empty() : Optional.ofNullable(stored);
  }

  /** Returns whether the committed offset predates the recreation of the topic. */
  public boolean isStale() {
    return stored != null && stored.isStaleFor(Optional.ofNullable(topicId));
  }
}
