package io.whence.log.archive;

import io.whence.log.file.SegmentNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Lists the .log files that a broker would load from a partition directory, by base offset. As in
 * broker recovery, {@code .deleted} and {@code .cleaned} files are ignored, and a complete {@code
 * .swap} file replaces the files that it covers. Read-only. Not thread-safe.
 */
public final class ArchivedSegments {
  private final TreeMap<Long, Path> logs = new TreeMap<>();
  private final TreeMap<Long, Path> swaps = new TreeMap<>();
  private final TreeMap<Long, Path> cleaned = new TreeMap<>();

  private ArchivedSegments() {}

  /**
   * Lists the segment files.
   *
   * @param nextOffset returns the offset after the last batch of a file
   */
  public static TreeMap<Long, Path> list(Path directory, ToLongFunction<Path> nextOffset)
      throws IOException {
    ArchivedSegments segments = new ArchivedSegments();
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(segments::add);
    }
    segments.swapIn(nextOffset);
    return segments.logs;
  }

  private void add(Path file) {
    String name = String.valueOf(file.getFileName());
    putIfNamed(logs, file, name, SegmentNames.LOG);
    putIfNamed(swaps, file, name, SegmentNames.LOG + SegmentNames.SWAP);
    for (String suffix : SegmentNames.SEGMENT_SUFFIXES) {
      putIfNamed(cleaned, file, name, suffix + SegmentNames.CLEANED);
    }
  }

  private static void putIfNamed(TreeMap<Long, Path> files, Path file, String name, String suffix) {
    OptionalLong baseOffset = SegmentNames.baseOffset(name, suffix);
    if (baseOffset.isPresent()) {
      files.put(baseOffset.getAsLong(), file);
    }
  }

  private void swapIn(ToLongFunction<Path> nextOffset) {
    if (!cleaned.isEmpty()) {
      // The log cleaner was interrupted. The .swap files at or above the first .cleaned file belong
      // to the same unfinished pass, so ignore them.
      swaps.tailMap(cleaned.firstKey(), true).clear();
    }
    if (swaps.isEmpty()) {
      return;
    }
    long end = swaps.values().stream().mapToLong(nextOffset).max().orElseThrow();
    logs.subMap(swaps.firstKey(), true, Math.max(swaps.firstKey(), end), false).clear();
    logs.putAll(swaps);
  }
}
