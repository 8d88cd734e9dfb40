package io.whence.source.archive;

import io.whence.log.archive.ArchiveLoadOptions;
import io.whence.log.file.CleanShutdownMarker;
import io.whence.log.file.CorruptFileException;
import io.whence.log.file.OffsetCheckpoint;
import io.whence.log.leader.TopicsFile;
import io.whence.model.TopicPartition;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One log directory of an archive (a broker's log directories, opened read-only), with its
 * partitions and checkpoints. Each of a broker's log directories has its own checkpoint files.
 * Immutable.
 */
final class LogDirectory {
  static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  /** The KRaft metadata log. Like a broker, Whence does not load it as a topic. */
  private static final String CLUSTER_METADATA = "__cluster_metadata";

  /** The directory in which brokers cache the indexes of tiered segments. */
  private static final String REMOTE_INDEX_CACHE = "remote-log-index-cache";

  private static final List<String> LOG_DIRECTORY_FILES =
      List.of(
          "meta.properties",
          CleanShutdownMarker.FILE_NAME,
          OffsetCheckpoint.RECOVERY_POINT,
          OffsetCheckpoint.HIGH_WATERMARK);

  /** Suffixes of the directories that a broker does not serve. */
  private static final List<String> IGNORED_SUFFIXES = List.of("-delete", "-future", "-stray");

  private static final Pattern PARTITION_NAME =
      Pattern.compile("([a-zA-Z0-9._-]{1,249})-(0|[1-9][0-9]{0,9})");

  private final Path path;
  private final Map<TopicPartition, Path> partitions = new TreeMap<>(ORDER);
  private final List<String> warnings = new ArrayList<>();
  private final List<TopicPartition> partitionsOnDisk = new ArrayList<>();
  private final boolean cleanShutdown;
  private final Map<TopicPartition, Long> recoveryPoints;
  private final Map<TopicPartition, Long> logStartOffsets;
  private final Map<TopicPartition, Long> highWatermarks;
  private final Map<TopicPartition, Long> cleanedOffsets;
  private final boolean embedded;

  private LogDirectory(Path path, Pattern topics) {
    this.path = path;
    list(topics);
    cleanShutdown = new CleanShutdownMarker(path).exists();
    recoveryPoints = readCheckpoint(OffsetCheckpoint.RECOVERY_POINT, "validating all segments");
    logStartOffsets =
        readCheckpoint(OffsetCheckpoint.LOG_START_OFFSET, "each log starts at its first segment");
    cleanedOffsets =
        readCheckpoint(OffsetCheckpoint.CLEANER, "compaction may be reported as missing segments");
    embedded = Files.exists(path.resolve(TopicsFile.FILE_NAME));
    // In a directory written by Whence itself (the embedded source), the high watermark checkpoint
    // is updated only at shutdown, so it may describe a topic that has since been deleted. The
    // checkpoint is therefore ignored.
    highWatermarks =
        embedded
            ? Map.of()
            : readCheckpoint(OffsetCheckpoint.HIGH_WATERMARK, "missing segments may go undetected");
  }

  /**
   * Lists a log directory and reads its checkpoint files.
   *
   * @param topics the topics to serve
   * @throws IllegalArgumentException if the path is not a log directory; the message gives the path
   *     and the reason
   */
  static LogDirectory open(Path path, Pattern topics) {
    if (!Files.exists(path)) {
      throw invalidDirectory(path, "does not exist", null);
    }
    if (!Files.isDirectory(path)) {
      throw invalidDirectory(path, "is not a directory", null);
    }
    return new LogDirectory(path, topics);
  }

  private void list(Pattern topics) {
    boolean isLogDirectory = false;
    boolean hasSegmentFiles = false;
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
      for (Path entry : entries) {
        String name = String.valueOf(entry.getFileName());
        isLogDirectory |= LOG_DIRECTORY_FILES.contains(name);
        hasSegmentFiles |= name.endsWith(".log") || name.endsWith(".timeindex");
        if (Files.isDirectory(entry)) {
          isLogDirectory |= addDirectory(entry, name, topics);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      throw invalidDirectory(path, "cannot be listed (" + e + ")", e);
    }
    if (!isLogDirectory) {
      Optional<Path> nested = DirectoryProbe.findNested(path, LOG_DIRECTORY_FILES);
      if (nested.isPresent()) {
        throw invalidDirectory(path, "is a parent of a log directory; use " + nested.get(), null);
      }
      throw invalidDirectory(
          path,
          hasSegmentFiles
              ? "is a partition directory; use its parent"
              : "contains neither meta.properties nor partitions (<topic>-<number>)",
          null);
    }
  }

  /**
   * Registers a subdirectory. Returns true if the subdirectory is of a kind that Kafka creates,
   * which identifies the parent as a log directory.
   */
  private boolean addDirectory(Path directory, String name, Pattern topics) {
    if (name.equals(REMOTE_INDEX_CACHE)) {
      return true;
    }
    Optional<String> ignoredSuffix = IGNORED_SUFFIXES.stream().filter(name::endsWith).findFirst();
    if (ignoredSuffix.isPresent()) {
      warnings.add(directory + ": ignored because of its suffix " + ignoredSuffix.get());
      return true;
    }
    Optional<TopicPartition> partition = parsePartition(name);
    if (partition.isEmpty()) {
      warnings.add(directory + ": ignored because it is not named <topic>-<partition>");
      return false;
    }
    if (!DirectoryProbe.mayBePartition(directory)) {
      warnings.add(directory + ": ignored because it contains no partition files");
      return false;
    }
    partitionsOnDisk.add(partition.get());
    String topic = partition.get().topic();
    if (!topic.equals(CLUSTER_METADATA) && topics.matcher(topic).matches()) {
      partitions.put(partition.get(), directory);
    }
    return true;
  }

  /**
   * Reads a checkpoint file. A malformed file is ignored, as it is by a broker, and {@code
   * consequence} is included in the warning.
   */
  private Map<TopicPartition, Long> readCheckpoint(String name, String consequence) {
    try {
      return new OffsetCheckpoint(path.resolve(name)).read();
    } catch (CorruptFileException | IOException e) {
      warnings.add(e.getMessage() + "; ignoring this checkpoint file: " + consequence);
      return Map.of();
    }
  }

  private static IllegalArgumentException invalidDirectory(
      Path path, String reason, @Nullable Throwable cause) {
    return new IllegalArgumentException(
        "archive directory "
            + path
            + ": "
            + reason
            + "; expected a log directory (log.dirs) of a stopped broker, or a copy",
        cause);
  }

  Path path() {
    return path;
  }

  /** Returns the directories of the partitions, by topic and number. */
  Map<TopicPartition, Path> partitions() {
    return partitions;
  }

  /**
   * Returns every partition with a directory or a checkpoint entry, including the partitions that
   * Whence does not serve.
   */
  Stream<TopicPartition> hostedPartitions() {
    return Stream.of(partitionsOnDisk, recoveryPoints.keySet(), highWatermarks.keySet())
        .flatMap(Collection::stream);
  }

  Optional<Path> metadataLog() {
    return Optional.of(path.resolve(CLUSTER_METADATA + "-0")).filter(Files::isDirectory);
  }

  List<String> warnings() {
    return warnings;
  }

  /**
   * Returns the options for loading a partition.
   *
   * @param cacheDirectory where the partition's indexes are cached; null to disable the cache
   */
  ArchiveLoadOptions loadOptions(
      TopicPartition partition, ArchiveOptions options, @Nullable Path cacheDirectory) {
    return new ArchiveLoadOptions(
        cleanShutdown,
        logStartOffsets.get(partition),
        recoveryPoints.get(partition),
        highWatermarks.get(partition),
        cleanedOffset(partition),
        options.salvage(),
        cacheDirectory,
        options.memory(),
        options.events());
  }

  /**
   * Returns the offset below which a partition may have been compacted. The embedded source
   * compacts its offsets topic without writing a cleaner checkpoint.
   */
  private long cleanedOffset(TopicPartition partition) {
    return embedded && partition.topic().equals("__consumer_offsets")
        ? Long.MAX_VALUE
        : cleanedOffsets.getOrDefault(partition, 0L);
  }

  /** Parses {@code topic-partition}; empty for any other name. */
  private static Optional<TopicPartition> parsePartition(String name) {
    Matcher matcher = PARTITION_NAME.matcher(name);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(new TopicPartition(matcher.group(1), Integer.parseInt(matcher.group(2))));
    } catch (NumberFormatException e) {
      return Optional.empty(); // The partition number overflows an int.
    }
  }
}
