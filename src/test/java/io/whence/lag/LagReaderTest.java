package io.whence.lag;

import static io.whence.model.IsolationLevel.READ_COMMITTED;
import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Commits;
import io.whence.commit.CommittedOffset;
import io.whence.log.TestLogs;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.RecordStamp;
import io.whence.model.TopicId;
import io.whence.resolve.CombinedView;
import io.whence.resolve.WrittenLog;
import io.whence.testkit.BatchBuilder;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lag edge cases, most of which users have reported against other lag monitors. */
class LagReaderTest {
  private static final long DAY_MS = 86_400_000;
  private static final long NOW_MS = 100 * DAY_MS;
  private static final TopicId OLD = new TopicId(new UUID(0, 1));
  private static final TopicId NEW = new TopicId(new UUID(0, 2));

  @TempDir Path directory;
  private TestLogs.Loaded log;

  @AfterEach
  void closeFiles() {
    if (log != null) {
      log.close();
    }
  }

  @Test
  void noRecordAtCommittedOffset_timeLagUsesTimestampOfNextRecord() {
    load(written().write("0:10 1:20 | 7:50 8:90"));

    PartitionLag lag = lag(5, 1_000);

    assertThat(lag.status()).isEqualTo(LagStatus.BEHIND);
    assertThat(lag.nextUnread()).map(RecordStamp::offset).hasValue(7L);
    assertThat(lag.timeLagMs()).hasValue(950);
    assertThat(lag.spanMs()).hasValue(40);
    assertThat(lag.offsetLag()).hasValue(4);
    assertThat(lag.recordLag()).hasValue(2);
  }

  @Test
  void committedOffsetBeyondLogEnd_reportsZeroLagAndHowFarAheadItIs() {
    load(written().write(""));

    PartitionLag lag = lag(100, NOW_MS);

    assertThat(lag.status()).isEqualTo(LagStatus.AHEAD_OF_END);
    assertThat(lag.offsetLag()).hasValue(0);
    assertThat(lag.recordLag()).hasValue(0);
    assertThat(lag.timeLagMs()).hasValue(0);
    assertThat(lag.aheadBy()).hasValue(100);
  }

  @ParameterizedTest
  @CsvSource({"1000, 5", "5, 10", "0, 10"})
  void recreatedTopic_lagIsUnknown(long committed, int records) {
    load(written().segment(0, batch(0, records, i -> i)));

    PartitionLag lag = lag(Commits.offset(committed, OLD), Optional.of(NEW), READ_UNCOMMITTED);

    assertThat(lag.status()).isEqualTo(LagStatus.STALE_TOPIC);
    assertThat(lag.committedOffset()).hasValue(committed);
    assertThat(lag.offsetLag()).isEmpty();
    assertThat(lag.recordLag()).isEmpty();
    assertThat(lag.timeLagMs()).isEmpty();
    assertThat(lag.nextUnread()).isEmpty();
  }

  @Test
  void topicIdMissingFromCommitOrLog_lagIsStillComputed() {
    load(written().segment(0, batch(0, 10, i -> i)));

    assertThat(lag(Commits.offset(4, OLD), Optional.empty(), READ_UNCOMMITTED).recordLag())
        .hasValue(6);
    assertThat(lag(Commits.offset(4), Optional.of(NEW), READ_UNCOMMITTED).recordLag()).hasValue(6);
  }

  @Test
  void steadyTraffic_timeLagIsTheAgeOfTheFirstUnreadRecord() {
    load(written().segment(0, batch(0, 100, i -> 10 * i)));

    assertThat(lag(75, 1_000).timeLagMs()).hasValue(250);
  }

  @Test
  void burstyTraffic_timeLagIsTheAgeOfTheUnreadBurst() {
    load(written().segment(0, batch(0, 100, i -> 0), batch(100, 100, i -> DAY_MS)));

    PartitionLag lag = lag(50, DAY_MS);

    assertThat(lag.timeLagMs()).hasValue(DAY_MS);
    assertThat(lag.spanMs()).hasValue(DAY_MS);
    assertThat(lag.recordLag()).hasValue(150);
  }

  @Test
  void nextRecordHasFutureTimestamp_reportsZeroTimeLagAndSetsFutureTimestampFlag() {
    long future = NOW_MS + 600_000;
    load(written().write("0:10 1:" + future + " 2:20"));

    PartitionLag lag = lag(1, NOW_MS);

    assertThat(lag.timeLagMs()).hasValue(0);
    assertThat(lag.isFutureTimestamp()).isTrue();
    assertThat(lag.spanMs()).hasValue(0);
    assertThat(lag(0, NOW_MS).isFutureTimestamp()).isFalse();
    assertThat(lag(0, NOW_MS).spanMs()).hasValue(future - 10);
  }

  @Test
  void stoppedConsumer_lagGrowsAsTimePassesAndRecordsAreAppended() {
    load(written().segment(0, batch(0, 10, i -> 100 * i)));
    PartitionLag before = lag(2, 1_000);
    log.close();
    load(written().segment(0, batch(0, 20, i -> 100 * i)));
    PartitionLag after = lag(2, 2_000);

    assertThat(before.recordLag()).hasValue(8);
    assertThat(after.recordLag()).hasValue(18);
    assertThat(before.timeLagMs()).hasValue(800);
    assertThat(after.timeLagMs()).hasValue(1_800);
  }

