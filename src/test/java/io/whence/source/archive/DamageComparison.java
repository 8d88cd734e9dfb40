package io.whence.source.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whence.log.LogSnapshot;
import io.whence.log.file.Damage;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetRange;
import io.whence.model.OffsetResolution;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Position.AllAfter;
import io.whence.model.Position.AtOrAfter;
import io.whence.model.Position.AtOrBefore;
import io.whence.model.Position.Earliest;
import io.whence.model.Position.Latest;
import io.whence.model.Position.MaxTimestamp;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.WhenceException;
import io.whence.resolve.Batches;
import io.whence.resolve.LogResolver;
import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import java.util.List;
import java.util.function.Supplier;

/**
 * Runs lookups on a corrupt log. Expects the result from the surviving records where no lost record
 * could change it, and {@code DAMAGED_LOG} otherwise:
 *
 * <pre>
 * lookup          result                    fails if a record is lost in
 * at_or_after     offset h; no match        [log start, h); [log start, end)
 * at_or_before    offset h; no match        (h, end); [log start, end)
 * all_after       boundary b                [b, end)
 * max_timestamp   any                       [log start, end)
 * window          any                       [log start, end)
 * offset o        offset h; no match        [o, h); [o, end)
 * earliest        log start                 never; a loss before h only omits the record
 * latest          end                       never
 * </pre>
 */
final class DamageComparison {
  private static final LogResolver RESOLVER = new LogResolver();
  private static final IsolationLevel ISOLATION = IsolationLevel.READ_UNCOMMITTED;

  private final LogSnapshot log;
  private final BruteForce oracle;
  private final List<OffsetRange> lost;
  private final long start;
  private final long end;
  private int succeeded;
  private int failed;

  DamageComparison(LogSnapshot log, List<OracleRecord> surviving, List<OffsetRange> lost) {
    this.log = log;
    this.lost = lost;
    this.start = log.logStartOffset();
    this.end = log.highWatermark();
    this.oracle = new BruteForce(surviving, start, end, end);
  }

  int succeeded() {
    return succeeded;
  }

  int failed() {
    return failed;
  }

  void compareAll(List<Long> targets) {
    assertThat(
            log.damages().stream().map(Damage::range).filter(DamageComparison::isNonEmpty).toList())
        .isEqualTo(lost);
    compareNamedPositions();
    for (long target : targets) {
      comparePosition(new AtOrAfter(target));
      comparePosition(new AtOrBefore(target));
      comparePosition(new AllAfter(target));
      TimeWindow window = new TimeWindow(target, Math.max(target, target + 5_000));
      expect(
          "" + window,
          isLost(start, end),
          () ->
              assertThat(
                      BruteForce.comparable(
                          RESOLVER.resolveWindow(log, window, ISOLATION, Cancellation.NONE)))
                  .isEqualTo(oracle.resolveWindow(window, ISOLATION)));
    }
    for (long offset = start; offset <= end; offset++) {
      offset(offset);
    }
  }

  private void compareNamedPositions() {
    comparePosition(new MaxTimestamp());
    Resolution earliest = RESOLVER.resolve(log, new Earliest(), ISOLATION, Cancellation.NONE);
    Resolution expected = oracle.resolve(new Earliest(), ISOLATION);
    assertThat(earliest.offset()).isEqualTo(start);
    if (expected.record() == null || isLost(start, expected.record().offset())) {
      assertThat(earliest.record()).isNull();
    } else {
      assertThat(earliest.record()).isEqualTo(expected.record());
    }
    assertThat(RESOLVER.resolve(log, new Latest(), ISOLATION, Cancellation.NONE).offset())
        .isEqualTo(end);
  }

  private void comparePosition(Position position) {
    Batches.requireConsistent(log, position, ISOLATION);
    Resolution expected = oracle.resolve(position, ISOLATION);
    boolean found = expected.outcome() == Outcome.FOUND;
    long from = start;
    long to = end;
    if (position instanceof AtOrAfter && found) {
      to = expected.offset();
    } else if (position instanceof AtOrBefore && found) {
      from = expected.offset() + 1;
    } else if (position instanceof AllAfter) {
      from = expected.boundaryOffset();
    }
    expect(
        "" + position,
        isLost(from, to),
        () ->
            assertThat(
                    BruteForce.comparable(
                        RESOLVER.resolve(log, position, ISOLATION, Cancellation.NONE)))
                .isEqualTo(expected));
  }

  private void offset(long offset) {
    OffsetResolution expected = oracle.resolveOffset(offset, ISOLATION);
    long to = expected.record() == null ? end : expected.record().offset();
    expect(
        "offset " + offset,
        // Only a fully readable log can be proven empty.
        isLost(expected.outcome() == Outcome.EMPTY ? start : offset, to),
        () ->
            assertThat(
                    BruteForce.comparable(
                        RESOLVER.resolveOffset(log, offset, ISOLATION, Cancellation.NONE)))
                .isEqualTo(expected));
  }

  /** A truncation point is reported as an empty range. */
  private static boolean isNonEmpty(OffsetRange range) {
    return range.startOffset() < range.endOffset();
  }

  private boolean isLost(long from, long to) {
    return lost.stream()
        .anyMatch(range -> Math.max(range.startOffset(), from) < Math.min(range.endOffset(), to));
  }

  private void expect(String lookup, boolean fails, Supplier<?> assertion) {
    if (!fails) {
      Object unused = assertion.get();
      succeeded++;
      return;
    }
    Throwable thrown = catchThrowable(assertion::get);
    assertThat(thrown).as(lookup).isInstanceOf(WhenceException.class);
    WhenceException failure = (WhenceException) thrown;
    assertThat(failure.reason()).as(lookup).isEqualTo(ErrorReason.DAMAGED_LOG);
    assertThat(failure.metadata()).containsKeys("path", "position", "expected", "found");
    assertThat(failure.metadata().get("path")).endsWith(".log");
    failed++;
  }
}
