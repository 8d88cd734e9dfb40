package io.whence.source.kafka.index;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.CheckpointLines;
import io.whence.log.file.CorruptFileException;
import io.whence.log.follower.FollowedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Stores the offset below which index retention deleted a replica's records. Without this offset, a
 * single future-dated record would make the deleted range appear to be within retention, so
 * backfill would fetch it again.
 */
final class RetentionFloor {
  private RetentionFloor() {}

  static void save(FollowedLog log, Duration retention) throws IOException {
    CheckpointLines.write(file(log), List.of(log.firstOffset() + " " + retention.toMillis()));
  }

  /** Returns whether the log's first offset was set by this retention period or a longer one. */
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
