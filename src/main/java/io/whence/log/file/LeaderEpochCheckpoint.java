package io.whence.log.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A partition's leader epoch checkpoint, in Kafka's format. Each entry is {@code epoch
 * startOffset}, and both values increase. Not thread-safe.
 */
public final class LeaderEpochCheckpoint {
  public static final String FILE_NAME = "leader-epoch-checkpoint";

  private static final int FIELDS = 2;

  private final AtomicFile file;

  /** Creates a handle without accessing the file. */
  public LeaderEpochCheckpoint(Path path) {
    file = new AtomicFile(path);
  }

  /**
   * Reads the epochs, oldest first; empty if the file is missing.
   *
   * @throws CorruptFileException if the file is malformed or the entries do not increase
   */
  public List<EpochEntry> read() throws IOException {
    List<EpochEntry> entries = new ArrayList<>();
    for (CheckpointLines.Line line : CheckpointLines.read(file, FIELDS)) {
      EpochEntry entry =
          new EpochEntry((int) line.number(0, Integer.MAX_VALUE), line.number(1, Long.MAX_VALUE));
      if (!entries.isEmpty() && !isAfter(entry, entries.get(entries.size() - 1))) {
        throw line.corrupt("an epoch after " + entries.get(entries.size() - 1), entry.toString());
      }
      entries.add(entry);
    }
    return List.copyOf(entries);
  }

  /** Durably replaces the epochs. */
  public void write(List<EpochEntry> entries) throws IOException {
    List<String> lines = new ArrayList<>();
    for (EpochEntry entry : entries) {
      lines.add(entry.epoch() + " " + entry.startOffset());
    }
    CheckpointLines.write(file, lines);
  }

  private static boolean isAfter(EpochEntry entry, EpochEntry previous) {
    return entry.epoch() > previous.epoch() && entry.startOffset() > previous.startOffset();
  }
}
