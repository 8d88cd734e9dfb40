package io.whence.log.segment;

import io.whence.log.file.SegmentNames;
import io.whence.log.index.TimelineFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Cleans up a partition directory during recovery. Not thread-safe. */
public final class PartitionFiles {
  private final Path directory;
  private final List<String> leftoverSuffixes;
  private final Consumer<String> onWarning;
  private final TreeMap<Long, Path> logs = new TreeMap<>();
  private final TreeMap<Long, Path> swaps = new TreeMap<>();
  private final TreeSet<Long> indexBaseOffsets = new TreeSet<>();
  private final List<Path> leftovers = new ArrayList<>();

  private PartitionFiles(
      Path directory, List<String> leftoverSuffixes, Consumer<String> onWarning) {
    this.directory = directory;
    this.leftoverSuffixes = leftoverSuffixes;
    this.onWarning = onWarning;
  }

  /**
   * Deletes leftover files and finishes interrupted compactions.
   *
   * @return a mutable map of the remaining segment files by base offset
   */
  public static TreeMap<Long, Path> cleanAndListLogs(
      Path directory, List<String> leftoverSuffixes, Consumer<String> onWarning)
      throws IOException {
    PartitionFiles files = new PartitionFiles(directory, leftoverSuffixes, onWarning);
    try (Stream<Path> directoryEntries = Files.list(directory)) {
      directoryEntries.forEach(files::classify);
    }
    files.clean();
    return files.logs;
  }

  private void classify(Path file) {
    String name = String.valueOf(file.getFileName());
    SegmentNames.baseOffset(name, SegmentNames.LOG).ifPresent(base -> logs.put(base, file));
    SegmentNames.baseOffset(name, SegmentNames.LOG + SegmentNames.SWAP)
        .ifPresent(base -> swaps.put(base, file));
    for (String suffix : LogSegment.INDEX_SUFFIXES) {
      SegmentNames.baseOffset(name, suffix).ifPresent(indexBaseOffsets::add);
    }

    if (name.endsWith(TimelineFile.OBSOLETE_SUFFIX)
        || leftoverSuffixes.stream().anyMatch(name::endsWith)) {
      leftovers.add(file);
    }
  }

  private void clean() throws IOException {
    for (Path leftover : leftovers) {
      Files.deleteIfExists(leftover);
    }
    for (Map.Entry<Long, Path> swap : swaps.entrySet()) {
      new UnfinishedSwap(directory, swap.getKey(), swap.getValue())
          .finish(logs)
          .ifPresent(onWarning);
    }
    indexBaseOffsets.removeAll(logs.keySet());
    for (long baseOffset : indexBaseOffsets) {
      LogSegment.deleteIndexes(directory, baseOffset);
    }
  }

  /**
   * Deletes the segments that are entirely below the log start offset, except for the last segment.
   * Such segments remain if the server stopped while it was trimming (deleting the oldest records
   * of) the log.
   *
   * @param logs the segment files by base offset; deleted files are removed from the map
   */
  public static void finishTrim(Path directory, TreeMap<Long, Path> logs, long logStartOffset)
      throws IOException {
    while (logs.size() > 1 && logs.higherKey(logs.firstKey()) <= logStartOffset) {
      Map.Entry<Long, Path> oldest = logs.pollFirstEntry();
      Files.delete(oldest.getValue());
      LogSegment.deleteIndexes(directory, oldest.getKey());
    }
  }
}
