package io.whence.source.kafka.replica;

import io.whence.log.file.AtomicFile;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Locates and deletes replica directories. Within a source's directory, each replica is stored in
 * {@code TOPIC_ID/TOPIC-PARTITION}.
 */
public final class ReplicaDirectories {
  private static final String TRASH = "deleted";

  private ReplicaDirectories() {}

  public static Path path(Path root, TopicId id, TopicPartition partition) {
    return root.resolve(id.toString()).resolve(partition.topic() + "-" + partition.partition());
  }

  /**
   * Returns the partitions of a topic that are on disk, after completing any deletion that a crash
   * interrupted.
   */
  public static List<Integer> storedPartitions(Path root, TopicId id, String topic)
      throws IOException {
    Path directory = root.resolve(id.toString());
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    deleteTree(directory.resolve(TRASH));
    Pattern name = Pattern.compile(Pattern.quote(topic) + "-(0|[1-9][0-9]{0,8})");
    try (Stream<Path> children = Files.list(directory)) {
      return children
          .map(child -> name.matcher(String.valueOf(child.getFileName())))
          .filter(Matcher::matches)
          .map(match -> Integer.valueOf(match.group(1)))
          .toList();
    }
  }

  /**
   * Deletes a closed replica. Its directory is renamed first, so that a crash cannot leave a log
   * with gaps.
   */
  public static void delete(Path root, TopicId id, TopicPartition partition) throws IOException {
    Path topicDirectory = root.resolve(id.toString());
    Path trash = topicDirectory.resolve(TRASH);
    deleteTree(trash); // A crash may have interrupted an earlier deletion.
    Files.move(path(root, id, partition), trash);
    AtomicFile.forceDirectory(topicDirectory);
    deleteTree(trash);
  }

  /** Deletes the closed replicas of a deleted topic. */
  public static void delete(Path root, TopicId id) throws IOException {
    deleteTree(root.resolve(id.toString()));
  }

  private static void deleteTree(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    List<Path> paths;
    try (Stream<Path> files = Files.walk(directory)) {
      paths = files.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : paths) {
      Files.deleteIfExists(path);
    }
  }
}
