package io.whence.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PeerViews;
import io.whence.model.ByteBudget;
import io.whence.model.CallMemory;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.TimeWindow;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.model.WindowResolution;
import io.whence.record.SourceRecord;
import io.whence.resolve.LogResolver;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteReadsTest {
  private static final long T = 1_700_000_000_000L;
  private static final List<TopicPartition> ALL =
      IntStream.range(0, 16).mapToObj(i -> new TopicPartition("t", i)).toList();
  private static final IsolationLevel LEVEL = IsolationLevel.READ_UNCOMMITTED;

  // 2 MB per partition.
  private final FakeBrokers broker = FakeBrokers.ordered(T, 200);
  private final UnindexedSource source = new UnindexedSource(broker, ALL.size(), null);

  @AfterEach
  void assertFetchMemoryIsReleased() {
    assertThat(broker.limits().memory().usedBytes()).isZero();
  }

  private <R> Function<TopicPartition, R> run(
      long budget, boolean allowBounded, Function<LogView, R> lookup) {
    return ViewOracle.run(
        source, ALL, LEVEL, new ScanLimits(OptionalLong.of(budget), allowBounded, null), lookup);
  }

  private static long offsetAt(LogView log, long timestampMs) {
    return log.resolve(new Position.AtOrAfter(timestampMs)).value().offset();
  }

  private static void assertFails(Supplier<?> lookup, ErrorReason reason) {
    assertThatThrownBy(lookup::get)
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  @Test
  void timestampLookupWithZeroScanByteLimit_succeedsWithBatchedBrokerRequests() {
    assertThat(ALL.stream().map(run(0, false, log -> offsetAt(log, T + 777)))).containsOnly(777L);
    assertThat(broker.rounds).isEqualTo(3);
    assertThat(broker.fetchedBytes).isLessThan(ALL.size() * 21_000L);
  }

  @Test
  void matchingRecordDeletedDuringTimestampLookup_failsWithRetriableError() {
    broker.startAtNextSearch = 900;
    Function<LogView, Long> lookup =
        log -> {
          var unused = log.bounds();
          return offsetAt(log, T + 777);
        };

    assertFails(() -> run(0, false, lookup).apply(ALL.get(0)), ErrorReason.LEADER_UNAVAILABLE);
    assertThat(run(0, false, lookup).apply(ALL.get(0))).isEqualTo(900);
  }

  @Test
  void matchingRecordDeletedBeforeTheLogStartIsRead_resultAgreesWithTheBounds() {
    broker.startAtNextSearch = 900;

    assertThat(
            run(0, false, log -> List.of(offsetAt(log, T + 777), log.bounds().logStartOffset()))
                .apply(ALL.get(0)))
        .containsExactly(900L, 900L);
  }

  @Test
  void manyProbesInOnePartition_shareRounds() {
    Function<Integer, Long> offsets = lookUpTimestamps(250, Cancellation.NONE);

    assertThat(IntStream.range(0, 250)).allMatch(i -> offsets.apply(i) == (long) i);
    assertThat(broker.rounds).isLessThanOrEqualTo(5);
  }

  @Test
  void lagLookupWithinScanByteLimit_returnsExactRecordCount() {
    assertThat(
            ALL.stream()
                .map(run(20_000_000, false, log -> log.summarizeUnread(1000).recordCount())))
        .containsOnly(1000L);
  }

  @Test
  void lagLookupExceedsScanByteLimit_returnsTimestampsButNoRecordCount() {
    assertThat(ALL.stream().map(run(4_000_000, false, log -> log.summarizeUnread(5))))
        .allSatisfy(
            unread -> {
              assertThat(unread.recordCount()).isEqualTo(UnreadRecords.UNCOUNTED);
              assertThat(unread.first().timestampMs()).isEqualTo(T + 5);
              assertThat(unread.maxTimestampMs()).isEqualTo(T + 1999);
            });
    assertThat(broker.fetchedBytes).isLessThan(2_500_000);
  }

  @Test
  void timeWindowLookupExceedsScanByteLimit_failsUnlessInexactResultsAreAllowed() {
    Function<LogView, Bounded<WindowResolution>> window =
        log -> log.resolveWindow(new LogResolver(), new TimeWindow(T + 100, T + 200));
    assertFails(() -> run(8_000_000, false, window).apply(ALL.get(0)), ErrorReason.NOT_FOLLOWED);

    broker.fetchedBytes = 0;
    assertThat(ALL.stream().map(run(8_000_000, true, window)))
        .allSatisfy(
            result -> {
              assertThat(result.value().range()).isEqualTo(new OffsetRange(100, 200));
              assertThat(result.value().recordCount()).isEqualTo(100);
              assertThat(result.remainder().unsearched().startOffset()).isBetween(210L, 500L);
              assertThat(result.remainder().unsearched().endOffset()).isEqualTo(2000);
              assertThat(result.remainder().remainingBytes()).isBetween(1_500_000L, 1_900_000L);
              assertThat(result.remainder().maxLatenessReached()).isFalse();
            });
    // The windows hold 1.6 MB. The search for late records cannot finish within the budget, so it
    // stops early.
    assertThat(broker.fetchedBytes).isLessThan(3_000_000L);
  }

  /** Each partition has 15 records of 1 kB a second, and the windows hold 27 MB. */
  @ParameterizedTest
  @CsvSource({"4000, 3, 15", "4000, 3, 500", "9000, 40, 15", "30000, 2, 15"})
  void boundedWindowWithClockSkew_hasTheExactOffsets(long skewMs, int oneIn, int batchSize) {
    Random random = Seeds.random();
    List<byte[]> batches = new ArrayList<>();
    for (long base = 0; base < 24_000; base += batchSize) {
      BatchBuilder batch = BatchBuilder.batch(base);
      for (long offset = base; offset < base + batchSize; offset++) {
        long timeMs = T + offset * 66 - (offset % oneIn == 0 ? skewMs : 0);
        batch.record(new SourceRecord(timeMs, null, new byte[1000], List.of()));
      }
      batches.add(batch.build());
    }
    FakeBrokers skewed = new FakeBrokers(List.of(batches), 0);
    List<TopicPartition> six = ALL.subList(0, 6);
    for (int i = 0; i < 10; i++) {
      long fromMs = T + random.nextInt(200_000);
      TimeWindow window = new TimeWindow(fromMs, fromMs + 300_000);
      ScanLimits limits = new ScanLimits(OptionalLong.of(8 << 20), true, null);
      skewed.fetchedBytes = 0;
      var found =
          ViewOracle.run(
              new UnindexedSource(skewed, 6, null),
              six,
              LEVEL,
              limits,
              log -> log.resolveWindow(new LogResolver(), window));
      assertThat(six.stream().map(found).map(result -> result.value().range()))
          .containsOnly(skewed.oracle().resolveWindow(window, LEVEL).range());
      assertThat(six.stream().map(found).map(Bounded::remainder)).doesNotContainNull();
      assertThat(skewed.fetchedBytes).isLessThan(20_000_000);
    }
  }

  @Test
  void timeWindowLookupWithinScanByteLimit_isExactEvenIfInexactResultsAreAllowed() {
    var windows =
        run(
            40_000_000,
            true,
            log -> log.resolveWindow(new LogResolver(), new TimeWindow(T, T + 100)));

    assertThat(ALL.stream().map(windows).map(Bounded::remainder)).containsOnlyNulls();
  }

  @Test
  void timeWindowLookup_stopsScanningWhenTimestampsPassWindowEndPlusMaxLateness() {
    ScanLimits limits =
        new ScanLimits(OptionalLong.of(8_000_000), false, null).withMaxLatenessMs(150);
    var windows =
        ViewOracle.run(
            source,
            ALL,
            LEVEL,
            limits,
            log -> log.resolveWindow(new LogResolver(), new TimeWindow(T + 100, T + 200)));

    assertThat(ALL.stream().map(windows).map(Bounded::remainder))
        .allSatisfy(
            remainder -> {
              assertThat(remainder.unsearched()).isEqualTo(new OffsetRange(350, 2000));
              assertThat(remainder.maxLatenessReached()).isTrue();
            });
    assertThat(broker.fetchedBytes).isLessThan(5_500_000L);
  }

  @Test
  void scanRepeatedWithResumeTokens_continuesFromPreviousPositionUntilComplete() {
    ResumeTokens tokens = null;
    Bounded<WindowResolution> result;
    do {
      ScanLimits limits = new ScanLimits(OptionalLong.of(300_000), true, tokens);
      result =
          ViewOracle.run(
                  source,
                  ALL.subList(0, 1),
                  LEVEL,
                  limits,
                  log -> log.resolveWindow(new LogResolver(), new TimeWindow(T, T + 1000)))
              .apply(ALL.get(0));
      tokens = new ResumeTokens();
      assertThat(broker.fetchedBytes).isLessThan(3_000_000);
    } while (result.remainder() != null && tokens.add(result.remainder().resumeToken()));

    assertThat(result.remainder()).isNull();
    assertThat(result.value().recordCount()).isEqualTo(1000);
  }

  @Test
  void earliestOffsetLookupWhenFetchFails_succeedsWithoutRecordDetails() {
    broker.unreadableBelow = 100;
    var found =
        run(0, false, log -> log.resolve(new Position.Earliest()).value()).apply(ALL.get(0));

    assertThat(found.outcome()).isEqualTo(Outcome.FOUND);
    assertThat(found.record()).isNull();
  }

  @Test
  void batchesLargerThanInitialFetchSize_areDownloadedOnlyOnce() {
    byte[] batch =
        BatchBuilder.batch(0)
            .record(new SourceRecord(T, null, new byte[1_000_000], List.of()))
            .build();
    FakeBrokers large = new FakeBrokers(List.of(List.of(batch)), 0);

    var offsets =
        ViewOracle.run(
            new UnindexedSource(large, ALL.size(), null),
            ALL,
            LEVEL,
            ScanLimits.DEFAULT,
            log -> log.recordAt(0).orElseThrow().timestampMs());

    assertThat(ALL.stream().map(offsets)).containsOnly(T);
    assertThat(large.fetchedBytes).isLessThan(17_000_000);
    assertThat(large.rounds).isLessThanOrEqualTo(2 + ALL.size());
  }

  @Test
  void truncatedOrCorruptResumeToken_isRejected() {
    ByteBuffer token =
        run(0, true, log -> log.resolve(new Position.AtOrBefore(T)))
            .apply(ALL.get(0))
            .remainder()
            .resumeToken();
    assertThat(new ResumeTokens().add(token)).isTrue();
    for (int length = 0; length < token.limit(); length++) {
      assertThat(new ResumeTokens().add(token.slice(0, length))).isFalse();
    }
    assertThat(new ResumeTokens().add(token.put(40, (byte) 7))).isFalse();
  }

  @Test
  void failingOrUnresponsivePartitions_doNotFailLookupsInOtherPartitions() {
    broker.timeout = Duration.ofMillis(50);
    broker.failing.put(0, ErrorReason.NOT_AUTHORIZED);
    broker.failing.put(1, ErrorReason.STALE_TOPIC);
    broker.hanging.add(2);

    var offsets = run(0, false, log -> offsetAt(log, T + 3));

    assertFails(() -> offsets.apply(ALL.get(0)), ErrorReason.NOT_AUTHORIZED);
    assertFails(() -> offsets.apply(ALL.get(1)), ErrorReason.STALE_TOPIC);
    assertFails(() -> offsets.apply(ALL.get(2)), ErrorReason.LEADER_UNAVAILABLE);
    assertThat(offsets.apply(ALL.get(3))).isEqualTo(3);
  }

  private Function<Integer, Long> lookUpTimestamps(int count, Cancellation cancellation) {
    return BrokerWait.block(
        cancellation,
        wait -> {
          LookupOptions options =
              new LookupOptions(LEVEL, ScanLimits.DEFAULT, PeerViews.NONE, wait);
          return PartitionLookups.openWithCachedMetadata(source, options)
              .run(
                  IntStream.range(0, count).boxed().toList(),
                  i -> ALL.get(0),
                  FreshnessRule.<Integer, Long>always(),
                  (i, log) -> offsetAt(log.view(), T + i))
              .<Function<Integer, Long>>map(results -> results::of);
        });
  }

  @Test
  void tooManyTimestampLookupsInOnePartition_onlyLookupsBeyondTheLimitFail() {
    var offsets = lookUpTimestamps(300, Cancellation.NONE);

    assertThat(offsets.apply(250)).isEqualTo(250);
    assertFails(() -> offsets.apply(299), ErrorReason.LIMIT_EXCEEDED);
  }

  @Test
  void cancelledRequest_sendsNoFurtherBrokerRequests() {
    Cancellation afterFirstFetch =
        () -> {
          if (broker.fetchedBytes > 0) {
            throw WhenceException.of(ErrorReason.DEADLINE_EXCEEDED, "cancelled");
          }
        };

    assertFails(() -> lookUpTimestamps(200, afterFirstFetch), ErrorReason.DEADLINE_EXCEEDED);
    assertThat(broker.rounds).isEqualTo(3);
  }

  @Test
  void fetchMemory_isHeldWhileALookupReadsTheResponse() {
    Function<LogView, Long> usedBytes =
        log -> {
          offsetAt(log, T + 777);
          return broker.limits().memory().usedBytes();
        };
    assertThat(run(0, false, usedBytes).apply(ALL.get(0)))
        .isGreaterThanOrEqualTo(20_000L * ALL.size());
  }

  @Test
  void fetchMemoryStaysFull_lookupWaitsAndThenFailsAsOverloaded() {
    ByteBudget memory = broker.limits().memory();
    assertThat(memory.tryReserve(memory.limitBytes(), 0)).isTrue();
    Cancellation oneSecond =
        new Cancellation() {
          @Override
          public void check() {}

          @Override
          public long remainingNanos() {
            return 1_000_000_000;
          }
        };
    RemoteReads reads =
        new RemoteReads(ScanLimits.DEFAULT, broker.limits(), oneSecond, CallMemory.UNLIMITED);
    RemoteLog log =
        reads.open(
            broker,
            new Brokers.Target(ALL.get(0), new TopicId(new UUID(1, 1)), LEVEL),
            new LogBounds(0, 2_000));
    assertThatThrownBy(log::scanLogStart).isInstanceOf(ResponsePending.class);
    assertThat(reads.nextRound()).isEmpty();

    await().until(() -> reads.nextRound().isPresent());

    assertFails(log::scanLogStart, ErrorReason.OVERLOADED);
    memory.release(memory.limitBytes());
  }
}
