package io.whence.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.record.RecordBatch;
import io.whence.resolve.LogView;
import io.whence.resolve.RandomLog;
import io.whence.resolve.RandomLogGenerator;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Lag lookups on an unindexed partition that share an {@link UnreadCache}. */
class UnreadCacheTest {
  private static final long T = 1_700_000_000_000L;
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final IsolationLevel UNCOMMITTED = IsolationLevel.READ_UNCOMMITTED;

  private final UnreadCache cache = new UnreadCache(100, 2_000);
  private final UnreadCache.View retained = new UnreadCache.View(cache, false);
  private final UnreadCache.View compacted = new UnreadCache.View(cache, true);

  private static <T> T run(
      FakeBrokers broker,
      IsolationLevel isolation,
      ScanLimits limits,
      Function<LogView, T> lookup) {
    var source = new UnindexedSource(broker, 1, null);
    return ViewOracle.run(source, List.of(PARTITION), isolation, limits, lookup).apply(PARTITION);
  }

  private static UnreadRecords poll(FakeBrokers broker, long offset, UnreadCache.View view) {
    return run(broker, UNCOMMITTED, ScanLimits.POLL, log -> log.summarizeUnread(offset, view));
  }

  private static FakeBrokers brokerOf(byte[]... batches) {
    return new FakeBrokers(List.of(List.of(batches)), 0);
  }

  private static byte[] batch(long offset, long... timestampsMs) {
    return BatchBuilder.batch(offset).records(timestampsMs).build();
  }

  @Test
  void repeatedLagLookupAtSameOffsetInGrowingLog_fetchesOnlyOnce() {
    UnreadRecords first = poll(FakeBrokers.ordered(T, 100), 400, retained);
    FakeBrokers grown = FakeBrokers.ordered(T, 120);

    assertThat(poll(grown, 400, retained)).isEqualTo(first);
    assertThat(first.first().timestampMs()).isEqualTo(T + 400);
    assertThat(grown.fetchedBytes).isZero();
  }

  @Test
  void lagLookupAtAnotherOffsetInCachedBatch_doesNotFetchUntilBatchIsEvicted() {
    FakeBrokers broker = FakeBrokers.ordered(T, 100);
    var unused = poll(broker, 405, retained);
    broker.fetchedBytes = 0;

    assertThat(poll(broker, 401, retained).first().timestampMs()).isEqualTo(T + 401);
    assertThat(poll(broker, 419, retained).first().timestampMs()).isEqualTo(T + 419);
    assertThat(broker.fetchedBytes).isZero();

    for (long offset : new long[] {500, 600, 700}) {
      unused = poll(broker, offset, retained);
    }
    broker.fetchedBytes = 0;
    assertThat(poll(broker, 410, retained).first().timestampMs()).isEqualTo(T + 410);
    assertThat(broker.fetchedBytes).isPositive();
  }

  @Test
  void countingUnreadRecordsAgainAfterLogGrows_fetchesOnlyTheNewRecords() {
    Function<LogView, UnreadRecords> lookup = log -> log.summarizeUnread(400, retained);
    var unused = run(FakeBrokers.ordered(T, 100), UNCOMMITTED, ScanLimits.DEFAULT, lookup);
    FakeBrokers grown = FakeBrokers.ordered(T, 101);

    assertThat(run(grown, UNCOMMITTED, ScanLimits.DEFAULT, lookup))
        .isEqualTo(grown.oracle().unread(400, UNCOMMITTED));
    assertThat(grown.fetchedBytes).isBetween(10_000L, 11_000L);
  }

  @Test
  void compactedLogEndsWithTransactionMarker_secondLagLookupDoesNotFetchAgain() {
    FakeBrokers broker = brokerOf(batch(0, T), BatchBuilder.commit(1, 7, 0, T));
    var unused = poll(broker, 1, compacted);
    broker.fetchedBytes = 0;

    assertThat(poll(broker, 1, compacted)).isEqualTo(UnreadRecords.NONE);
    assertThat(broker.fetchedBytes).isZero();
  }

