package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Commits;
import io.whence.commit.CommittedOffset;
import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.model.UnreadRecords;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LagSumTest {
  private static final long NOW_MS = 1_000;

  private final LagSum sum = new LagSum();

  @Test
  void partitionsWithoutOffset_areExcludedFromTheSum() {
    sum.add(behind(LagStatus.BEHIND, 90, new LogBounds(0, 100), 900, 950));
    sum.add(PartitionLag.none(LagStatus.NO_OFFSET, Optional.empty()));
    sum.add(behind(LagStatus.BEHIND, 70, new LogBounds(0, 100), 400, 990));
    sum.add(PartitionLag.none(LagStatus.NO_OFFSET, Optional.empty()));

    assertThat(sum.partitionCount()).isEqualTo(4);
    assertThat(sum.offsetLag()).isEqualTo(40);
    assertThat(sum.recordLag()).isEqualTo(10);
    assertThat(sum.maxTimeLagMs()).hasValue(600);
    assertThat(sum.maxSpanMs()).hasValue(590);
    assertThat(sum.count(LagStatus.NO_OFFSET)).isEqualTo(2);
  }

  @Test
  void noPartitions_totalLagIsZeroAndTimeLagIsAbsent() {
    assertThat(sum.partitionCount()).isZero();
    assertThat(sum.offsetLag()).isZero();
    assertThat(sum.maxTimeLagMs()).isEmpty();
    assertThat(sum.maxSpanMs()).isEmpty();
  }

  @Test
  void partitionsWithDifferentStatuses_areCountedPerStatus() {
    Optional<CommittedOffset> committed = Optional.of(Commits.offset(3));
    sum.add(PartitionLag.none(LagStatus.STALE_TOPIC, committed));
    sum.add(PartitionLag.none(LagStatus.UNKNOWN_TOPIC, committed));
    sum.add(PartitionLag.none(LagStatus.UNKNOWN_PARTITION, committed));
    sum.add(PartitionLag.none(LagStatus.UNKNOWN_TOPIC, Optional.empty()));
    sum.add(PartitionLag.none(LagStatus.FAILED, committed));
    sum.add(behind(LagStatus.BELOW_START, 3, new LogBounds(5, 9), 10, 20));
    sum.add(caughtUp(LagStatus.AHEAD_OF_END, 12, new LogBounds(0, 9)));

    assertThat(sum.partitionCount()).isEqualTo(7);
    assertThat(sum.count(LagStatus.STALE_TOPIC)).isEqualTo(3);
    assertThat(sum.count(LagStatus.NO_OFFSET)).isEqualTo(1);
    assertThat(sum.count(LagStatus.FAILED)).isEqualTo(1);
    assertThat(sum.count(LagStatus.BELOW_START)).isEqualTo(1);
    assertThat(sum.count(LagStatus.AHEAD_OF_END)).isEqualTo(1);
    assertThat(sum.offsetLag()).isEqualTo(4);
  }

  @Test
  void overflowingSum_saturatesAtLongMax() {
    LogBounds huge = new LogBounds(0, Long.MAX_VALUE);
    sum.add(caughtUp(LagStatus.CAUGHT_UP, 1, huge));
    sum.add(caughtUp(LagStatus.CAUGHT_UP, 0, huge));
    sum.add(caughtUp(LagStatus.CAUGHT_UP, 0, huge));

    assertThat(sum.offsetLag()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void nextUnreadRecordWithoutTimestamp_maxTimeLagAndTimeSpanAreUnknown() {
    sum.add(caughtUp(LagStatus.CAUGHT_UP, 100, new LogBounds(0, 100)));
    sum.add(behind(LagStatus.BEHIND, 40, new LogBounds(0, 100), -1, 950));

    assertThat(sum.offsetLag()).isEqualTo(60);
    assertThat(sum.maxTimeLagMs()).isEmpty();
    assertThat(sum.maxSpanMs()).isEmpty();
  }

  @Test
  void assignedPartitionWithBacklogAndNoCommit_catchUpTimeIsUnknown() {
    OptionalLong ms = OptionalLong.of(51_000);
    LagForecast catchingUp =
        new LagForecast(LagTrend.CATCHING_UP, ms, ms, RetentionMargin.of(ms.getAsLong()));
    sum.add(behind(LagStatus.BEHIND, 90, new LogBounds(0, 100), 900, 950), catchingUp, true);
    sum.add(withoutCommit(0), LagForecast.UNKNOWN, true);
    sum.add(withoutCommit(7), LagForecast.UNKNOWN, false);
    assertThat(sum.forecast()).isEqualTo(catchingUp);

    sum.add(withoutCommit(2_220), LagForecast.UNKNOWN, true);

    assertThat(sum.forecast()).isEqualTo(LagForecast.UNKNOWN.withMargin(catchingUp.margin()));
  }

  private static PartitionLag withoutCommit(long backlog) {
    return new PartitionLag(
        LagStatus.NO_OFFSET, -1, new LogBounds(0, backlog), UnreadRecords.NONE, NOW_MS);
  }

  private static PartitionLag behind(
      LagStatus status, long committed, LogBounds bounds, long nextMs, long maxMs) {
    RecordStamp next = new RecordStamp(committed, nextMs, TimestampType.CREATE_TIME, -1);
    return new PartitionLag(status, committed, bounds, new UnreadRecords(5, next, maxMs), NOW_MS);
  }

  private static PartitionLag caughtUp(LagStatus status, long committed, LogBounds bounds) {
    return new PartitionLag(status, committed, bounds, UnreadRecords.NONE, NOW_MS);
  }
}
