package io.whence.source.kafka.index;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.CheckpointLines;
import io.whence.log.file.CorruptFileException;
import io.whence.log.follower.FollowedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Stores a replica's retention floor, which is the offset below which Whence's own retention has
 * deleted the replica's records. Without this offset, a single deleted record with a future
 * timestamp would make the deleted range appear to be within the retention period, and the range
 * would be downloaded again.
 */
final class RetentionFloor {
  private RetentionFloor() {}

  static void save(FollowedLog log, Duration retention) throws IOException {
    CheckpointLines.write(file(log), List.of(log.firstOffset() + " " + retention.toMillis()));
  }

  /**
   * Returns whether the log starts at the stored floor, and that floor was saved with a retention
   * period at least as long as {@code retention}.
   */
  static boolean isReached(FollowedLog log, Duration retention) {
    try {
      return CheckpointLines.read(file(log), 2).stream()
          .anyMatch(
              line ->
                  line.number(0, Long.MAX_VALUE) == log.firstOffset()
                      && line.number(1, Long.MAX_VALUE) >= retention.toMillis());
    } catch (IOException | CorruptFileException e) {
      return false; // At worst, the range is fetched once more and the file is rewritten.
    }
  }

  private static AtomicFile file(FollowedLog log) {
    return new AtomicFile(log.directory().resolve("index-floor"));
  }
}