  @ParameterizedTest
  @CsvSource({"READ_COMMITTED", "READ_UNCOMMITTED"})
  void onlyTransactionMarkerRemainsUnread_groupIsCaughtUp(IsolationLevel isolation) {
    byte[] data = transactional(0, 10, 7);
    load(written().segment(0, data, BatchBuilder.commit(10, 7, 0, 10)));

    PartitionLag lag = lag(Commits.offset(10), Optional.empty(), isolation);

    assertThat(lag.status()).isEqualTo(LagStatus.CAUGHT_UP);
    assertThat(lag.offsetLag()).hasValue(1);
    assertThat(lag.recordLag()).hasValue(0);
    assertThat(lag.timeLagMs()).hasValue(0);
    assertThat(lag.spanMs()).hasValue(0);
  }

  @Test
  void openTransaction_readCommittedLagEndsAtLastStableOffset() {
    load(written().segment(0, batch(0, 200, i -> i), transactional(200, 1_463, 7)));

    PartitionLag committed = lag(Commits.offset(200), Optional.empty(), READ_COMMITTED);
    PartitionLag uncommitted = lag(Commits.offset(200), Optional.empty(), READ_UNCOMMITTED);

    assertThat(committed.status()).isEqualTo(LagStatus.CAUGHT_UP);
    assertThat(committed.offsetLag()).hasValue(0);
    assertThat(committed.recordLag()).hasValue(0);
    assertThat(committed.timeLagMs()).hasValue(0);
    assertThat(uncommitted.recordLag()).hasValue(1_463);
  }

  @Test
  void twoGroupsOnOneTopic_haveIndependentLags() {
    load(written().segment(0, batch(0, 100, i -> i)));

    assertThat(lag(10, NOW_MS).recordLag()).hasValue(90);
    assertThat(lag(70, NOW_MS).recordLag()).hasValue(30);
  }

  @Test
  void offsetBelowLogStart_lagCountsFromLogStart() {
    load(written().write("0:10 1:20 2:30 3:40 4:50").startingAt(3));

    PartitionLag lag = lag(1, 100);

    assertThat(lag.status()).isEqualTo(LagStatus.BELOW_START);
    assertThat(lag.lostOffsets()).hasValue(2);
    assertThat(lag.offsetLag()).hasValue(2);
    assertThat(lag.recordLag()).hasValue(2);
    assertThat(lag.timeLagMs()).hasValue(60);
  }

  @Test
  void nextRecordWithoutTimestamp_timeLagIsUnknown() {
    load(written().write("0:10 1:-1 2:30"));

    PartitionLag lag = lag(1, 100);

    assertThat(lag.status()).isEqualTo(LagStatus.BEHIND);
    assertThat(lag.recordLag()).hasValue(2);
    assertThat(lag.timeLagMs()).isEmpty();
    assertThat(lag.spanMs()).isEmpty();
    assertThat(lag.isFutureTimestamp()).isFalse();
  }

  @Test
  void noCommittedOffset_lagIsUnknown() {
    load(written().write("0:10"));

    PartitionLag lag =
        LagReader.lag(
            Optional.empty(),
            Optional.of(NEW),
            new CombinedView(log.log(), null, READ_UNCOMMITTED, Cancellation.NONE),
            NOW_MS,
            null);

    assertThat(lag.status()).isEqualTo(LagStatus.NO_OFFSET);
    assertThat(lag.committedOffset()).isEmpty();
    assertThat(lag.offsetLag()).isEmpty();
    assertThat(lag.timeLagMs()).isEmpty();
    assertThat(lag.bounds()).hasValue(log.log().bounds(READ_UNCOMMITTED));
  }

  private WrittenLog written() {
    return new WrittenLog(directory);
  }

  private void load(WrittenLog written) {
    log = written.load();
  }

  private PartitionLag lag(long committed, long nowMs) {
    return LagReader.lag(
        Optional.of(Commits.offset(committed)),
        Optional.of(NEW),
        new CombinedView(log.log(), null, READ_UNCOMMITTED, Cancellation.NONE),
        nowMs,
        null);
  }

  private PartitionLag lag(
      CommittedOffset committed, Optional<TopicId> topicId, IsolationLevel isolation) {
    return LagReader.lag(
        Optional.of(committed),
        topicId,
        new CombinedView(log.log(), null, isolation, Cancellation.NONE),
        NOW_MS,
        null);
  }

  private static byte[] batch(long baseOffset, int count, LongUnaryOperator timestampsMs) {
    return BatchBuilder.batch(baseOffset)
        .records(LongStream.range(0, count).map(timestampsMs).toArray())
        .build();
  }

  private static byte[] transactional(long baseOffset, int count, long producer) {
    return BatchBuilder.batch(baseOffset)
        .producer(producer, 0)
        .transactional()
        .records(LongStream.range(0, count).toArray())
        .build();
  }
}
