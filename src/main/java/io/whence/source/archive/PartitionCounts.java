package io.whence.source.archive;

import io.whence.log.archive.MetadataLog;
import io.whence.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Derives each topic's partition count from the partition directories, checkpoints and KRaft
 * metadata log of an archive (a broker's log directories, opened read-only). Without a metadata
 * log, the counts are lower bounds. Immutable.
 */
final class PartitionCounts {
  private final Map<String, Integer> localCounts = new HashMap<>();
  private final List<MetadataLog> metadata = new ArrayList<>();

  PartitionCounts(List<LogDirectory> directories, List<String> warnings) {
    for (LogDirectory directory : directories) {
      directory
          .hostedPartitions()
          .forEach(
              partition ->
                  localCounts.merge(partition.topic(), partition.partition() + 1, Math::max));
      directory.metadataLog().ifPresent(path -> metadata.add(MetadataLog.read(path, warnings)));
    }
  }

  /** Returns a topic's partition count, or 0 if nothing in the archive refers to the topic. */
  int of(String topic, @Nullable TopicId id) {
    return metadata.stream()
        .mapToInt(log -> log.partitionCount(topic, id))
        .reduce(localCounts.getOrDefault(topic, 0), Math::max);
  }
}
