package io.whence.source.embedded;

import io.whence.log.file.PartitionMetadataFile;
import io.whence.log.leader.DataDirectory;
import io.whence.log.leader.PartitionLog;
import io.whence.log.leader.PartitionLogLoader;
import io.whence.log.leader.TopicsFile;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.TopicId;
import io.whence.model.TopicName;
import io.whence.model.TopicPartition;
import io.whence.source.FirstFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates, opens and removes the directories of topics. Thread-safe. */
final class TopicDirectories {
  private final DataDirectory dataDirectory;
  private final LogEnvironment environment;
  private final Executor openExecutor;

  TopicDirectories(DataDirectory dataDirectory, LogEnvironment environment, Executor openExecutor) {
    this.dataDirectory = dataDirectory;
    this.environment = environment;
    this.openExecutor = openExecutor;
  }

  /** Creates the directories of a new topic, and removes them again on failure. */
  EmbeddedTopic create(TopicsFile.Entry entry) throws IOException {
    List<TopicPartition> partitions = partitions(entry);
    for (TopicPartition partition : partitions) {
      removeEmptyLeftover(dataDirectory.partitionPath(partition));
    }
    dataDirectory.removeCheckpoints(partitions);
    try {
      return open(entry);
    } catch (IOException | RuntimeException e) {
      deleteAfterFailedCreate(partitions, e);
      throw e;
    }
  }

  private static void removeEmptyLeftover(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    if (!EmptyPartition.isEmptyPartition(directory)) {
      throw new IOException(
          directory + ": contains records of an unknown topic; move it out of the data directory");
    }
    delete(directory);
  }

  private void deleteAfterFailedCreate(List<TopicPartition> partitions, Exception cause) {
    try {
      for (TopicPartition partition : partitions) {
        delete(dataDirectory.partitionPath(partition));
      }
    } catch (IOException e) {
      cause.addSuppressed(e); // The directories are empty, so the next startup deletes them.
    }
  }

  /** Opens all logs of a topic, creating any that are missing. */
  EmbeddedTopic open(TopicsFile.Entry entry) throws IOException {
    LogConfig config = configOf(entry);
    Map<Integer, PartitionLog> logs = new ConcurrentSkipListMap<>();
    try {
      FirstFailure.runInParallel(
          partitions(entry),
          openExecutor,
          partition -> logs.put(partition.partition(), openLog(entry, partition, config)));
    } catch (IOException | RuntimeException e) {
      for (PartitionLog log : logs.values()) {
        log.closeForDeletion();
      }
      throw e;
    }
    return new EmbeddedTopic(entry, config, List.copyOf(logs.values()));
  }

  /**
   * Returns a topic's settings. Internal topics allow batches that are larger than a segment,
   * because the server cannot always split them.
   */
  private static LogConfig configOf(TopicsFile.Entry entry) {
    LogConfig config = LogConfig.of(entry.config());
    return TopicName.isInternal(entry.name()) ? config.withLargeBatches() : config;
  }

  private PartitionLog openLog(TopicsFile.Entry entry, TopicPartition partition, LogConfig config)
      throws IOException {
    Path directory = dataDirectory.partitionPath(partition);
    Files.createDirectories(directory);
    Path file = directory.resolve(PartitionMetadataFile.FILE_NAME);
    PartitionMetadataFile metadata = new PartitionMetadataFile(file);
    Optional<TopicId> storedId = metadata.read();
    if (storedId.isEmpty()) {
      metadata.write(entry.id());
    } else if (!storedId.get().equals(entry.id())) {
      throw new IOException(
          file
              + ": expected the topic id "
              + entry.id()
              + ", as in the file "
              + TopicsFile.FILE_NAME
              + ", found "
              + storedId.get());
    }
    return PartitionLogLoader.open(
        directory,
        partition,
        config,
        environment,
        dataDirectory.recoveryPoint(partition),
        dataDirectory.logStartOffset(partition));
  }

  /** Removes the remaining directories of a deleted topic. */
  void remove(TopicsFile.Entry entry) throws IOException {
    List<TopicPartition> removed = new ArrayList<>();
    for (Path directory : partitionDirectories()) {
      if (belongsTo(entry, directory)) {
        String number = fileName(directory).substring(entry.name().length() + 1);
        removed.add(new TopicPartition(entry.name(), Integer.parseInt(number)));
      }
    }
    // Remove the checkpoints first. Otherwise, a recreated topic could inherit the deleted topic's
    // log start offset.
    dataDirectory.removeCheckpoints(removed);
    for (TopicPartition partition : removed) {
      delete(dataDirectory.partitionPath(partition));
    }
  }

  /**
   * Returns whether a directory belongs to a topic. Compares the topic ID as well as the name,
   * because the topic may have been recreated.
   */
  private static boolean belongsTo(TopicsFile.Entry entry, Path directory) throws IOException {
    return EmptyPartition.topicOf(fileName(directory)).filter(entry.name()::equals).isPresent()
        && new PartitionMetadataFile(directory.resolve(PartitionMetadataFile.FILE_NAME))
            .read()
            .filter(entry.id()::equals)
            .isPresent();
  }

  /**
   * Deletes a partition directory. The partition.metadata file is deleted last, so that the
   * directory's topic can still be identified after a crash.
   */
  private static void delete(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    List<Path> files;
    try (Stream<Path> entries = Files.list(directory)) {
      files = entries.toList();
    }
    Path metadataFile = directory.resolve(PartitionMetadataFile.FILE_NAME);
    for (Path file : files) {
      if (!file.equals(metadataFile)) {
        Files.deleteIfExists(file);
      }
    }
    Files.deleteIfExists(metadataFile);
    Files.deleteIfExists(directory);
  }

  /**
   * Deletes partition directories left by interrupted topic creations.
   *
   * @param existingPartitions the partitions of existing topics
   * @return the directories that belong to no existing topic but were not deleted, because they may
   *     contain records
   */
  List<Path> deleteEmptyOrphanDirectories(Set<TopicPartition> existingPartitions)
      throws IOException {
    Set<String> names =
        existingPartitions.stream()
            .map(TopicPartition::toString)
            .collect(Collectors.toUnmodifiableSet());
    List<Path> keptDirectories = new ArrayList<>();
    for (Path directory : partitionDirectories()) {
      if (names.contains(fileName(directory))) {
        continue;
      }
      if (EmptyPartition.isEmptyPartition(directory)) {
        delete(directory);
      } else {
        keptDirectories.add(directory);
      }
    }
    return keptDirectories;
  }

  private List<Path> partitionDirectories() throws IOException {
    try (Stream<Path> directories = Files.list(dataDirectory.path())) {
      return directories.filter(Files::isDirectory).sorted().toList();
    }
  }

  private static List<TopicPartition> partitions(TopicsFile.Entry entry) {
    return IntStream.range(0, entry.partitionCount())
        .mapToObj(partition -> new TopicPartition(entry.name(), partition))
        .toList();
  }

  private static String fileName(Path path) {
    return String.valueOf(path.getFileName());
  }
}
