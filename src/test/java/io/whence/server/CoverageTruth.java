package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetResolution;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.Resolution;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.UnreadRecords;
import io.whence.model.WindowResolution;
import io.whence.service.request.Protos;
import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import io.whence.v1.BoundedResult;
import io.whence.v1.LagStatus;
import io.whence.v1.OffsetAnswer;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionHistogram;
import io.whence.v1.PartitionLag;
import io.whence.v1.PlannedReset;
import io.whence.v1.RecordInfo;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WindowAnswer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Compares results with a brute-force scan.
 *
 * <p>While a partition is being compacted, its exact content is unknown: it has all of the {@code
 * certain} records and may have any of the {@code possible} ones. A result must then be correct for
 * the certain records plus the records that the result returns, and a count must be between the
 * counts for the two logs. If the logs are equal, every comparison is exact.
 */
public record CoverageTruth(BruteForce certain, BruteForce possible, IsolationLevel isolation) {
  public static CoverageTruth of(BruteForce log, IsolationLevel isolation) {
    return new CoverageTruth(log, log, isolation);
  }

  public boolean isExact() {
    return certain.visible(isolation).equals(possible.visible(isolation));
  }

  public void assertPosition(Position position, long targetMs, TimestampAnswer actual) {
    BruteForce log =
        withReturnedRecords(
            actual.hasRecord() ? actual.getRecord().getOffset() : -1,
            actual.hasBoundaryOffset() ? actual.getBoundaryOffset() - 1 : -1);
    long lastMs = position instanceof Position.AllAfter ? targetMs - 1 : targetMs;
    Resolution expected =
        assumedLog(log, actual.getBounded(), lastMs + 1).resolve(position, isolation);
    // The record at the offset of a bounded all_after result can be in the unsearched range, so
    // read it from the unmodified log.
    RecordStamp atOffset =
        expected.record() == null ? null : log.resolveOffset(expected.offset(), isolation).record();
    assertThat(
            List.<Object>of(
                comparable(actual.getOutcome()),
                actual.getOffset(),
                actual.getRecord(),
                actual.getBounds()))
        .as("%s %s: %s", position, isolation, actual)
        .containsExactly(
            comparable(Protos.outcome(expected.outcome())),
            expected.offset(),
            record(atOffset),
            Protos.bounds(expected.bounds()));
    if (position instanceof Position.AtOrAfter) {
      assertWarning(new TimeWindow(targetMs, Long.MAX_VALUE), actual.getStartCut());
    }
  }

  public void assertWindow(TimeWindow window, WindowAnswer actual) {
    BruteForce log =
        actual.hasRange()
            ? withReturnedRecords(
                actual.getFirstRecord().getOffset(), actual.getLastRecord().getOffset())
            : certain;
    WindowResolution expected =
        assumedLog(log, actual.getBounded(), window.toMs()).resolveWindow(window, isolation);
    assertThat(
            List.<Object>of(
                comparable(actual.getOutcome()), actual.getFirstRecord(), actual.getLastRecord()))
        .as("%s %s: %s", window, isolation, actual)
        .containsExactly(
            comparable(Protos.outcome(expected.outcome())),
            record(expected.firstRecord()),
            record(expected.lastRecord()));
    if (expected.range() != null) {
      assertThat(actual.getRange()).isEqualTo(Protos.range(expected.range()));
    }
    assertWarning(window, actual.getStartCut());
    long outside = actual.getOutsideCount();
    assertThat(actual.getRecordCount() - outside)
        .as("records in %s %s: %s", window, isolation, actual)
        .isBetween(count(certain, window, actual, true), count(possible, window, actual, true));
    assertThat(outside)
        .as("records outside %s %s: %s", window, isolation, actual)
        .isBetween(count(certain, window, actual, false), count(possible, window, actual, false));
  }

  private void assertWarning(TimeWindow window, boolean warns) {
    if (certain.hasDeletedRecordIn(window, 0)) {
      assertThat(warns).as("warns about the deleted records in %s", window).isTrue();
    }
  }

