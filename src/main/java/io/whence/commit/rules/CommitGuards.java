package io.whence.commit.rules;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Expected;
import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.WhenceException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks the preconditions of an offset commit, in order, and reports the first one that fails.
 * Stateless.
 */
final class CommitGuards {
  private CommitGuards() {}

  /**
   * Returns the error for the first precondition that the entry violates, or null if the entry may
   * be committed.
   */
  static @Nullable WhenceException check(
      CommitEntry entry, EntryPrecheck precheck, Optional<CommittedOffset> stored) {
    WhenceException precheckError = precheck.rejection();
    if (precheckError != null) {
      return precheckError;
    }
    boolean stale =
        stored.isPresent() && stored.get().isStaleFor(Optional.ofNullable(precheck.id()));
    if (stale && entry.topicId() == null) {
      return EntryChecks.staleTopicError(
          entry.partition(),
          precheck.id(),
          "has a different topic ID than the one stored with the committed offset");
    }
    // An offset of a deleted topic does not constrain commits to the recreated one.
    Optional<CommittedOffset> current = stale ? Optional.empty() : stored;
    WhenceException rejection = checkWriterEpoch(entry, current);
    if (rejection == null) {
      rejection = conflict(entry, current);
    }
    if (rejection == null) {
      rejection = checkOffsetRange(entry, precheck.bounds());
    }
    return rejection == null ? checkRewind(entry, current) : rejection;
  }

  /**
   * Fences outdated clients. A client may supply a writer epoch with its commit, after which
   * commits with a lower epoch, or with none, are rejected.
   */
  private static @Nullable WhenceException checkWriterEpoch(
      CommitEntry entry, Optional<CommittedOffset> current) {
    if (current.isEmpty() || current.get().writerEpoch().isEmpty() || isReset(entry)) {
      return null;
    }
    long highestEpoch = current.get().highestWriterEpoch();
    if (entry.writerEpoch() >= highestEpoch) {
      return null;
    }
    String requestEpoch = entry.writerEpoch() < 0 ? "not set" : Long.toString(entry.writerEpoch());
    return WhenceException.of(
        ErrorReason.FENCED,
        "writer_epoch: "
            + requestEpoch
            + ", but a writer with epoch "
            + highestEpoch
            + " has committed; commits require that epoch or a higher one",
        "topic",
        entry.partition().topic(),
        "partition",
        entry.partition().partition(),
        "writer_epoch",
        highestEpoch);
  }

  /**
   * Returns whether the entry belongs to an offset reset. A reset is exempt from the writer epoch
   * check, because it identifies the exact commit that it replaces and therefore cannot overwrite a
   * newer commit.
   */
  private static boolean isReset(CommitEntry entry) {
    return entry.expected() instanceof Expected.UnchangedSince;
  }

  private static @Nullable WhenceException conflict(
      CommitEntry entry, Optional<CommittedOffset> current) {
    Expected expected = entry.expected();
    if (expected instanceof Expected.Anything) {
      return null;
    }
    if (expected instanceof Expected.Nothing) {
      return current.isEmpty() ? null : conflict(entry, "nothing", current);
    }
    if (expected instanceof Expected.Offset offset) {
      boolean matches = current.isPresent() && current.get().nextOffset() == offset.offset();
      return matches ? null : conflict(entry, Long.toString(offset.offset()), current);
    }
    CommittedOffset expectedCommit = ((Expected.UnchangedSince) expected).committed();
    boolean matches = current.isPresent() && current.get().isSameChange(expectedCommit);
    return matches
        ? null
        : conflict(entry, "offset " + expectedCommit.nextOffset() + " to be unchanged", current);
  }

  private static WhenceException conflict(
      CommitEntry entry, String expected, Optional<CommittedOffset> current) {
    String message =
        "expected_offset: expected "
            + expected
            + ", but "
            + current.map(c -> c.nextOffset() + " is committed").orElse("nothing is committed");
    String topic = entry.partition().topic();
    int partition = entry.partition().partition();
    return current.isPresent()
        ? WhenceException.of(
            ErrorReason.CONFLICT,
            message,
            "topic",
            topic,
            "partition",
            partition,
            "committed_offset",
            current.get().nextOffset())
        : WhenceException.of(ErrorReason.CONFLICT, message, "topic", topic, "partition", partition);
  }

  private static @Nullable WhenceException checkOffsetRange(CommitEntry entry, LogBounds bounds) {
    long offset = entry.nextOffset();
    boolean inRange = bounds.logStartOffset() <= offset && offset <= bounds.endOffset();
    if (inRange || entry.allowOutOfRange()) {
      return null;
    }
    return WhenceException.of(
        ErrorReason.OFFSET_OUT_OF_RANGE,
        "next_offset: "
            + offset
            + (offset < bounds.logStartOffset()
                ? " is below the log start " + bounds.logStartOffset()
                : " is above the log end " + bounds.endOffset())
            + "; set allow_out_of_range to commit it anyway",
        "offset",
        offset,
        "log_start_offset",
        bounds.logStartOffset(),
        "end_offset",
        bounds.endOffset());
  }

  private static @Nullable WhenceException checkRewind(
      CommitEntry entry, Optional<CommittedOffset> current) {
    if (entry.allowRewind()
        || current.isEmpty()
        || entry.nextOffset() >= current.get().nextOffset()) {
      return null;
    }
    return WhenceException.of(
        ErrorReason.REGRESSION,
        "next_offset: "
            + entry.nextOffset()
            + " is lower than the committed offset "
            + current.get().nextOffset()
            + "; set allow_rewind to rewind",
        "topic",
        entry.partition().topic(),
        "partition",
        entry.partition().partition(),
        "offset",
        entry.nextOffset(),
        "committed_offset",
        current.get().nextOffset());
  }
}
