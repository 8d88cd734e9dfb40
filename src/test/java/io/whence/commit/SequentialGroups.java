package io.whence.commit;

import io.whence.commit.RecordedOp.Request;
import io.whence.commit.RecordedOp.Response;
import io.whence.commit.RecordedOp.Verdict;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A single-threaded reference model of commits, which ignores request IDs. Thread safety:
 * immutable.
 *
 * @param id the topic ID
 * @param partitions the partition count
 * @param end the end offset of every partition; all start at 0
 */
public record SequentialGroups(TopicId id, int partitions, long end) {
  /**
   * The effect of a call.
   *
   * @param writes in log order; an empty value is a tombstone
   * @param after the group's offsets afterwards
   */
  record Step(Response response, List<Write> writes, Map<TopicPartition, CommittedOffset> after) {}

  /** A record in the offsets topic. */
  public record Write(TopicPartition partition, Optional<CommittedOffset> value) {}

  /**
   * Runs a call.
   *
   * @param before the group's offsets
   * @param position the log position of the call's first record
   */
  Step apply(
      Request request, Map<TopicPartition, CommittedOffset> before, long nowMs, long position) {
    if (request instanceof RecordedOp.Commit commit) {
      return commit(commit.request(), before, nowMs, position);
    }
    if (request instanceof RecordedOp.Delete delete) {
      List<Long> previous =
          delete.partitions().stream()
              .map(p -> offset(Optional.ofNullable(before.get(p))))
              .toList();
      List<TopicPartition> present =
          delete.partitions().stream().filter(before::containsKey).toList();
      return remove(new RecordedOp.Deleted(previous), before, present);
    }
    if (request instanceof RecordedOp.DeleteGroup) {
      return before.isEmpty()
          ? new Step(new RecordedOp.Rejected(ErrorReason.UNKNOWN_GROUP), List.of(), before)
          : remove(new RecordedOp.DeletedAll(before.size()), before, List.copyOf(before.keySet()));
    }
    return new Step(new RecordedOp.Seen(before), List.of(), before);
  }

  private static long offset(Optional<CommittedOffset> committed) {
    return committed.map(CommittedOffset::nextOffset).orElse(-1L);
  }

  private static Step remove(
      Response response,
      Map<TopicPartition, CommittedOffset> before,
      List<TopicPartition> deleted) {
    Map<TopicPartition, CommittedOffset> after = new HashMap<>(before);
    deleted.forEach(after::remove);
    return new Step(
        response, deleted.stream().map(p -> new Write(p, Optional.empty())).toList(), after);
  }

  private Step commit(
      CommitRequest request,
      Map<TopicPartition, CommittedOffset> before,
      long nowMs,
      long position) {
    List<Write> writes = new ArrayList<>();
    List<Verdict> verdicts = new ArrayList<>();
    for (CommitEntry entry : request.entries()) {
      Optional<CommittedOffset> stored = Optional.ofNullable(before.get(entry.partition()));
      String rejection = rejection(entry, stored);
      long previous = offset(stored);
      if (!rejection.isEmpty()) {
        verdicts.add(new Verdict(CommitOutcome.FAILED, previous, previous, rejection));
        continue;
      }
      boolean same = stored.isPresent() && isSame(entry, stored.get());
      long change = same ? stored.get().changePosition() : position + writes.size();
      long fence =
          Math.max(
              entry.writerEpoch(), stored.map(CommittedOffset::highestWriterEpoch).orElse(-1L));
      CommittedOffset committed =
          new CommittedOffset(
              entry.nextOffset(),
              entry.leaderEpoch(),
              entry.metadata(),
              nowMs,
              -1,
              id,
              fence,
              change);
      writes.add(new Write(entry.partition(), Optional.of(committed)));
      CommitOutcome outcome = same ? CommitOutcome.UNCHANGED : CommitOutcome.COMMITTED;
      verdicts.add(new Verdict(outcome, previous, entry.nextOffset(), ""));
    }
    if (request.atomic() && writes.size() < request.entries().size()) {
      writes.clear();
      verdicts.replaceAll(SequentialGroups::notApplied);
    }
    return new Step(new RecordedOp.Results(verdicts, false), writes, after(before, writes));
  }

  private static Verdict notApplied(Verdict verdict) {
    return verdict.outcome() == CommitOutcome.FAILED
        ? verdict
        : new Verdict(CommitOutcome.NOT_APPLIED, verdict.before(), verdict.before(), "");
  }

  private static Map<TopicPartition, CommittedOffset> after(
      Map<TopicPartition, CommittedOffset> before, List<Write> writes) {
    Map<TopicPartition, CommittedOffset> after = new HashMap<>(before);
    writes.forEach(write -> after.put(write.partition(), write.value().orElseThrow()));
    return after;
  }

  private static boolean isSame(CommitEntry entry, CommittedOffset stored) {
    return entry.nextOffset() == stored.nextOffset()
        && entry.leaderEpoch() == stored.storedLeaderEpoch()
        && entry.metadata().equals(stored.metadata());
  }

  /** Returns the reason for rejecting an entry, or empty text. */
  private String rejection(CommitEntry entry, Optional<CommittedOffset> stored) {
    if (entry.partition().partition() >= partitions) {
      return "UNKNOWN_PARTITION";
    }
    boolean reset = entry.expected() instanceof Expected.UnchangedSince;
    if (!reset && stored.isPresent() && entry.writerEpoch() < stored.get().highestWriterEpoch()) {
      return "FENCED";
    }
    if (!isMet(entry.expected(), stored)) {
      return "CONFLICT";
    }
    if (entry.nextOffset() > end && !entry.allowOutOfRange()) {
      return "OFFSET_OUT_OF_RANGE";
    }
    return !entry.allowRewind() && entry.nextOffset() < offset(stored) ? "REGRESSION" : "";
  }

  private static boolean isMet(Expected expected, Optional<CommittedOffset> stored) {
    if (expected instanceof Expected.Nothing) {
      return stored.isEmpty();
    }
    if (expected instanceof Expected.Offset wanted) {
      return offset(stored) == wanted.offset();
    }
    if (expected instanceof Expected.UnchangedSince wanted) {
      return stored.isPresent()
          && stored.get().nextOffset() == wanted.committed().nextOffset()
          && stored.get().changePosition() == wanted.committed().changePosition()
          && stored.get().highestWriterEpoch() == wanted.committed().highestWriterEpoch();
    }
    return true;
  }
}
