package io.whence.commit;

import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * A recorded call to {@link GroupOffsets}, with its response. Thread safety: immutable.
 *
 * @param id identifies the call, and determines the timestamp of the records that it wrote
 * @param call the logical time at which the call started
 * @param end the logical time at which the call returned
 */
public record RecordedOp(long id, long call, long end, Request request, Response response) {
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
          result.previousOffset(),
          result.currentOffset(),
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

  /** The call's write failed, or an earlier write that the call depended on failed. */
  record DiskFailed() implements Response {}
}
