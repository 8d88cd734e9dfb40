package io.whence.service.group;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitResult;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The results of committing offsets for one consumer group. Immutable.
 *
 * @param results one result for each offset in the request, in request order
 * @param replayed whether the request was a retry that received the stored results of the first
 *     attempt
 * @param rejection the error that rejected all of the group's commits, or null if there was none
 */
record GroupCommitResult(
    List<CommitResult> results, boolean replayed, @Nullable WhenceException rejection) {

  static GroupCommitResult of(CommitReply reply) {
    return new GroupCommitResult(reply.results(), reply.replayed(), null);
  }

  /**
   * Creates a result in which every entry has failed. Each entry's result reports the partition's
   * unchanged committed offset.
   */
  static GroupCommitResult rejected(
      List<CommitEntry> entries, Optional<Group> current, WhenceException rejection) {
    List<CommitResult> results = new ArrayList<>(entries.size());
    for (CommitEntry entry : entries) {
      long committed =
          current
              .flatMap(group -> group.offset(entry.partition()))
              .map(CommittedOffset::nextOffset)
              .orElse(-1L);
      results.add(new CommitResult(CommitOutcome.FAILED, committed, committed, rejection));
    }
    return new GroupCommitResult(results, false, rejection);
  }

  boolean isRejected() {
    return rejection != null;
  }
}
