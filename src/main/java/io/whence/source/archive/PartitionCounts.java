package io.whence.source.archive;

import io.whence.log.archive.MetadataLog;
import io.whence.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The partition counts that an archive's directories, checkpoints and metadata log prove. Without a
 * metadata log they are lower bounds. Thread safety: immutable.
 */
final class PartitionCounts {
  private final Map<String, Integer> hosted = new HashMap<>();
  private final List<MetadataLog> metadata = new ArrayList<>();

  PartitionCounts(List<LogDirectory> directories, List<String> warnings) {
    for (LogDirectory directory : directories) {
      directory
          .hostedPartitions()
          .forEach(each -> hosted.merge(each.topic(), each.partition() + 1, Math::max));
      directory.metadataLog().ifPresent(path -> metadata.add(MetadataLog.read(path, warnings)));
    }
  }

  /** Returns the count, or 0 if the archive has no trace of the topic. */
  int of(String topic, @Nullable TopicId id) {
    return metadata.stream()
        .mapToInt(log -> log.partitionCount(topic, id))
        .reduce(hosted.getOrDefault(topic, 0), Math::max);
  }
}
