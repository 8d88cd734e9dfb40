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
 * The commit results of one group. Immutable.
 *
 * @param results one per entry, in order
 * @param replayed whether the request was a retry that received the stored results of the first
 *     attempt
 * @param rejection why the whole group was rejected, or null
 */
record GroupCommitResult(
    List<CommitResult> results, boolean replayed, @Nullable WhenceException rejection) {

  static GroupCommitResult of(CommitReply reply) {
    return new GroupCommitResult(reply.results(), reply.replayed(), null);
  }

  /** Fails every entry and reports the group's unchanged offsets. */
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
