package io.whence.commit.rules;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.format.ChangeNote;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of validating an offset commit request against a group's committed offsets: one
 * result per entry of the request, and the records to write to the offsets topic. A renewal is a
 * commit that repeats the stored offset, leader epoch and metadata. A renewal is written to refresh
 * the commit time, and reported as unchanged. Not thread-safe.
 */
public final class CommitValidation {
  private final CommitRequest request;
  private final Group before;
  private final long nowMs;
  private final List<CommitResult> results;
  private final List<Write> writes = new ArrayList<>();

  /**
   * An offset commit record to write. {@code note} is the audit data that is stored in a record
   * header.
   */
  public record Write(TopicPartition partition, CommittedOffset committed, ChangeNote note) {}

  private CommitValidation(CommitRequest request, Group before, long nowMs) {
    this.request = request;
    this.before = before;
    this.nowMs = nowMs;
    this.results = new ArrayList<>(request.entries().size());
  }

  /**
   * Validates a request.
   *
   * @param prechecks the result of the topic and partition checks for each entry of the request
   * @param before the group's current state
   * @param nowMs the current time, in epoch milliseconds
   * @param basePosition the position (log offset) in the offsets topic at which the first record
   *     will be written
   */
  public static CommitValidation of(
      CommitRequest request,
      List<EntryPrecheck> prechecks,
      Group before,
      long nowMs,
      long basePosition) {
    CommitValidation validation = new CommitValidation(request, before, nowMs);
    boolean anyRejected = false;
    for (int i = 0; i < prechecks.size(); i++) {
      anyRejected |= !validation.evaluate(request.entries().get(i), prechecks.get(i), basePosition);
    }
    if (anyRejected && request.atomic()) {
      validation.discardWrites();
    }
    return validation;
  }

  public List<CommitResult> results() {
    return results;
  }

  public List<Write> writes() {
    return writes;
  }

  /** Returns the group with the writes applied. */
  public Group after() {
    return before.with(writes, Write::partition, Write::committed);
  }

  /**
   * Validates an entry and records its result. If the entry is accepted, also records its write and
   * returns true.
   */
  private boolean evaluate(CommitEntry entry, EntryPrecheck precheck, long basePosition) {
    Optional<CommittedOffset> stored = before.offset(precheck.partition());
    long storedOffset = stored.isPresent() ? stored.get().nextOffset() : -1;
    WhenceException rejection = CommitGuards.check(entry, precheck, stored);
    if (rejection != null) {
      results.add(new CommitResult(CommitOutcome.FAILED, storedOffset, storedOffset, rejection));
      return false;
    }
    long position = basePosition + writes.size();
    CommittedOffset after = offsetToStore(entry, precheck.id(), stored, position);
    // The change position is the log offset of the last record that changed the committed offset.
    // Only a renewal keeps the previous one.
    boolean renewal = after.changePosition() != position;
    writes.add(new Write(precheck.partition(), after, note(after, stored, renewal)));
    results.add(
        new CommitResult(
            renewal ? CommitOutcome.UNCHANGED : CommitOutcome.COMMITTED,
            storedOffset,
            entry.nextOffset(),
            null));
    return true;
  }

  private CommittedOffset offsetToStore(
      CommitEntry entry, @Nullable TopicId id, Optional<CommittedOffset> stored, long position) {
    boolean sameTopic = stored.isPresent() && !stored.get().isStaleFor(Optional.ofNullable(id));
    boolean renewal = sameTopic && matchesStored(entry, id, stored.get());
    return new CommittedOffset(
        entry.nextOffset(),
        entry.leaderEpoch(),
        entry.metadata(),
        nowMs,
        -1,
        id,
        Math.max(entry.writerEpoch(), sameTopic ? stored.get().highestWriterEpoch() : -1),
        renewal ? stored.get().changePosition() : position);
  }

  private static boolean matchesStored(
      CommitEntry entry, @Nullable TopicId id, CommittedOffset stored) {
    return entry.nextOffset() == stored.nextOffset()
        && Math.max(entry.leaderEpoch(), -1) == Math.max(stored.storedLeaderEpoch(), -1)
        && entry.metadata().equals(stored.metadata())
        && stored.topicId().equals(Optional.ofNullable(id))
        && stored.changePosition() >= 0;
  }

  private ChangeNote note(
      CommittedOffset after, Optional<CommittedOffset> stored, boolean renewal) {
    return new ChangeNote(
        request.cause(),
        renewal,
        stored.isPresent() ? stored.get().nextOffset() : -1,
        stored.isPresent() ? stored.get().changePosition() : -1,
        after.highestWriterEpoch(),
        request.writer(),
        request.requestId());
  }

  private void discardWrites() {
    writes.clear();
    results.replaceAll(
        result ->
            result.outcome() == CommitOutcome.FAILED
                ? result
                : new CommitResult(
                    CommitOutcome.NOT_APPLIED,
                    result.previousOffset(),
                    result.previousOffset(),
                    null));
  }
}
