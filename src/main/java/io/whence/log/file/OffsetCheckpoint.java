package io.whence.log.file;

import io.whence.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A Kafka checkpoint file with one offset per partition of a log directory, such as recovery
 * points, log start offsets or high watermarks. Each entry is {@code topic partition offset}. Not
 * thread-safe.
 */
public final class OffsetCheckpoint {
  /** Lists the recovery points. All records below a recovery point have been flushed to disk. */
  public static final String RECOVERY_POINT = "recovery-point-offset-checkpoint";

  /** Lists the log start offsets that are above the first segment's base offset. */
  public static final String LOG_START_OFFSET = "log-start-offset-checkpoint";

  public static final String HIGH_WATERMARK = "replication-offset-checkpoint";

  /** Lists the offsets up to which the log cleaner has compacted. */
  public static final String CLEANER = "cleaner-offset-checkpoint";

  private static final int FIELDS = 3;

  private final AtomicFile file;

  /** Creates a handle without accessing the file. */
  public OffsetCheckpoint(Path path) {
    file = new AtomicFile(path);
  }

  /**
   * Reads the offsets; empty if the file is missing. If a partition has several entries, the last
   * entry is used.
   *
   * @throws CorruptFileException if the file is malformed
   */
  public Map<TopicPartition, Long> read() throws IOException {
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    for (CheckpointLines.Line line : CheckpointLines.read(file, FIELDS)) {
      int partition = (int) line.number(1, Integer.MAX_VALUE);
      offsets.put(new TopicPartition(line.text(0), partition), line.number(2, Long.MAX_VALUE));
    }
    return Collections.unmodifiableMap(offsets);
  }

  /** Durably replaces the offsets. */
  public void write(Map<TopicPartition, Long> offsets) throws IOException {
    List<String> lines = new ArrayList<>();
    offsets.forEach(
        (partition, offset) ->
            lines.add(partition.topic() + " " + partition.partition() + " " + offset));
    CheckpointLines.write(file, lines);
  }
}
