package io.whence.log.archive;

import io.whence.log.file.SegmentNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads the producer state snapshots of a partition directory. They are the only source of
 * information about transactions that began in deleted segments. Read-only and stateless.
 */
final class ProducerSnapshots {
  private ProducerSnapshots() {}

  /**
   * Finds the transactions that began before the first segment and were still open when the newest
   * valid snapshot was written. Returns the first offset of each, keyed by producer ID. A commit or
   * abort marker after the snapshot may have ended such a transaction.
   *
   * @param firstOffset the base offset of the first segment
   * @param logEndOffset the log end offset; snapshots at higher offsets were written before the log
   *     was truncated, and are ignored
   */
  static Map<Long, Long> transactionsOpenBefore(Path directory, long firstOffset, long logEndOffset)
      throws IOException {
    for (Path path : list(directory).headMap(logEndOffset, true).descendingMap().values()) {
      Optional<Map<Long, Long>> open = new ProducerSnapshotFile(path).readOpenTransactions();
      if (open.isPresent()) {
        Map<Long, Long> before = new TreeMap<>(open.get());
        before.values().removeIf(startOffset -> startOffset >= firstOffset);
        return before;
      }
    }
    return Map.of();
  }

  private static TreeMap<Long, Path> list(Path directory) throws IOException {
    TreeMap<Long, Path> snapshots = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      // Skip special files: opening a named pipe would block forever.
      files
          .filter(Files::isRegularFile)
          .forEach(
              file ->
                  SegmentNames.baseOffset(
                          String.valueOf(file.getFileName()), SegmentNames.PRODUCER_SNAPSHOT)
                      .ifPresent(offset -> snapshots.put(offset, file)));
    }
    return snapshots;
  }
}
