package io.whence.log.file;

import io.whence.model.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Kafka's file that holds the topic ID of a partition directory. Not thread-safe.
 *
 * <pre>
 *   version: 0
 *   topic_id: 8NzuRQeJQ86ZEfx73KWQQw
 * </pre>
 */
public final class PartitionMetadataFile {
  public static final String FILE_NAME = "partition.metadata";

  private static final String VERSION_LINE = "version: 0";
  private static final String TOPIC_ID = "topic_id: ";

  private final AtomicFile file;

  /** Creates a handle without accessing the file. */
  public PartitionMetadataFile(Path path) {
    file = new AtomicFile(path);
  }

  /**
   * Reads the topic ID; empty if the file is missing.
   *
   * @throws CorruptFileException if the file is malformed
   */
  public Optional<TopicId> read() throws IOException {
    return file.readText().map(this::parse);
  }

  private TopicId parse(String text) {
    List<String> lines = text.lines().toList();
    String version = lineAt(lines, 0);
    if (!version.equals(VERSION_LINE)) {
      throw corrupt(0, VERSION_LINE, version);
    }
    String id = lineAt(lines, 1);
    if (!id.startsWith(TOPIC_ID)) {
      throw corrupt(1, TOPIC_ID + "followed by the topic ID", id);
    }
    try {
      return TopicId.parse(id.substring(TOPIC_ID.length()));
    } catch (IllegalArgumentException e) {
      throw corrupt(1, "22 characters of URL-safe base64", id);
    }
  }

  private static String lineAt(List<String> lines, int index) {
    return index < lines.size() ? lines.get(index) : "";
  }

  private CorruptFileException corrupt(int index, String expected, String line) {
    return new CorruptFileException(file.path(), "line " + (index + 1), expected, "'" + line + "'");
  }

  /** Durably replaces the file. */
  public void write(TopicId topicId) throws IOException {
    file.writeText(VERSION_LINE + "\n" + TOPIC_ID + topicId);
  }
}
