package io.whence.log.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashSet;

/**
 * Limits the number of open segment files, so that the file descriptor limit does not cap the
 * number of segments. Evicts with the clock (second chance) algorithm; a closed file reopens on
 * demand. Thread-safe. To avoid deadlock, do not call this class while holding a {@link
 * SegmentFile}'s lock.
 */
final class OpenFiles {
  private static final int MIN_LIMIT = 64;
  private static final int LIMIT_IF_UNKNOWN = 1024;

  /**
   * The process-wide instance. It uses at most half of the file descriptor limit, leaving the rest
   * for connections.
   */
  static final OpenFiles SHARED = new OpenFiles(processLimit());

  private final int limit;

  /** Ordered by when each file was last opened or considered for eviction, oldest first. */
  @GuardedBy("this")
  private final LinkedHashSet<SegmentFile> files = new LinkedHashSet<>();

  OpenFiles(int limit) {
    this.limit = limit;
  }

  private static int processLimit() {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      long half = system.getMaxFileDescriptorCount() / 2;
      return (int) Math.max(MIN_LIMIT, Math.min(half, Integer.MAX_VALUE));
    }
    return LIMIT_IF_UNKNOWN;
  }

  /** Registers an opened file and closes others if the limit is exceeded. */
  synchronized void opened(SegmentFile file) throws IOException {
    files.remove(file);
    files.add(file);
    // At most two passes: the first clears the used flags, the second closes the files.
    for (int tries = 2 * files.size(); tries > 0 && files.size() > limit; tries--) {
      SegmentFile oldest = files.iterator().next();
      files.remove(oldest);
      if (!oldest.closeIfIdle()) {
        files.add(oldest);
      }
    }
  }

  /** Forgets a file that will not be opened again. */
  synchronized void remove(SegmentFile file) {
    files.remove(file);
  }

  synchronized int count() {
    return files.size();
  }
}
