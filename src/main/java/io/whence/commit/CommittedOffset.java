package io.whence.commit;

import io.whence.model.TopicId;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A group's committed offset for one partition. Immutable.
 *
 * @param nextOffset the offset of the next record to read
 * @param storedLeaderEpoch the leader epoch of the last consumed record; negative for none
 * @param commitTimeMs the time of the last commit; negative if unknown
 * @param expiryMs the expiry time stored in the commit; negative for none
 * @param storedTopicId the topic ID stored in the commit; null for none
 * @param highestWriterEpoch the highest writer epoch (a fencing token supplied by the client) in
 *     any commit so far; negative for none
 * @param changePosition the log offset, within the offsets topic, of the last record that changed
 *     this committed offset; negative if unknown
 */
public record CommittedOffset(
    long nextOffset,
    int storedLeaderEpoch,
    String metadata,
    long commitTimeMs,
    long expiryMs,
    @Nullable TopicId storedTopicId,
    long highestWriterEpoch,
    long changePosition) {

  public OptionalInt leaderEpoch() {
    return storedLeaderEpoch < 0 ? OptionalInt.empty() : OptionalInt.of(storedLeaderEpoch);
  }

  public OptionalLong explicitExpiryMs() {
    return expiryMs < 0 ? OptionalLong.empty() : OptionalLong.of(expiryMs);
  }

  public Optional<TopicId> topicId() {
    return Optional.ofNullable(storedTopicId);
  }

  public OptionalLong writerEpoch() {
    return highestWriterEpoch < 0 ? OptionalLong.empty() : OptionalLong.of(highestWriterEpoch);
  }

  /** Returns whether the offset belongs to a deleted topic with the same name. */
  public boolean isStaleFor(Optional<TopicId> currentTopicId) {
    return storedTopicId != null
        && currentTopicId.isPresent()
        && !currentTopicId.get().equals(storedTopicId);
  }

  /**
   * Returns whether this value and {@code other} were produced by the same change to the committed
   * offset. A commit that repeats the offset and only refreshes the commit time does not count as a
   * new change.
   */
  public boolean isSameChange(CommittedOffset other) {
    return nextOffset == other.nextOffset
        && changePosition == other.changePosition
        && highestWriterEpoch == other.highestWriterEpoch
        && topicId().equals(other.topicId());
  }
}
