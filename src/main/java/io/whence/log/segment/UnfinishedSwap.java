package io.whence.log.segment;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.SegmentIndexBuilder;
import io.whence.log.index.SegmentScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A compacted {@code .swap} segment whose installation was interrupted by a crash. Some or all of
 * the original segments and their index files may still exist. Not thread-safe.
 */
final class UnfinishedSwap {
  private final Path directory;
  private final long baseOffset;
  private final Path swapFile;

  UnfinishedSwap(Path directory, long baseOffset, Path swapFile) {
    this.directory = directory;
    this.baseOffset = baseOffset;
    this.swapFile = swapFile;
  }

  /**
   * Completes the swap. Safe to repeat after another crash.
   *
   * @param logs the segment files by base offset; updated to match the directory
   * @return a warning for the operator, if any
   */
  Optional<String> finish(NavigableMap<Long, Path> logs) throws IOException {
    SegmentScanner.Result scanned = scan();
    boolean intact = scanned.tail().isEmpty() && scanned.damages().isEmpty();
    if (!intact && logs.containsKey(baseOffset)) {
      // The original segments are deleted oldest first. The oldest one still exists, so all of them
      // do, and the corrupt swap file can be discarded.
      Files.delete(swapFile);
      AtomicFile.forceDirectory(directory);
      return Optional.of("deleted a corrupt swap file and kept the original segments: " + swapFile);
    }
    long endOffset = scanned.index().nextOffset();
    for (long old : List.copyOf(logs.subMap(baseOffset, endOffset).keySet())) {
      Files.delete(Objects.requireNonNull(logs.remove(old), "the segment file to replace"));
      LogSegment.deleteIndexes(directory, old);
    }
    LogSegment.deleteIndexes(directory, baseOffset);
    AtomicFile.forceDirectory(directory);
    Path log = SegmentNames.path(directory, baseOffset, SegmentNames.LOG);
    Files.move(swapFile, log, StandardCopyOption.ATOMIC_MOVE);
    AtomicFile.forceDirectory(directory);
    logs.put(baseOffset, log);
    return Optional.empty();
  }

  private SegmentScanner.Result scan() throws IOException {
    SegmentFile file = new SegmentFile(swapFile, false);
    try {
      SegmentIndexBuilder builder = new SegmentIndexBuilder(baseOffset, Integer.MAX_VALUE);
      builder.discardTimeline();
      return new SegmentScanner(
              file, file.size(), builder, SegmentScanner.OnFault.SKIP, OptionalLong.empty())
          .scan();
    } finally {
      file.close();
    }
  }
}
