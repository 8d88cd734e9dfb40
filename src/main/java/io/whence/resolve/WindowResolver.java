package io.whence.resolve;

import io.whence.model.OffsetRange;
import io.whence.model.Outcome;
import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;
import java.util.Optional;

/**
 * Resolves a time window to an offset range. Each instance serves one lookup. A result is flagged
 * as <i>affected by deletion</i> if records that were deleted from the start of the log could have
 * changed it.
 */
final class WindowResolver {
  private final RangeSearch search;
  private final TimeWindow window;
  private final long logStartOffset;

  WindowResolver(RangeSearch search, TimeWindow window) {
    this.search = search;
    // Clamp to 0: a negative value marks a record without a timestamp, and such a record must not
    // match any window.
    this.window = new TimeWindow(Math.max(window.fromMs(), 0), Math.max(window.toMs(), 0));
    this.logStartOffset = search.bounds().logStartOffset();
  }

  WindowResolution resolve() {
    // Timestamps can be out of order, so a corrupt or unindexed range anywhere in the log could
    // contain a matching record.
    search.requireReadable(logStartOffset, search.bounds().endOffset(), window.fromMs());
    Optional<RecordStamp> first = search.firstIn(window);
    if (first.isEmpty()) {
      return noMatch();
    }
    RecordStamp last = search.lastIn(window).orElseThrow();
    OffsetRange range = new OffsetRange(first.get().offset(), last.offset() + 1);
    WindowCounter counts = search.count(range, window);

    return new WindowResolution(
        Outcome.FOUND,
        range,
        counts.recordCount(),
        counts.outsideCount(),
        first.get(),
        last,
        search.bounds(),
        isAffectedByDeletion(),
        search.origin());
  }

  private WindowResolution noMatch() {
    Outcome outcome = noMatchOutcome();
    return new WindowResolution(
        outcome, null, 0, 0, null, null, search.bounds(), isAffectedByDeletion(), search.origin());
  }

  private boolean isAffectedByDeletion() {
    return window.fromMs() < window.toMs() && search.mayHaveDeletedAtOrAfter(window.fromMs());
  }

  private Outcome noMatchOutcome() {
    if (!search.hasRecords(/* timestampedOnly= */ true)) {
      search.requireAllReadable();
      return search.hasRecords(/* timestampedOnly= */ false) ? Outcome.NO_TIMESTAMP : Outcome.EMPTY;
    }
    if (!search.hasRecordAtOrAfter(window.fromMs())) {
      return Outcome.AFTER_END;
    }
    boolean noRecordBeforeWindow = !search.hasRecordBefore(window);
    if (noRecordBeforeWindow) {
      search.requireAllReadable();
    }
    return noRecordBeforeWindow ? Outcome.BEFORE_START : Outcome.NONE_IN_WINDOW;
  }
}
