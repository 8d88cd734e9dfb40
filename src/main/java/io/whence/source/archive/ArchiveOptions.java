package io.whence.source.archive;

import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The directories of an archive and how to read them. Immutable.
 *
 * @param logDirectories one broker's {@code log.dirs}; at least one
 * @param salvage whether to keep the data after corruption, instead of ending the log there as
 *     broker recovery would
 * @param topics the topics to serve; must match the whole name
 * @param cacheDirectory where indexes are cached across restarts, outside all log directories; null
 *     to disable the cache
 * @param memory the caches and budgets shared by all logs of the process
 * @param events notified of corruption that readers find
 */
public record ArchiveOptions(
    List<Path> logDirectories,
    boolean salvage,
    Pattern topics,
    @Nullable Path cacheDirectory,
    LogMemory memory,
    LogEvents events) {
  private static final Pattern ALL_TOPICS = Pattern.compile(".*");

  /** Rejects an empty directory list and a cache directory inside the archive. */
  public ArchiveOptions {
    logDirectories = List.copyOf(logDirectories);
    if (logDirectories.isEmpty()) {
      throw new IllegalArgumentException("an archive needs at least one log directory; none given");
    }
    if (cacheDirectory != null) {
      Path cache = cacheDirectory.toAbsolutePath().normalize();
      for (Path directory : logDirectories) {
        if (cache.startsWith(directory.toAbsolutePath().normalize())) {
          throw new IllegalArgumentException(
              "cache directory "
                  + cacheDirectory
                  + ": is inside the archive "
                  + directory
                  + ", which is read-only; choose a directory outside it");
        }
      }
    }
  }

  /** Returns options with defaults: all topics, no salvage, no cache. */
  public static ArchiveOptions of(List<Path> logDirectories) {
    return new ArchiveOptions(
        logDirectories, false, ALL_TOPICS, null, LogMemory.defaults(), LogEvents.NOOP);
  }

  public ArchiveOptions withCache(Path directory) {
    return new ArchiveOptions(logDirectories, salvage, topics, directory, memory, events);
  }

  public ArchiveOptions withSalvage(boolean enabled) {
    return new ArchiveOptions(logDirectories, enabled, topics, cacheDirectory, memory, events);
  }

  /** Returns a copy that serves only topics whose whole name matches. */
  public ArchiveOptions withTopics(Pattern pattern) {
    return new ArchiveOptions(logDirectories, salvage, pattern, cacheDirectory, memory, events);
  }

  public ArchiveOptions withEvents(LogEvents listener) {
    return new ArchiveOptions(logDirectories, salvage, topics, cacheDirectory, memory, listener);
  }

  Optional<Path> cache() {
    return Optional.ofNullable(cacheDirectory);
  }
}