  private long count(BruteForce log, TimeWindow window, WindowAnswer result, boolean inside) {
    if (result.getBounded().getCountsUnknown()) {
      return 0;
    }
    return assumedLog(log, result.getBounded(), window.toMs()).visible(isolation).stream()
        .filter(record -> contains(result.getRange(), record.offset()))
        .filter(record -> (record.isTimed() && window.contains(record.timestampMs())) == inside)
        .count();
  }

  public void assertOffset(OffsetAnswer actual) {
    OffsetResolution expected =
        withReturnedRecords(actual.hasRecord() ? actual.getRecord().getOffset() : -1)
            .resolveOffset(actual.getOffset(), isolation);
    assertThat(
            List.<Object>of(comparable(actual.getOutcome()), actual.getExact(), actual.getRecord()))
        .as("%s: %s", isolation, actual)
        .containsExactly(
            comparable(Protos.outcome(expected.outcome())),
            expected.exact(),
            record(expected.record()));
  }

  public void assertHistogram(TimeBuckets buckets, PartitionHistogram actual) {
    long[] lowerBound = certain.histogram(buckets, 0, isolation);
    long[] upperBound = possible.histogram(buckets, 0, isolation);
    assertThat(actual.getCountsList()).hasSize(upperBound.length);
    assertWarning(new TimeWindow(buckets.fromMs(), buckets.toMs()), actual.getStartCut());
    for (int i = 0; i < upperBound.length; i++) {
      assertThat(actual.getCounts(i))
          .as("bucket %d of %s %s", i, buckets, isolation)
          .isBetween(i < actual.getUnindexedBuckets() ? 0 : lowerBound[i], upperBound[i]);
    }
  }

  /** Checks the lag of a partition that has a committed offset. */
  public void assertLag(PartitionLag actual) {
    LogBounds bounds = possible.bounds(isolation);
    long committed = actual.getCommittedOffset();
    long from = Math.max(committed, bounds.logStartOffset());
    UnreadRecords expected =
        withReturnedRecords(actual.hasNextUnread() ? actual.getNextUnread().getOffset() : -1)
            .unread(from, isolation);
    UnreadRecords lowerBound = certain.unread(from, isolation);
    UnreadRecords upperBound = possible.unread(from, isolation);
    LagStatus status =
        expected.first() == null ? LagStatus.LAG_STATUS_CAUGHT_UP : LagStatus.LAG_STATUS_BEHIND;
    if (committed < bounds.logStartOffset()) {
      status = LagStatus.LAG_STATUS_BELOW_START;
    } else if (committed > bounds.endOffset()) {
      status = LagStatus.LAG_STATUS_AHEAD_OF_END;
    }
    assertThat(List.<Object>of(actual.getStatus(), actual.getNextUnread(), actual.getOffsetLag()))
        .as("%s", isolation)
        .containsExactly(status, record(expected.first()), Math.max(0, bounds.endOffset() - from));
    if (actual.hasRecordLag()) {
      assertThat(actual.getRecordLag())
          .isBetween(lowerBound.recordCount(), upperBound.recordCount());
    }
    if (actual.hasSpanMs() && actual.hasNextUnread()) {
      assertThat(actual.getNextUnread().getTimestampMs() + actual.getSpanMs())
          .as("the largest unread timestamp")
          .isBetween(lowerBound.maxTimestampMs(), upperBound.maxTimestampMs());
    }
  }

