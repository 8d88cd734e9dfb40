package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.file.SegmentNames;
import io.whence.testkit.Directories;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulates crashes by reopening copies of a log directory from each step of a compaction. */
@Tag(Tags.SLOW)
class CompactionCrashTest {
  private static final long SEED = Seeds.seed();

  @TempDir private Path tempDirectory;

  private final Random random = new Random(SEED);
  private final List<Path> copies = new ArrayList<>();

  @Test
  void crashAtEveryCompactionStep_recoveryKeepsAllRetainedRecords() {
    Path path = tempDirectory.resolve("log");
    try (CompactedLog log = new CompactedLog(path, random, "segment.bytes", 1024)) {
      log.appendRandom(90);
      Map<Long, String> old = new TreeMap<>(log.contents);
      copyAtEveryStep(log.fixture);

      log.compact(offset -> offset % 3 == 0);
      copy(path);

      assertThat(copies).hasSizeGreaterThan(log.fixture.deletions.size());
      for (Path copy : copies) {
        assertRecovers(copy, log.contents, old);
      }
    }
  }

  private void copyAtEveryStep(LeaderLogFixture fixture) {
    fixture.disk.beforeForce = () -> copy(fixture.directory);
    fixture.afterDeletion = () -> copy(fixture.directory);
  }

  private void copy(Path directory) {
    Path copy = tempDirectory.resolve("copy-" + copies.size());
    Directories.copy(directory, copy);
    copies.add(copy);
  }

  @Test
  void crashAfterSwapFileIsCommitted_recoveryInstallsCompactedSegment() throws IOException {
    Path path = tempDirectory.resolve("log");
    List<Path> old;
    Map<Long, String> contents;
    try (CompactedLog log =
        new CompactedLog(path, random, "segment.bytes", 1024, "index.interval.bytes", 0)) {
      log.appendRandom(40);
      long active = log.fixture.baseOffsets().get(log.fixture.baseOffsets().size() - 1);
      copyAtEveryStep(log.fixture);
      log.compact(offset -> offset % 80 == 0);
      assertThat(log.fixture.baseOffsets()).containsExactly(0L, active);
      contents = Map.copyOf(log.contents);
    }
    Path committed =
        copies.get(0); // The first copy was taken at the fsync of the complete .cleaned file.
    Files.move(file(committed, 0, ".log.cleaned"), file(committed, 0, ".log.swap"));
    old = sealedLogFiles(committed);
    // Old segments are deleted oldest first, and any of their indexes may remain.
    for (int deleted = 0; deleted <= old.size(); deleted++) {
      for (int round = 0; round < 2; round++) {
        Path crashed = tempDirectory.resolve("crashed-" + deleted + "-" + round);
        Directories.copy(committed, crashed);
        for (int i = 0; i < deleted; i++) {
          Path log = crashed.resolve(old.get(i).getFileName());
          Files.move(log, log.resolveSibling(log.getFileName() + ".deleted"));
        }
        deleteSomeIndexes(crashed);
        assertRecovers(crashed, contents, contents);
      }
    }
  }

  @Test
  void corruptSwapFileWithOriginalSegmentsPresent_recoveryKeepsOriginals() throws IOException {
    Path path = tempDirectory.resolve("log");
    try (CompactedLog log = new CompactedLog(path, random, "segment.bytes", 1024)) {
      log.appendRandom(60);
      copyAtEveryStep(log.fixture);
      Map<Long, String> old = new TreeMap<>(log.contents);
      log.compact(offset -> offset % 2 == 0);

      Path copy = copies.get(0);
      byte[] bytes = Files.readAllBytes(file(copy, 0, ".log.cleaned"));
      bytes[bytes.length / 2] ^= 1;
      Files.write(file(copy, 0, ".log.swap"), bytes);
      assertRecovers(copy, old, old);
    }
  }

  private void assertRecovers(
      Path directory, Map<Long, String> retained, Map<Long, String> original) {
    Object[] settings = {"segment.bytes", 1024, "index.interval.bytes", 0};
    try (LeaderLogFixture fixture = LeaderLogFixture.open(directory, settings)) {
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThat(fixture.snapshot().damages()).as("%s", directory).isEmpty();
        Map<Long, String> read = CompactedLog.read(fixture.snapshot());
        assertThat(read).as("%s seed %s", directory, SEED).containsAllEntriesOf(retained);
        assertThat(original).as("%s seed %s", directory, SEED).containsAllEntriesOf(read);
        assertThat(leftovers(directory)).isEmpty();
        fixture.reopen();
      }
      fixture.log().compact((batch, record) -> retained.containsKey(record.offset()));
      long active = fixture.baseOffsets().get(fixture.baseOffsets().size() - 1);
      fixture.reopen();
      Map<Long, String> compacted = new TreeMap<>(original);
      compacted.keySet().removeIf(offset -> offset < active && !retained.containsKey(offset));
      assertThat(CompactedLog.read(fixture.snapshot())).isEqualTo(compacted);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void deleteSomeIndexes(Path directory) throws IOException {
    for (Path file : list(directory, ".*index")) {
      if (random.nextBoolean()) {
        Files.delete(file);
      }
    }
  }

  /** Returns the .log files of all segments but the active one, ordered by base offset. */
  private static List<Path> sealedLogFiles(Path directory) {
    List<Path> logs = list(directory, ".*[0-9].log");
    return logs.subList(0, logs.size() - 1);
  }

  private static List<Path> leftovers(Path directory) {
    return list(directory, ".*(cleaned|swap|deleted)");
  }

  private static List<Path> list(Path directory, String pattern) {
    try (var files = Files.list(directory)) {
      return files.filter(file -> file.toString().matches(pattern)).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path file(Path directory, long baseOffset, String suffix) {
    return SegmentNames.path(directory, baseOffset, suffix);
  }
}
