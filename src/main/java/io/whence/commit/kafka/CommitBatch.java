package io.whence.commit.kafka;

import io.whence.commit.CommitEntry;
import io.whence.kafka.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Consecutive commits of one group that share a lane task and a transaction. Commits are added
 * under the lanes' lock, before the task starts.
 */
final class CommitBatch implements Supplier<Boolean> {
  private static final int MAX_COMMITS = 128;

  /**
   * The coordinator writes one record batch, which must fit its message size limit (1 MiB by
   * default).
   */
  private static final long MAX_BYTES = 512 << 10;

  private static final int RECORD_OVERHEAD = 64;
  private static final int MAX_BYTES_PER_CHAR = 3;

  private final CommitWork work;
  private final Duration timeout;
  private final List<PendingCommit> commits = new ArrayList<>();
  private final boolean transactional;
  private long bytes;

  CommitBatch(PendingCommit first, CommitWork work, Duration timeout) {
    this.work = work;
    this.timeout = timeout;
    commits.add(first);
    transactional = work.usesTransaction(first.request());
    for (CommitEntry entry : first.request().entries()) {
      int chars = first.request().group().length() + entry.metadata().length();
      bytes +=
          RECORD_OVERHEAD + entry.partition().topic().length() + (long) MAX_BYTES_PER_CHAR * chars;
    }
  }

  /**
   * Takes over the single commit of a new batch, if it fits. A retry must wait for its original's
   * result.
   */
  boolean absorb(CommitBatch next) {
    PendingCommit commit = next.commits.get(0);
    String id = commit.request().requestId();
    if (!transactional
        || !next.transactional
        || commits.size() == MAX_COMMITS
        || bytes + next.bytes > MAX_BYTES
        || commits.stream()
            .anyMatch(
                other ->
                    id.isEmpty()
                        ? other.call().id().equals(commit.call().id())
                        : other.request().requestId().equals(id))) {
      return false;
    }
    bytes += next.bytes;
    return commits.add(commit);
  }

  /** Runs the commits, and returns false if all were cancelled. */
  @Override
  public Boolean get() {
    List<PendingCommit> started = commits.stream().filter(PendingCommit::start).toList();
    if (!started.isEmpty()) {
      work.commit(started, Deadline.in(timeout));
    }
    return !started.isEmpty();
  }
}
