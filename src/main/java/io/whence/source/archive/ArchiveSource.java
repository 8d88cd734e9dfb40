package io.whence.source.archive;

import io.whence.log.preload.PreloadSource;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.LogSource;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceKind;
import io.whence.source.TopicInfo;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A read-only source over a Kafka broker's log directories, which it never modifies. An unreadable
 * partition does not affect the others. Thread-safe.
 */
public final class ArchiveSource implements LogSource, PreloadSource {
  private final String name;
  private final ArchiveOptions options;
  private final InstantSource clock;
  private final List<LogDirectory> directories;
  private final long openedAtMs;
  private final AtomicBoolean loading = new AtomicBoolean();

  private volatile @Nullable ArchivedTopics topics;

  private ArchiveSource(
      String name, ArchiveOptions options, InstantSource clock, List<LogDirectory> directories) {
    this.name = name;
    this.options = options;
    this.clock = clock;
    this.directories = List.copyOf(directories);
    this.openedAtMs = clock.millis();
  }

  /**
   * Lists the archive's directories and reads their checkpoint files, but no logs yet.
   *
   * @throws IllegalArgumentException if a path cannot be listed or is not a log directory; the
   *     message gives the path and what was expected
   */
  public static ArchiveSource open(String name, ArchiveOptions options, InstantSource clock) {
    List<LogDirectory> directories = new ArrayList<>();
    Set<Path> seen = new HashSet<>();
    for (Path path : options.logDirectories()) {
      if (!seen.add(path.toAbsolutePath().normalize())) {
        throw new IllegalArgumentException("archive directory " + path + ": given twice");
      }
      directories.add(LogDirectory.open(path, options.topics()));
    }
    return new ArchiveSource(name, options, clock, directories);
  }

  /**
   * Loads all partitions in parallel. May be called only once.
   *
   * @param executor runs the tasks that read files
   * @return a stage that completes when the source is ready; fails only if the executor fails to
   *     run the tasks
   */
  public CompletionStage<Void> load(Executor executor, ArchiveProgress progress) {
    if (!loading.compareAndSet(false, true)) {
      throw new IllegalStateException("archive '" + name + "' is already loaded");
    }
    ArchiveLoader load = new ArchiveLoader(name, directories, options, progress);
    long startMs = clock.millis();
    progress.started(name, load.partitionCount());
    try {
      return load.start(executor)
          .thenAccept(
              loaded -> {
                topics = loaded;
                progress.finished(name, load.partitionCount(), clock.millis() - startMs);
              });
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public SourceKind kind() {
    return SourceKind.ARCHIVE;
  }

  @Override
  public boolean isReady() {
    return topics != null;
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    directories.forEach(directory -> warnings.addAll(directory.warnings()));
    ArchivedTopics loaded = topics;
    if (loaded != null) {
      warnings.addAll(loaded.warnings());
      options.memory().timelines().warning().ifPresent(warnings::add);
    }
    return List.copyOf(warnings);
  }

  @Override
  public List<Log> preloadedLogs() {
    ArchivedTopics loaded = topics;
    return loaded == null ? List.of() : loaded.logs();
  }

  @Override
  public List<TopicInfo> topics() {
    return loaded().all();
  }

  @Override
  public TopicInfo topic(String topic) {
    return loaded().topic(topic).info();
  }

  @Override
  public PartitionLogs logs(String topic) {
    return loaded().topic(topic);
  }

  @Override
  public long stalenessMs() {
    return Math.max(0, clock.millis() - openedAtMs);
  }

  private ArchivedTopics loaded() {
    ArchivedTopics loaded = topics;
    if (loaded == null) {
      throw WhenceException.of(
          ErrorReason.NOT_READY,
          "archive '" + name + "' is still loading; retry later",
          "source",
          name);
    }
    return loaded;
  }
}
