package io.whence.source.archive;

import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Loads all partitions of an archive (a broker's log directories, opened read-only), with one task
 * per partition. Thread-safe.
 */
final class ArchiveLoader {
  private final String source;
  private final List<LogDirectory> directories;
  private final ArchiveOptions options;
  private final ArchiveProgress progress;
  private final Map<TopicPartition, List<LogDirectory>> directoriesByPartition =
      new TreeMap<>(LogDirectory.ORDER);
  private final AtomicInteger loadedCount = new AtomicInteger();

  ArchiveLoader(
      String source,
      List<LogDirectory> directories,
      ArchiveOptions options,
      ArchiveProgress progress) {
    this.source = source;
    this.directories = directories;
    this.options = options;
    this.progress = progress;
    for (LogDirectory directory : directories) {
      for (TopicPartition partition : directory.partitions().keySet()) {
        directoriesByPartition.computeIfAbsent(partition, key -> new ArrayList<>()).add(directory);
      }
    }
  }

  int partitionCount() {
    return directoriesByPartition.size();
  }

  /** Starts loading; completes when all partitions are loaded or have failed. */
  CompletableFuture<ArchivedTopics> start(Executor executor) {
    List<CompletableFuture<ArchivedPartition>> tasks = new ArrayList<>();
    directoriesByPartition.forEach(
        (partition, candidates) ->
            tasks.add(CompletableFuture.supplyAsync(() -> load(partition, candidates), executor)));
    return CompletableFuture.allOf(tasks.toArray(new CompletableFuture<?>[0]))
        .thenApply(
            ignored ->
                new ArchivedTopics(
                    source, directories, tasks.stream().map(CompletableFuture::join).toList()));
  }

  private ArchivedPartition load(TopicPartition partition, List<LogDirectory> candidates) {
    ArchivedPartition result =
        candidates.size() == 1
            ? loadFrom(candidates.get(0), partition)
            : ArchivedPartition.failed(partition, duplicatePartitionError(partition, candidates));
    if (result.failure() != null) {
      progress.failed(partition, result.failure());
    }
    progress.loaded(partition, loadedCount.incrementAndGet(), directoriesByPartition.size());
    return result;
  }

  private ArchivedPartition loadFrom(LogDirectory directory, TopicPartition partition) {
    @Nullable Path cache =
        options.cache().map(root -> cacheFor(root, directory.path(), partition)).orElse(null);
    return ArchivedPartition.load(
        partition,
        directory.path().resolve(partition.toString()),
        directory.loadOptions(partition, options, cache));
  }

  private static WhenceException duplicatePartitionError(
      TopicPartition partition, List<LogDirectory> candidates) {
    List<Path> paths =
        candidates.stream()
            .map(directory -> directory.path().resolve(partition.toString()))
            .toList();
    return WhenceException.of(
        ErrorReason.DAMAGED_LOG,
        partition
            + ": expected in one log directory, found in several: "
            + paths
            + "; remove all but one",
        "path",
        paths.get(0),
        "expected",
        "one directory",
        "found",
        paths);
  }

  /** Returns an index cache directory that is unique across partitions and log directories. */
  private static Path cacheFor(Path cacheDirectory, Path logDirectory, TopicPartition partition) {
    byte[] path =
        logDirectory.toAbsolutePath().normalize().toString().getBytes(StandardCharsets.UTF_8);
    return cacheDirectory
        .resolve(UUID.nameUUIDFromBytes(path).toString())
        .resolve(partition.toString());
  }
}
