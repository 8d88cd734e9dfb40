package io.whence.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Properties;
import java.util.UUID;

/** A broker's {@code log.dirs} and {@code metadata.log.dir}. Immutable. */
record KafkaDirectories(Path logDir, Path metadataDir) {

  /**
   * Creates the directories and any missing {@code meta.properties}, with matching cluster and node
   * IDs. Formatting needs nothing else for a static quorum.
   */
  void format() {
    Properties existing = load(logDir);
    if (existing.isEmpty()) {
      existing = load(metadataDir);
    }
    format(existing.getProperty("cluster.id", randomId()), existing.getProperty("node.id", "1"));
  }

  /** Formats the directories for a node of an existing cluster. */
  void format(String clusterId, String nodeId) {
    write(logDir, clusterId, nodeId);
    write(metadataDir, clusterId, nodeId);
  }

  /** Returns the ID of the node that the directories belong to. */
  String nodeId() {
    return load(logDir).getProperty("node.id");
  }

  private static void write(Path directory, String clusterId, String nodeId) {
    Path file = directory.resolve("meta.properties");
    String text =
        "version=1\ncluster.id=%s\nnode.id=%s\ndirectory.id=%s\n"
            .formatted(clusterId, nodeId, randomId());
    try {
      Files.createDirectories(directory);
      if (!Files.exists(file)) {
        Files.writeString(file, text);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Properties load(Path directory) {
    Properties properties = new Properties();
    Path file = directory.resolve("meta.properties");
    if (Files.exists(file)) {
      try (var reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
        properties.load(reader);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return properties;
  }

  /** Generates a cluster or directory ID. */
  static String randomId() {
    UUID id = UUID.randomUUID();
    ByteBuffer bytes =
        ByteBuffer.allocate(16)
            .putLong(id.getMostSignificantBits())
            .putLong(id.getLeastSignificantBits());
    String text = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    // Kafka never generates IDs with a leading dash, which its tools would parse as an option.
    return text.startsWith("-") ? "A" + text.substring(1) : text;
  }
}