  @Test
  void recordFetchedFromOpenTransaction_isNotReturnedFromCacheAfterAbort() {
    byte[] open = BatchBuilder.batch(1).producer(7, 0).transactional().records(T + 1).build();
    IsolationLevel isolation = IsolationLevel.READ_COMMITTED;
    var unused =
        run(
            brokerOf(batch(0, T), open),
            isolation,
            ScanLimits.POLL,
            log -> log.summarizeUnread(0, retained));
    FakeBrokers aborted =
        brokerOf(batch(0, T), open, BatchBuilder.abort(2, 7, 0, T), batch(3, T + 3));

    UnreadRecords unread =
        run(aborted, isolation, ScanLimits.POLL, log -> log.summarizeUnread(1, retained));

    assertThat(unread.first().offset()).isEqualTo(3);
  }

  @Test
  void newLeaderEpoch_refetchesARecordThatMayHaveBeenReplaced() {
    var unused = poll(brokerOf(batch(0, T), batch(1, T + 1)), 1, retained);
    FakeBrokers elected = brokerOf(batch(0, T), batch(1, T + 9));
    elected.leaderEpoch++;

    assertThat(poll(elected, 1, retained).first().timestampMs()).isEqualTo(T + 9);
  }

  @Test
  void topicWithoutId_cachedRecordIsUsedUntilTheTopicIsRecreated() {
    FakeBrokers broker = brokerOf(batch(0, T), batch(1, T + 1), batch(2, T + 2));
    var unused = pollWithoutTopicId(broker, 0);
    broker.fetchedBytes = 0;

    assertThat(pollWithoutTopicId(broker, 0).first().timestampMs()).isEqualTo(T);
    assertThat(broker.fetchedBytes).isZero();

    FakeBrokers recreated = brokerOf(batch(0, T + 7), batch(1, T + 8), batch(2, T + 9));
    assertThat(pollWithoutTopicId(recreated, 0).first().timestampMs()).isEqualTo(T + 7);
    assertThat(pollWithoutTopicId(recreated, 1).first().timestampMs()).isEqualTo(T + 8);
  }

  @Test
  void topicWithoutIdIsRecreated_cachedTransactionMarkerDoesNotHideNewRecord() {
    var unused = pollWithoutTopicId(brokerOf(batch(0, T), BatchBuilder.commit(1, 7, 0, T)), 1);

    assertThat(pollWithoutTopicId(brokerOf(batch(0, T + 7), batch(1, T + 8)), 1).recordCount())
        .isEqualTo(1);
  }

  private UnreadRecords pollWithoutTopicId(FakeBrokers broker, long offset) {
    var source = new UnindexedSource(broker, 1, null);
    source.topicId = TopicId.placeholder(PARTITION.topic());
    Function<LogView, UnreadRecords> lookup = log -> log.summarizeUnread(offset, retained);
    return ViewOracle.run(source, List.of(PARTITION), UNCOMMITTED, ScanLimits.POLL, lookup)
        .apply(PARTITION);
  }

  @Test
  void compactedTopic_cachedRecordIsUsedUntilCompactionRemovesIt() {
    FakeBrokers broker = brokerOf(batch(0, T), batch(1, T + 1), batch(2, T + 2));
    var unused = poll(broker, 1, compacted);
    broker.fetchedBytes = 0;

    assertThat(poll(broker, 1, compacted).first().offset()).isEqualTo(1);
    assertThat(broker.fetchedBytes).isZero();
    assertThat(poll(brokerOf(batch(0, T), batch(2, T + 2)), 1, compacted).first().offset())
        .isEqualTo(2);
  }

  @Test
  void compactionEnabledThenDisabled_recordRemovedByCompactionIsNotReturnedFromCache() {
    FakeBrokers broker = brokerOf(batch(0, T), batch(1, T + 1), batch(2, T + 2));
    var unused = poll(broker, 1, retained);
    unused = poll(broker, 1, compacted);

    assertThat(poll(brokerOf(batch(0, T), batch(2, T + 2)), 1, retained).first().offset())
        .isEqualTo(2);
  }

