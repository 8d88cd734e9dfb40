package io.whence.log.leader;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.CheckpointLines;
import io.whence.log.segment.LogConfig;
import io.whence.model.TopicId;
import io.whence.model.TopicName;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The file that lists the topics of a data directory, in Kafka's checkpoint format. Each line has a
 * name, ID, partition count and settings. A topic with 0 partitions is being deleted. Not
 * thread-safe.
 */
public final class TopicsFile {
  public static final String FILE_NAME = "whence-topics";

  private static final int FIELDS = 4;

  public static final int MAX_PARTITIONS = 10_000;

  private static final String NO_SETTINGS = "-";

  private final AtomicFile file;

  /**
   * One topic.
   *
   * @param partitionCount 0 while the topic is being deleted
   * @param config the explicit settings, by their Kafka names
   */
  public record Entry(String name, TopicId id, int partitionCount, Map<String, String> config) {
    public Entry {
      config = Map.copyOf(config);
    }

    /** Returns whether the topic's directories have yet to be removed. */
    public boolean isDeleting() {
      return partitionCount == 0;
    }
  }

  /** Creates an instance for the given directory without accessing the file. */
  public TopicsFile(Path directory) {
    file = new AtomicFile(directory.resolve(FILE_NAME));
  }

  /**
   * Reads the topics. Returns an empty list if the file is missing.
   *
   * @throws CorruptFileException if the file is malformed
   */
  public List<Entry> read() throws IOException {
    List<Entry> entries = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (CheckpointLines.Line line : CheckpointLines.read(file, FIELDS)) {
      Entry entry =
          new Entry(nameOf(line), idOf(line), (int) line.number(2, MAX_PARTITIONS), configOf(line));
      if (!entry.isDeleting() && !names.add(entry.name())) {
        throw line.corrupt("unique topic names", "'" + entry.name() + "' again");
      }
      entries.add(entry);
    }
    return entries;
  }

  /** Durably replaces the contents of the file with the given topics. */
  public void write(Iterable<Entry> entries) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Entry entry : entries) {
      List<String> settings = new ArrayList<>();
      new TreeMap<>(entry.config()).forEach((key, value) -> settings.add(key + "=" + value));
      lines.add(
          entry.name()
              + " "
              + entry.id()
              + " "
              + entry.partitionCount()
              + " "
              + (settings.isEmpty() ? NO_SETTINGS : String.join(",", settings)));
    }
    CheckpointLines.write(file, lines);
  }

  private static String nameOf(CheckpointLines.Line line) {
    try {
      TopicName.requireValid(line.text(0));
      return line.text(0);
    } catch (IllegalArgumentException e) {
      throw line.corrupt("a topic name", "'" + line.text(0) + "'");
    }
  }

  private static TopicId idOf(CheckpointLines.Line line) {
    try {
      return TopicId.parse(line.text(1));
    } catch (IllegalArgumentException e) {
      throw line.corrupt("a topic id", "'" + line.text(1) + "'");
    }
  }

  private static Map<String, String> configOf(CheckpointLines.Line line) {
    if (line.text(3).equals(NO_SETTINGS)) {
      return Map.of();
    }
    Map<String, String> config = new LinkedHashMap<>();
    for (String setting : line.text(3).split(",", -1)) {
      int equals = setting.indexOf('=');
      if (equals < 0) {
        throw line.corrupt("settings as key=value", "'" + line.text(3) + "'");
      }
      config.put(setting.substring(0, equals), setting.substring(equals + 1));
    }
    try {
      return LogConfig.of(config).overrides();
    } catch (WhenceException e) {
      throw line.corrupt("valid topic settings", "'" + line.text(3) + "': " + e.getMessage());
    }
  }
}
