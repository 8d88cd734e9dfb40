package io.whence.source.archive;

import io.whence.log.LogSnapshot;
import io.whence.log.preload.PreloadSource;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.PartitionLogs;
import io.whence.source.TopicInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.IntStream;

/** A topic in an archive (a broker's log directories, opened read-only). Immutable. */
final class ArchivedTopic implements PartitionLogs {
  private static final int MAX_PARTITIONS_IN_WARNING = 10;

  private final String source;
  private final TopicInfo info;

  /** Ascending partition numbers, with gaps where directories are missing. */
  private final int[] partitionNumbers;

  /** The partitions, in the same order as {@code partitionNumbers}. */
  private final ArchivedPartition[] partitions;

  private ArchivedTopic(
      String source, TopicInfo info, NavigableMap<Integer, ArchivedPartition> partitionsByNumber) {
    this.source = source;
    this.info = info;
    partitionNumbers = partitionsByNumber.keySet().stream().mapToInt(Integer::intValue).toArray();
    partitions = partitionsByNumber.values().toArray(new ArchivedPartition[0]);
  }

  /**
   * Assembles a topic from its partitions.
   *
   * @param source the archive's name
   * @param partitionsByNumber the partitions by number; at least one
   * @param warnings receives warnings for the operator
   */
  static ArchivedTopic of(
      String source,
      String topic,
      NavigableMap<Integer, ArchivedPartition> partitionsByNumber,
      PartitionCounts counts,
      List<String> warnings) {
    Set<TopicId> ids = new LinkedHashSet<>();
    for (ArchivedPartition archived : partitionsByNumber.values()) {
      if (archived.topicId() != null) {
        ids.add(archived.topicId());
      }
      warnings.addAll(archived.warnings());
    }
    if (ids.size() > 1) {
      // Directories of a deleted topic are mixed with those of the recreated topic, so no single ID
      // applies.
      warnings.add(topic + ": its partitions have different topic IDs: " + ids);
    }
    TopicId id = ids.size() == 1 ? ids.iterator().next() : null;
    int count = counts.of(topic, id);
    if (partitionsByNumber.size() < count) {
      List<Integer> missingPartitions =
          IntStream.range(0, count)
              .filter(number -> !partitionsByNumber.containsKey(number))
              .limit(MAX_PARTITIONS_IN_WARNING)
              .boxed()
              .toList();
      warnings.add(
          topic
              + ": the archive has "
              + partitionsByNumber.size()
              + " of "
              + count
              + " known partitions; missing "
              + missingPartitions
              + (partitionsByNumber.size() + missingPartitions.size() < count ? " and more" : ""));
    }
    return new ArchivedTopic(source, new TopicInfo(topic, id, count, Map.of()), partitionsByNumber);
  }

  TopicInfo info() {
    return info;
  }

  /** Returns the logs that could be loaded. */
  List<PreloadSource.Log> logs() {
    List<PreloadSource.Log> logs = new ArrayList<>();
    for (ArchivedPartition archived : partitions) {
      LogSnapshot log = archived.log();
      if (log != null) {
        logs.add(new PreloadSource.Log(archived.partition(), log));
      }
    }
    return logs;
  }

  @Override
  public int count() {
    return info.partitionCount();
  }

  @Override
  public LogSnapshot snapshot(int partition) {
    int index = index(partition);
    if (index < 0) {
      throw unknownPartition(partition);
    }
    return partitions[index].logOrThrow();
  }

  private int index(int partition) {
    boolean noneMissing =
        partition < partitionNumbers.length && partitionNumbers[partition] == partition;
    return noneMissing ? partition : Arrays.binarySearch(partitionNumbers, partition);
  }

  private WhenceException unknownPartition(int partition) {
    String message =
        partition < info.partitionCount()
            ? "the directory "
                + new TopicPartition(info.name(), partition)
                + " is not in archive '"
                + source
                + "'"
            : "topic '"
                + info.name()
                + "' has "
                + info.partitionCount()
                + " partitions in archive '"
                + source
                + "'; there is no partition "
                + partition;
    return WhenceException.of(
        ErrorReason.UNKNOWN_PARTITION,
        message,
        "source",
        source,
        "topic",
        info.name(),
        "partition",
        partition);
  }
}
