package io.whence.app;

import io.whence.app.config.WhenceConfig;
import io.whence.app.threads.NamedThreads;
import io.whence.commit.GroupOffsets;
import io.whence.commit.local.ArchivedGroupOffsets;
import io.whence.decode.RecordDecoder;
import io.whence.kafka.ReloadingSettings;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.source.LogSource;
import io.whence.source.archive.ArchiveOptions;
import io.whence.source.archive.ArchiveSource;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Opens an archive (a broker's log directories, read-only) and loads it on a temporary thread pool.
 */
final class ArchiveLifecycle implements SourceLifecycle {
  private static final Pattern ALL_TOPICS = Pattern.compile(".*");

  private final String name;
  private final WhenceConfig.ArchiveConfig config;
  private final Path cache;
  private final InstantSource clock;
  private final LogMemory memory;
  private final LogEvents events;
  private @Nullable GroupOffsets groups;

  /**
   * Performs no I/O; {@link #open} reads the archive.
   *
   * @param cache the directory for Whence's index files
   * @param events notified when a read detects corrupt data
   */
  ArchiveLifecycle(
      String name,
      WhenceConfig.ArchiveConfig config,
      Path cache,
      InstantSource clock,
      LogMemory memory,
      LogEvents events) {
    this.name = name;
    this.config = config;
    this.cache = cache;
    this.clock = clock;
    this.memory = memory;
    this.events = events;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String setting() {
    return "whence.archive." + name + ".dirs";
  }

  @Override
  public LogSource open() throws InterruptedException, ExecutionException {
    ArchiveOptions options =
        new ArchiveOptions(
            config.dirs(),
            config.salvage(),
            config.topics().map(Pattern::compile).orElse(ALL_TOPICS),
            cache,
            memory,
            events);
    ArchiveSource source = ArchiveSource.open(name, options, clock);
    ExecutorService loader =
        Executors.newFixedThreadPool(
            Runtime.getRuntime().availableProcessors(), new NamedThreads("whence-load-" + name));
    try {
      source.load(loader, new ArchiveProgressLogger(name)).toCompletableFuture().get();
    } finally {
      loader.shutdownNow();
    }
    groups = new ArchivedGroupOffsets(source);
    return source;
  }

  @Override
  public Optional<RecordDecoder> decoder() throws Exception {
    return RecordDecoderFactory.decoder(
        "whence.archive." + name, config.schemaRegistry(), ReloadingSettings.Source.EMPTY);
  }

  @Override
  public Optional<GroupOffsets> groupOffsets() {
    return Optional.ofNullable(groups);
  }

  @Override
  public void close() {
    // An archive is read-only, so there is nothing to flush.
  }
}
