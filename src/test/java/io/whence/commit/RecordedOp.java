package io.whence.commit;

import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * One call and its response. Thread safety: immutable.
 *
 * @param id also the timestamp of the records that the call wrote
 * @param call the start, from the same sequence as {@code end}
 */
public record RecordedOp(long id, long call, long end, Request ask, Response answer) {
  sealed interface Request {
    String group();
  }

  record Commit(CommitRequest request) implements Request {
    @Override
    public String group() {
      return request.group();
    }
  }

  /** A read of the group's offsets. */
  record Read(String group) implements Request {}

  /** A deletion of some offsets. */
  record Delete(String group, List<TopicPartition> partitions) implements Request {}

  /** A deletion of all offsets. */
  record DeleteGroup(String group) implements Request {}

  sealed interface Response {}

  /** The response to a commit. */
  record Results(List<Verdict> verdicts, boolean replayed) implements Response {}

  /** The result of an entry. The reason is empty unless it failed. */
  public record Verdict(CommitOutcome outcome, long before, long now, String reason) {
    public static Verdict of(CommitResult result) {
      return new Verdict(
          result.outcome(),
          result.before(),
          result.now(),
          result.failure().map(failure -> failure.reason().name()).orElse(""));
    }
  }

  /** The response to a read. */
  record Seen(Map<TopicPartition, CommittedOffset> offsets) implements Response {}

  /** The deleted offsets; -1 for a partition without one. */
  record Deleted(List<Long> before) implements Response {}

  /** The number of offsets that a group deletion removed. */
  record DeletedAll(int count) implements Response {}

  /** The whole call was rejected. */
  record Rejected(ErrorReason reason) implements Response {}

  /** The write failed, or an earlier one that the call depended on. */
  record DiskFailed() implements Response {}
}
