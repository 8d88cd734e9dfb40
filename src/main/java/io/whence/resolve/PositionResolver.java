package io.whence.resolve;

import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.Resolution;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a {@link Position} to an offset with a {@link RecordSearch}. Each instance serves one
 * lookup. A result is flagged as <i>affected by deletion</i> if records that were deleted from the
 * start of the log could have changed it.
 */
final class PositionResolver {
  private final RecordSearch search;
  private final long logStartOffset;
  private final long endOffset;

  PositionResolver(RecordSearch search) {
    this.search = search;
    this.logStartOffset = search.bounds().logStartOffset();
    this.endOffset = search.bounds().endOffset();
  }

  Resolution resolve(Position position) {
    if (position instanceof Position.AtOrAfter p) {
      return atOrAfter(p.targetTimestampMs());
    } else if (position instanceof Position.AtOrBefore p) {
      return atOrBefore(p.targetTimestampMs());
    } else if (position instanceof Position.AllAfter p) {
      return allAfter(p.targetTimestampMs());
    } else if (position instanceof Position.Earliest) {
      return earliest();
    } else if (position instanceof Position.Latest) {
      return foundResolution(endOffset, null, 0, false);
    }
    return maxTimestamp();
  }

  private Resolution atOrAfter(long targetMs) {
    Optional<RecordStamp> hit = search.firstAtOrAfter(logStartOffset, Math.max(targetMs, 0));
    long end = hit.map(RecordStamp::offset).orElse(endOffset);
    search.requireReadable(logStartOffset, end, Math.max(targetMs, 0));
    if (hit.isEmpty()) {
      if (!search.hasRecords(/* timestampedOnly= */ true)) {
        search.requireAllReadable();
      }
      return noMatchResolution(Outcome.AFTER_END, search.mayHaveDeletedAtOrAfter(targetMs));
    }
    RecordStamp record = hit.get();
    return foundResolution(record.offset(), record, 0, search.mayHaveDeletedAtOrAfter(targetMs));
  }

  private Resolution atOrBefore(long targetMs) {
    Optional<RecordStamp> hit = search.lastAtOrBefore(targetMs);
    search.requireReadable(
        hit.map(record -> record.offset() + 1).orElse(logStartOffset), endOffset);
    return hit.map(record -> foundResolution(record.offset(), record, 0, false))
        .orElseGet(() -> noMatchResolution(Outcome.BEFORE_START, hasDeletedRecords()));
  }

  /**
   * Finds the <i>boundary</i>: the lowest offset such that no record at or after it has a timestamp
   * before the target.
   */
  private Resolution allAfter(long targetMs) {
    // No timestamp is below Long.MIN_VALUE, and subtracting one would overflow.
    Optional<RecordStamp> lastBefore =
        targetMs == Long.MIN_VALUE ? Optional.empty() : search.lastAtOrBefore(targetMs - 1);
    long boundary = lastBefore.map(record -> record.offset() + 1).orElse(logStartOffset);
    search.requireReadable(boundary, endOffset);
    boolean affectedByDeletion = hasDeletedRecords() && boundary == logStartOffset;
    if (search.firstAtOrAfter(boundary, 0).isPresent()) {
      RecordStamp record = search.firstFrom(boundary).orElse(null);
      return foundResolution(boundary, record, boundary, affectedByDeletion);
    }
    Outcome outcome =
        lastBefore.isPresent() ? Outcome.AFTER_END : outcomeUnlessLogIsEmpty(Outcome.NO_TIMESTAMP);
    return new Resolution(
        outcome, 0, null, boundary, search.bounds(), affectedByDeletion, search.origin());
  }

  private Resolution earliest() {
    // The log start offset is always known. Return the first record only if no corrupt or unindexed
    // range precedes it.
    Optional<RecordStamp> first =
        search
            .firstFrom(logStartOffset)
            .filter(record -> search.isReadable(logStartOffset, record.offset()));
    return foundResolution(logStartOffset, first.orElse(null), 0, false);
  }

  private Resolution maxTimestamp() {
    Optional<RecordStamp> hit = search.firstWithMaxTimestamp();
    search.requireReadable(
        logStartOffset, endOffset, hit.map(RecordStamp::timestampMs).orElse(Long.MIN_VALUE));
    boolean affectedByDeletion =
        search.mayHaveDeletedAtOrAfter(
            hit.map(record -> Math.min(record.timestampMs(), Long.MAX_VALUE - 1) + 1).orElse(0L));
    return hit.map(record -> foundResolution(record.offset(), record, 0, affectedByDeletion))
        .orElseGet(() -> noMatchResolution(Outcome.NO_TIMESTAMP, affectedByDeletion));
  }

  private Resolution foundResolution(
      long offset, @Nullable RecordStamp record, long boundaryOffset, boolean affectedByDeletion) {
    return new Resolution(
        Outcome.FOUND,
        offset,
        record,
        boundaryOffset,
        search.bounds(),
        affectedByDeletion,
        search.origin());
  }

  private Resolution noMatchResolution(Outcome outcomeIfTimestamped, boolean affectedByDeletion) {
    boolean hasTimestamps = search.hasRecords(/* timestampedOnly= */ true);
    Outcome outcome =
        hasTimestamps ? outcomeIfTimestamped : outcomeUnlessLogIsEmpty(Outcome.NO_TIMESTAMP);

    return new Resolution(
        outcome, 0, null, 0, search.bounds(), affectedByDeletion, search.origin());
  }

  private Outcome outcomeUnlessLogIsEmpty(Outcome outcomeIfNotEmpty) {
    return search.hasRecords(/* timestampedOnly= */ false) ? outcomeIfNotEmpty : Outcome.EMPTY;
  }

  private boolean hasDeletedRecords() {
    return logStartOffset > 0;
  }
}
