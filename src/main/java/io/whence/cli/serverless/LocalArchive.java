package io.whence.cli.serverless;

import io.whence.cli.output.BadInputException;
import io.whence.commit.local.ArchivedGroupOffsets;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.source.archive.ArchiveOptions;
import io.whence.source.archive.ArchiveProgress;
import io.whence.source.archive.ArchiveSource;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * Reads a broker's log directories directly, for a command that runs without a Whence server. The
 * directories are scanned each time the source is opened, and nothing is cached on disk.
 */
record LocalArchive(String name, List<Path> directories) implements LocalSource {
  @Override
  public OpenSources open(Pattern topics, boolean withGroups, LocalThreads threads) {
    // Do not load timestamp indexes into memory, because a command runs only a few lookups.
    LogMemory memory = new LogMemory(LogMemory.defaults().blocks(), timelineBytes -> false);
    ExecutorService loader =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors(), threads);
    try {
      ArchiveOptions options =
          new ArchiveOptions(directories, false, topics, null, memory, LogEvents.NOOP);
      ArchiveSource source = ArchiveSource.open(name, options, Clock.systemUTC());
      source.load(loader, ArchiveProgress.NOOP).toCompletableFuture().join();
      return new OpenSources(
          new SourceCatalog(List.of(source)), Map.of(name, new ArchivedGroupOffsets(source)));
    } catch (IllegalArgumentException e) {
      throw new BadInputException("--dir", String.valueOf(e.getMessage()));
    } finally {
      loader.shutdownNow();
    }
  }
}
