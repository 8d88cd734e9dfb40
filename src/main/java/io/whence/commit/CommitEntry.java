package io.whence.commit;

import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The offset to commit for one partition, with the preconditions for committing it. Immutable.
 *
 * @param nextOffset the offset of the next record to read; not negative
 * @param leaderEpoch the leader epoch of the last consumed record; negative for none
 * @param expected the condition that the group's currently committed offset must satisfy
 * @param writerEpoch a fencing token chosen by the client. After this commit, commits with a lower
 *     writer epoch are rejected. Negative if fencing is not used.
 * @param topicId the ID that the topic must have, or null to accept any ID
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
   * Returns whether this commit may act as an offset reset, which can make consumers reread
   * records. That is the case if the entry allows a rewind, or allows an offset outside the log,
   * for which consumers apply {@code auto.offset.reset}.
   */
  public boolean mayActAsReset() {
    return allowRewind || allowOutOfRange;
  }
}
