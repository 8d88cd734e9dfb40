package io.whence.source.archive;

import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.testkit.Fixture;
import io.whence.testkit.Fixture.Partition;
import io.whence.testkit.Fixtures;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** Opens archives for tests and compares them with fixtures. */
public final class Archives {
  static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochMilli(1_800_000_000_000L));

  private static final Pattern ALL_TOPICS = Pattern.compile(".*");

  private Archives() {}

  /** Returns the default options: all topics, no salvage and no cache. */
  public static ArchiveOptions options(Path... logDirectories) {
    return new ArchiveOptions(
        List.of(logDirectories), false, ALL_TOPICS, null, LogMemory.defaults(), LogEvents.NOOP);
  }

  public static ArchiveOptions withTopics(Path archive, Pattern topics) {
    return new ArchiveOptions(
        List.of(archive), false, topics, null, LogMemory.defaults(), LogEvents.NOOP);
  }

  static ArchiveOptions withCache(Path archive, Path cache) {
    return new ArchiveOptions(
        List.of(archive), false, ALL_TOPICS, cache, LogMemory.defaults(), LogEvents.NOOP);
  }

  static ArchiveOptions withEvents(Path archive, LogEvents events) {
    return new ArchiveOptions(
        List.of(archive), false, ALL_TOPICS, null, LogMemory.defaults(), events);
  }

  static ArchiveOptions salvaging(ArchiveOptions base) {
    return new ArchiveOptions(
        base.logDirectories(),
        true,
        base.topics(),
        base.cacheDirectory(),
        base.memory(),
        base.events());
  }

  static ArchiveSource load(Path... logDirectories) {
    return load(options(logDirectories));
  }

  /** Opens an archive and loads it on two threads. */
  static ArchiveSource load(ArchiveOptions options) {
    ArchiveSource source = ArchiveSource.open("archive", options, CLOCK);
    load(source, ArchiveProgress.NOOP);
    return source;
  }

  static void load(ArchiveSource source, ArchiveProgress progress) {
    ExecutorService executor = Executors.newFixedThreadPool(2);
    try {
      source.load(executor, progress).toCompletableFuture().get(60, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(e);
    } finally {
      executor.shutdownNow();
    }
  }

  static LogComparison comparison(ArchiveSource source, String fixture, Partition partition) {
    return new LogComparison(
        fixture + " " + partition.dir(),
        source.snapshot(partition.topicPartition()),
        Fixtures.oracle(fixture, partition));
  }

  /**
   * Compares all recorded results, and some random lookups, for every partition.
   *
   * @return the number of comparisons
   */
  static int assertMatchesFixture(String fixture, ArchiveSource source, Random random) {
    int compared = 0;
    Fixture expected = Fixtures.load(fixture);
    for (Partition partition : expected.partitions()) {
      LogComparison comparison = comparison(source, fixture, partition);
      comparison.bounds(partition);
      compared += comparison.compareNamedPositions();
      compared += comparison.compareRecordedQueries(partition.queries());
      compared += comparison.random(random, 5);
    }
    return compared;
  }
}