  /**
   * Checks one partition of a reset plan. If no record matches the target, the planned offset must
   * be the log end.
   */
  public void assertPlanned(Position target, PlannedReset actual) {
    BruteForce log =
        withReturnedRecords(
            actual.getPlannedOffset(), actual.hasRecord() ? actual.getRecord().getOffset() : -1);
    Resolution expected = log.resolve(target, isolation);
    assertThat(actual.hasPlannedOffset()).as("has a planned offset").isTrue();
    assertThat(actual.getPlannedOffset())
        .as("%s %s", target, isolation)
        .isEqualTo(
            expected.outcome() == io.whence.model.Outcome.FOUND
                ? expected.offset()
                : expected.bounds().endOffset());
    if (target instanceof Position.AtOrAfter time) {
      assertWarning(
          new TimeWindow(time.targetTimestampMs(), Long.MAX_VALUE),
          actual.getWarningsList().toString().contains("older records were deleted"));
    }
    if (actual.hasRecordsSkipped()) {
      long from = Math.min(actual.getOffsetBefore(), actual.getPlannedOffset());
      long to = Math.max(actual.getOffsetBefore(), actual.getPlannedOffset());
      LongPredicate moved = offset -> from <= offset && offset < to;
      assertThat(actual.getRecordsSkipped() + actual.getRecordsReplayed())
          .as("skipped and replayed records")
          .isBetween(countOffsets(certain, moved), countOffsets(possible, moved));
    }
  }

  private long countOffsets(BruteForce log, LongPredicate selected) {
    return log.visible(isolation).stream().mapToLong(OracleRecord::offset).filter(selected).count();
  }

  /**
   * Checks the records that were exported for a window, over the whole offset range of the logs.
   */
  public void assertExported(TimeWindow window, List<RecordInfo> actual) {
    assertThat(exported(possible, window)).as("%s %s", window, isolation).containsAll(actual);
    Set<RecordInfo> missing = new HashSet<>(exported(certain, window));
    actual.forEach(missing::remove);
    assertThat(missing).as("records missing from %s %s", window, isolation).isEmpty();
    assertThat(actual.stream().map(RecordInfo::getOffset).toList())
        .isSorted()
        .doesNotHaveDuplicates();
  }

  private Set<RecordInfo> exported(BruteForce log, TimeWindow window) {
    return log.visible(isolation).stream()
        .filter(record -> window.contains(record.timestampMs()))
        .map(record -> record(record.stamp()))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the outcome to compare. During compaction, all outcomes other than FOUND are treated as
   * equal, because they depend on records that may have been removed.
   */
  private Outcome comparable(Outcome outcome) {
    return outcome == Outcome.OUTCOME_FOUND || isExact() ? outcome : Outcome.OUTCOME_UNSPECIFIED;
  }

  /** Returns a log with the certain records, plus the possible records at the given offsets. */
  private BruteForce withReturnedRecords(long... offsets) {
    if (isExact()) {
      return certain;
    }
    Set<Long> kept = new HashSet<>(Arrays.stream(offsets).boxed().toList());
    certain.visible(isolation).forEach(record -> kept.add(record.offset()));
    return with(possible.records().stream().filter(r -> kept.contains(r.offset())).toList());
  }

  /**
   * Returns the log that a bounded result assumes, in which every record in the unsearched range
   * has a timestamp of at least {@code minTimestampMs}.
   */
  private BruteForce assumedLog(BruteForce log, BoundedResult bounded, long minTimestampMs) {
    if (!bounded.hasUnsearched()) {
      return log;
    }
    return with(
        log.records().stream()
            .map(
                r ->
                    contains(bounded.getUnsearched(), r.offset())
                        ? new OracleRecord(
                            r.offset(),
                            Math.max(r.timestampMs(), minTimestampMs),
                            r.leaderEpoch(),
                            r.kind())
                        : r)
            .toList());
  }

  private BruteForce with(List<OracleRecord> records) {
    LogBounds bounds = possible.bounds(isolation);
    return new BruteForce(records, bounds.logStartOffset(), bounds.endOffset(), bounds.endOffset());
  }

  private static boolean contains(io.whence.v1.OffsetRange range, long offset) {
    return range.getStartOffset() <= offset && offset < range.getEndOffset();
  }

  private static RecordInfo record(RecordStamp stamp) {
    return stamp == null ? RecordInfo.getDefaultInstance() : Protos.record(stamp);
  }
}
