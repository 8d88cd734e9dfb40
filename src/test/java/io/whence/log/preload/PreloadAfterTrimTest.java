package io.whence.log.preload;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.TimelineSearch;
import io.whence.log.index.PreloadEvents;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.model.IsolationLevel;
import io.whence.testkit.OracleRecord;
import io.whence.timeline.TimelineHit;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
class PreloadAfterTrimTest extends PreloadFixture {
  /** Asserts that every {@code at_or_after} lookup is served from memory. */
  private static void assertServedFromMemory(LeaderLogFixture log) {
    long start = log.snapshot().logStartOffset();
    TimelineSearch search = log.snapshot().timelines(IsolationLevel.READ_UNCOMMITTED);
    for (long ms = 900; ms < 1400; ms += 7) {
      long targetMs = ms;
      TimelineHit hit = new TimelineHit();
      TimelineSearch.Result result = search.firstAtOrAfter(ms, hit);
      Optional<Long> expected =
          log.records.stream()
              .filter(r -> r.offset() >= start && r.timestampMs() >= targetMs)
              .map(OracleRecord::offset)
              .findFirst();
      assertThat(result).as("time %d", ms).isNotEqualTo(TimelineSearch.Result.NOT_LOADED);
      assertThat(Optional.of(hit).filter(TimelineHit::isFound).map(TimelineHit::offset))
          .isEqualTo(expected);
    }
  }

  @Test
  void logStartAdvancesDuringIndexPreload_loadedIndexExcludesDeletedRecords()
      throws InterruptedException {
    LeaderLogFixture log = closedLog("a", 4, 1000);
    open(new PreloadOptions(1 << 20, PreloadOptions.Mode.LAZY, 0));
    assertThat(loadedBases(log)).hasSize(1);
    log.snapshot().views().get(0).slot().requestLoad();
    boolean[] calledBefore = {false};
    Preload preload = new Preload(loadAllOptions(1 << 20), PreloadEvents.NOOP, Runnable::run);
    preload.add(
        new PreloadSource() {
          @Override
          public String name() {
            return "s";
          }

          @Override
          public List<Log> preloadedLogs() {
            List<Log> logsBeforeTrim = source().preloadedLogs();
            // The second call is the one that builds the plan.
            if (calledBefore[0]) {
              log.trim(2);
            }
            calledBefore[0] = true;
            return logsBeforeTrim;
          }
        });

    preload.runPass(NOW_MS);

    assertThat(log.snapshot().logStartOffset()).isEqualTo(2);
    assertServedFromMemory(log);
    closeAll();
  }

  @Test
  void compactionOfPartlyDeletedFirstSegment_lookupsAreStillServedFromMemory()
      throws IOException, InterruptedException {
    LeaderLogFixture log = closedLog("a", 4, 1000);
    open(loadAllOptions(1 << 20));
    log.trim(2);
    assertServedFromMemory(log);

    assertThat(log.log().compact((batch, record) -> record.offset() % 5 != 4)).isPositive();
    long sealedEnd = log.baseOffsets().get(log.baseOffsets().size() - 1);
    log.records.removeIf(r -> r.offset() % 5 == 4 && r.offset() < sealedEnd);

    assertServedFromMemory(log);
    closeAll();
  }

  @Test
  void recordWithFutureTimestampIsDeleted_lookupsAreStillServedFromMemory()
      throws InterruptedException {
    LeaderLogFixture testLog =
        LeaderLogFixture.open(directory.resolve("a"), "segment.bytes", 1 << 17);
    logs.add(testLog);
    Preload preload = open(loadAllOptions(1 << 20));
    testLog.append(9_000_000_000L);
    for (int i = 0; i < 4; i++) {
      testLog.append(LongStream.range(0, 500).map(k -> 1000 + k).toArray());
    }
    testLog.trim(1);
    assertServedFromMemory(testLog);
    testLog.trim(1300);
    assertServedFromMemory(testLog);
    while (testLog.baseOffsets().size() < 2) {
      testLog.append(LongStream.range(0, 500).map(k -> 1000 + k).toArray());
    }
    preload.runPass(NOW_MS);
    assertServedFromMemory(testLog);
    closeAll();
  }

  @Test
  void logStartAdvancesWithinActiveSegment_lookupsAreServedFromMemoryBeforeAndAfterRoll()
      throws InterruptedException {
    LeaderLogFixture testLog =
        LeaderLogFixture.open(directory.resolve("a"), "segment.bytes", 1 << 20);
    logs.add(testLog);
    Preload preload = open(loadAllOptions(1 << 20));
    testLog.append(9_000_000_000L);
    for (int i = 0; i < 4; i++) {
      testLog.append(LongStream.range(0, 5000).map(k -> 1000 + k % 300).toArray());
    }
    testLog.trim(1);
    assertServedFromMemory(testLog);
    assertThat(loadedBases(testLog)).as("segments reported as preloaded").hasSize(1);
    while (testLog.baseOffsets().size() < 2) {
      testLog.append(LongStream.range(0, 5000).map(k -> 1000 + k % 200).toArray());
    }

    preload.runPass(NOW_MS);

    assertServedFromMemory(testLog);
    testLog.reopen();
    assertServedFromMemory(testLog);
    closeAll();
  }
}
