package io.whence.source.kafka.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Seeds;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PrefixBoundSearchTest {
  private static final long NOT_PROVEN = Long.MAX_VALUE;
  private static final long BASE_MS = 1_700_000_000_000L;

  @Test
  void orderedLog_firstRequestGivesUpperBoundOnUnreplicatedTimestampsAndLaterOnesMakeItExact() {
    FakeLeaders.Log log = new FakeLeaders.Log();
    for (int i = 0; i < 100; i++) {
      log.add(BASE_MS + i * 1_000L);
    }
    SearchRun run = new SearchRun(log, 50);
    run.step();
    assertThat(run.search.timestampBoundMs()).isBetween(BASE_MS + 49_001, BASE_MS + 65_000);

    run.runToCompletion();
    assertThat(run.search.isComplete()).isTrue();
    assertThat(run.search.timestampBoundMs()).isEqualTo(BASE_MS + 49_001);
    assertThat(run.rounds).isLessThan(30);
  }

  @Test
  void unreplicatedRecordHasMaxTimestamp_noUpperBoundIsFoundUntilNewerRecordIsAppended() {
    FakeLeaders.Log log = new FakeLeaders.Log().add(1_000, 9_000, 2_000, 3_000);
    SearchRun run = new SearchRun(log, 2);
    run.runToCompletion();
    assertThat(run.search.timestampBoundMs()).isEqualTo(NOT_PROVEN);
    int before = run.rounds;
    run.runToCompletion();
    assertThat(run.rounds).as("no further probes").isEqualTo(before);

    log.add(9_000);
    run.runToCompletion();
    assertThat(run.rounds).as("not late enough").isEqualTo(before);
    log.add(9_500);
    run.runToCompletion();
    assertThat(run.search.timestampBoundMs()).isEqualTo(9_001);
    assertThat(run.search.isComplete()).isTrue();
  }

  @Test
  void unreplicatedRecordsWithoutTimestamps_timestampUpperBoundIsZero() {
    FakeLeaders.Log log = new FakeLeaders.Log().add(-1, -1, 5_000, 6_000);
    SearchRun run = new SearchRun(log, 2);
    run.runToCompletion();
    assertThat(run.search.timestampBoundMs()).isZero();
    assertThat(run.search.isComplete()).isTrue();
  }

  @Test
  void looseUpperBoundOnUnreplicatedTimestamps_isTightenedUntilExact() {
    FakeLeaders.Log log = new FakeLeaders.Log().add(1_000, 1_500, 2_000, 90_000);
    SearchRun run = new SearchRun(log, 2);
    run.search.adoptBound(1_800);
    run.runToCompletion();
    assertThat(run.search.timestampBoundMs()).isEqualTo(1_501);
  }

  @Test
  void listOffsetsFindsNoRecord_searchRetriesWithEarlierTimestamps() {
    // The replica's records end at 5,000, but a deleted record inflates its largest timestamp.
    FakeLeaders.Log log = new FakeLeaders.Log().add(1_000, 2_000, 3_000, 5_000);
    SearchRun run = new SearchRun(log, 2);
    run.largestMs = 1_000_000;
    run.runToCompletion();
    assertThat(run.search.timestampBoundMs()).isEqualTo(2_001);
  }

  @Test
  void randomLogs_timestampUpperBoundIsNeverBelowAnUnreplicatedRecordsTimestamp() {
    long seed = Seeds.seed();
    Random random = new Random(seed);
    for (int round = 0; round < 3_000; round++) {
      FakeLeaders.Log log = new FakeLeaders.Log();
      int count = 2 + random.nextInt(60);
      int disorderMs = 1 + random.nextInt(200_000);
      for (int i = 0; i < count; i++) {
        log.add(random.nextInt(20) == 0 ? -1 : BASE_MS + i * 700L + random.nextInt(disorderMs));
      }
      SearchRun run = new SearchRun(log, 1 + random.nextInt(count - 1));
      run.emptyResultRate = random.nextInt(3) == 0 ? random.nextDouble() * 0.3 : 0;
      run.random = random;
      run.runToCompletion();
      long exactMs = run.exactMs();
      assertThat(run.search.timestampBoundMs())
          .as("seed %d round %d", seed, round)
          .isGreaterThanOrEqualTo(exactMs);
      if (run.emptyResultRate == 0) {
        long expected = run.largestFollowedMs() >= exactMs ? exactMs : NOT_PROVEN;
        assertThat(run.search.timestampBoundMs())
            .as("seed %d round %d", seed, round)
            .isEqualTo(expected);
      }
      assertThat(run.rounds).as("seed %d round %d", seed, round).isLessThan(120);
    }
  }

  /** A search over a log whose records below an offset are not replicated. */
  private static final class SearchRun {
    final FakeLeaders.Log log;
    final long endOffset;
    final PrefixBoundSearch search;
    Random random = new Random(1);

    /** The probability that a probe returns no record although one matches. */
    double emptyResultRate;

    long largestMs = Long.MIN_VALUE;
    int rounds;

    SearchRun(FakeLeaders.Log log, long endOffset) {
      this.log = log;
      this.endOffset = endOffset;
      this.search = new PrefixBoundSearch(endOffset, NOT_PROVEN, log.records.get(endOffset));
    }

    long exactMs() {
      return Math.max(
          0,
          log.records.headMap(endOffset).values().stream().mapToLong(ms -> ms + 1).max().orElse(0));
    }

    long largestFollowedMs() {
      return log.records.tailMap(endOffset).values().stream().mapToLong(ms -> ms).max().orElse(-1);
    }

    void runToCompletion() {
      for (int i = 0; i < 200 && step(); i++) {
        assertThat(search.timestampBoundMs()).isGreaterThanOrEqualTo(exactMs());
      }
    }

    boolean step() {
      long maxProbeMs = Math.max(largestMs, largestFollowedMs());
      OptionalLong next = search.isComplete() ? OptionalLong.empty() : search.next(maxProbeMs);
      next.ifPresent(
          ms -> {
            rounds++;
            assertThat(ms).isBetween(0L, Math.max(maxProbeMs, search.timestampBoundMs() - 1));
            search.record(ms, find(ms), maxProbeMs);
          });
      return next.isPresent();
    }

    private LeaderOffset find(long ms) {
      if (random.nextDouble() < emptyResultRate) {
        return new LeaderOffset(-1, -1, -1);
      }
      return log.records.entrySet().stream()
          .filter(each -> each.getValue() >= ms)
          .findFirst()
          .map(each -> new LeaderOffset(each.getKey(), each.getValue(), 0))
          .orElse(new LeaderOffset(-1, -1, -1));
    }
  }
}
