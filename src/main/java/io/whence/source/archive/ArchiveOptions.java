package io.whence.source.archive;

import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an archive, which is a broker's log directories opened read-only. Immutable.
 *
 * @param logDirectories one broker's {@code log.dirs}; at least one
 * @param salvage whether to serve the records that follow a corrupt part of a log, instead of
 *     treating the corruption as the log end, as a broker's log recovery would
 * @param topics selects the topics to serve; the pattern must match the whole topic name
 * @param cacheDirectory where indexes are cached across restarts, outside all log directories; null
 *     to disable the cache
 * @param memory the caches and memory limits shared by all logs of the process
 * @param events the listener that is notified when a read finds corruption
 */
public record ArchiveOptions(
    List<Path> logDirectories,
    boolean salvage,
    Pattern topics,
    @Nullable Path cacheDirectory,
    LogMemory memory,
    LogEvents events) {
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

  Optional<Path> cache() {
    return Optional.ofNullable(cacheDirectory);
  }
}
