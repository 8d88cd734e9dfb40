package io.whence.commit;

import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The offset to commit for one partition, with the preconditions for committing it. Immutable.
 *
 * @param nextOffset the offset of the next record to read; not negative
 * @param leaderEpoch the leader epoch of the last consumed record; negative for none
 * @param expected the required current offset
 * @param writerEpoch fences writers with a lower epoch; negative for none
 * @param topicId the required topic ID; null for any
 * @param allowRewind allows an offset below the committed one
 * @param allowOutOfRange allows an offset outside the log bounds
 */
public record CommitEntry(
    TopicPartition partition,
    long nextOffset,
    int leaderEpoch,
    String metadata,
    Expected expected,
    long writerEpoch,
    @Nullable TopicId topicId,
    boolean allowRewind,
    boolean allowOutOfRange) {

  public CommitEntry {
    if (nextOffset < 0) {
      throw new IllegalArgumentException("next_offset: " + nextOffset + " is negative");
    }
  }

  /**
   * Returns whether this commit may cause consumers to reread records. That includes an offset
   * outside the log, which makes consumers apply {@code auto.offset.reset}.
   */
  public boolean mayReset() {
    return allowRewind || allowOutOfRange;
  }
}
