package io.whence.resolve;

import io.whence.model.OffsetResolution;
import io.whence.model.Outcome;
import io.whence.model.RecordStamp;
import java.util.Optional;

/** Resolves an offset to its record. An instance serves one lookup. */
final class OffsetResolver {
  private final RangeSearch search;

  OffsetResolver(RangeSearch search) {
    this.search = search;
  }

  OffsetResolution resolve(long offset) {
    boolean offsetWasDeleted = offset < search.bounds().logStartOffset();
    Optional<RecordStamp> hit = search.firstFrom(offset);
    search.requireReadable(
        offset, hit.map(RecordStamp::offset).orElse(search.bounds().endOffset()));
    if (hit.isEmpty()) {
      boolean hasRecords = search.hasRecords(false);
      if (!hasRecords) {
        search.requireAllReadable();
      }
      Outcome outcome = hasRecords ? Outcome.AFTER_END : Outcome.EMPTY;
      return new OffsetResolution(
          outcome, false, null, search.bounds(), offsetWasDeleted, search.origin());
    }
    RecordStamp record = hit.get();
    return new OffsetResolution(
        record.hasTimestamp() ? Outcome.FOUND : Outcome.NO_TIMESTAMP,
        record.offset() == offset,
        record,
        search.bounds(),
        offsetWasDeleted,
        search.origin());
  }
}
