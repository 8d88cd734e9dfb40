package io.whence.resolve;

import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.Position.AtOrAfter;
import io.whence.model.Resolution;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.Directories;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests lookups in large, old and copied logs. */
@Tag(Tags.SLOW)
class LogResolverLargeLogTest extends WrittenLogFixture {
  private static final long SEED = Seeds.seed();

  @Test
  void timestampLookup_targetNewerThanAll5000Segments_readsNoFile() throws IOException {
    WrittenLog written = empty();
    for (int i = 0; i < 5000; i++) {
      written.segment(i, BatchBuilder.batch(i).record(1000 + i).build());
    }
    LogSnapshot log = load(written);
    deleteFiles();

    Resolution result = resolve(log, new AtOrAfter(6000));

    assertNoMatch(result, Outcome.AFTER_END, 5000);
    assertThat(result.origin()).isEqualTo(Origin.MEMORY);
  }

  @Test
  void changedFileModificationTimes_doNotAffectLookups(@TempDir Path copy) throws IOException {
    LogSnapshot log = load(log("0:10 1:20 | 2:-1 || 3:5 4:40 || 5:30"));
    List<Resolution> before = resolveTargets(log);
    Random random = new Random(29);
    for (Path file : files()) {
      Files.setLastModifiedTime(file, FileTime.fromMillis(Math.abs(random.nextInt())));
    }
    Directories.copy(directory, copy);

    assertThat(resolveTargets(load(empty()))).isEqualTo(before);
    assertThat(resolveTargets(load(new WrittenLog(copy)))).isEqualTo(before);
  }

  @Test
  void randomLogs_timeAndOffsetLookups_findTheSameRecord() {
    for (int i = 0; i < 200; i++) {
      RandomLog random = new RandomLogGenerator(SEED + i).generate();
      random.write(directory);
      LogSnapshot log = load(empty().startingAt(random.effectiveStartOffset()));
      for (IsolationLevel isolation : IsolationLevel.values()) {
        for (long target : random.distinctTimestamps()) {
          Resolution byTime = resolve(log, new AtOrAfter(target), isolation);
          if (byTime.outcome() == Outcome.FOUND) {
            OffsetResolution byOffset = resolve(log, byTime.offset(), isolation);
            assertThat(byOffset.exact()).as("log %d", i).isTrue();
            assertThat(byOffset.record()).as("log %d", i).isEqualTo(byTime.record());
          }
        }
      }
      closeFiles();
    }
  }

  @Test
  void timestampLookupWithoutTimeline_matchIsLastOfMillionRecords_readsOnlyOneLogBlock()
      throws IOException {
    LogSnapshot log = load(millionRecordLog().indexIntervalBytes(4096));
    AtomicInteger blocks = new AtomicInteger();

    Resolution result =
        new PositionResolver(new IndexSearch(log, READ_UNCOMMITTED, blocks::incrementAndGet))
            .resolve(new AtOrAfter(5_000_000));

    assertFound(result, 999_999, 5_000_000);
    assertThat(result.origin()).isEqualTo(Origin.LOG_SCAN);
    assertThat(blocks).hasValue(1);
  }

  private WrittenLog millionRecordLog() throws IOException {
    byte[][] batches = new byte[2000][];
    for (int batch = 0; batch < batches.length; batch++) {
      BatchBuilder records = BatchBuilder.batch(batch * 500L);
      for (int i = 0; i < 500; i++) {
        long offset = batch * 500L + i;
        records.record(offset == 999_999 ? 5_000_000 : offset);
      }
      batches[batch] = records.build();
    }
    return empty().segment(0, batches);
  }

  private List<Resolution> resolveTargets(LogSnapshot log) {
    return IntStream.range(0, 50)
        .mapToObj(target -> new AtOrAfter(target))
        .map(position -> resolve(log, position))
        .toList();
  }
}