  @Test
  void readAclRevoked_cachedLagLookupFailsButLogStartAndEndOffsetsAreStillReturned() {
    FakeBrokers broker = FakeBrokers.ordered(T, 10);
    var unused = poll(broker, 5, retained);
    broker.deniesFetch = true;

    assertThat(run(broker, UNCOMMITTED, ScanLimits.POLL, LogView::bounds))
        .isEqualTo(new LogBounds(0, 100));
    assertThatThrownBy(() -> poll(broker, 5, retained)).hasMessageContaining("Read ACL");
  }

  @Test
  void lookupsAtManyOffsets_cacheStaysWithinSizeLimitAndEvictsUnusedEntries() {
    FakeBrokers broker = FakeBrokers.ordered(T, 15);
    for (int offset = 0; offset < 150; offset++) {
      var unused = poll(broker, offset, retained);
    }
    assertThat(cache.size()).isEqualTo(100);

    for (int i = 0; i < 5; i++) {
      var unused = poll(broker, 7, retained);
      cache.endPoll();
    }
    assertThat(cache.size()).isEqualTo(1);
  }

  @Test
  void randomAppendsDeletionsAndCompaction_cachedLagMatchesBruteForceScan() {
    Random random = Seeds.random();
    int counted = 0;
    for (int i = 0; i < 150; i++) {
      List<byte[]> batches =
          new RandomLogGenerator(random.nextLong())
              .generate().segments().stream()
                  .flatMap(segment -> segment.batches().stream())
                  .map(RandomLog.Batch::bytes)
                  .toList();
      counted += batches.isEmpty() ? 0 : checkHistory(batches, random);
    }
    assertThat(counted).isGreaterThan(500);
  }

  /**
   * Grows, trims and compacts a log in steps, and returns the number of lookups that had a record
   * count.
   */
  private static int checkHistory(List<byte[]> batches, Random random) {
    var view =
        new UnreadCache.View(new UnreadCache(100, random.nextInt(5_000)), random.nextBoolean());
    long start = LeaderHistory.baseOffset(batches.get(0));
    long[] offsets = random.longs(3, start, LeaderHistory.of(batches).endOffset() + 1).toArray();
    List<byte[]> log = new ArrayList<>();
    int counted = 0;
    for (int next = 0; next < batches.size(); ) {
      if (view.mayCompact()) {
        log.removeIf(batch -> random.nextInt(5) == 0 && isPlain(batch));
      }
      int end = Math.min(batches.size(), next + 1 + random.nextInt(1 + batches.size() / 4));
      log.addAll(batches.subList(next, end));
      next = end;
      start = Math.min(start + random.nextInt(3), LeaderHistory.of(log).endOffset());
      FakeBrokers broker = new FakeBrokers(List.of(log), start);
      broker.fetchLimit = 1 + random.nextInt(2_000);
      for (int i = 0; i < offsets.length; i++) {
        offsets[i] += i * random.nextInt(3);
        counted += check(broker, offsets[i], view, random) ? 1 : 0;
      }
    }
    return counted;
  }

  private static boolean isPlain(byte[] bytes) {
    RecordBatch batch = new RecordBatch().wrap(ByteBuffer.wrap(bytes), 0);
    return !batch.isTransactional() && !batch.isControl();
  }

  private static boolean check(
      FakeBrokers broker, long offset, UnreadCache.View view, Random random) {
    IsolationLevel isolation = IsolationLevel.values()[random.nextInt(2)];
    ScanLimits limits =
        List.of(
                ScanLimits.POLL,
                ScanLimits.DEFAULT,
                new ScanLimits(OptionalLong.of(1), false, null))
            .get(random.nextInt(3));
    UnreadRecords found;
    try {
      found = run(broker, isolation, limits, log -> log.summarizeUnread(offset, view));
    } catch (WhenceException e) {
      assertThat(RemoteSearch.isIncomplete(e)).as(e.getMessage()).isTrue();
      assertThat(limits).isNotEqualTo(ScanLimits.DEFAULT);
      return false;
    }
    UnreadRecords expected = broker.oracle().unread(offset, isolation);
    assertThat(found.first()).isEqualTo(expected.first());
    if (found.recordCount() == UnreadRecords.UNCOUNTED) {
      return false;
    }
    assertThat(found).isEqualTo(expected);
    return true;
  }
}
