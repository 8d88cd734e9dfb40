package io.whence.source.embedded;

import io.whence.log.LogSnapshot;
import io.whence.log.leader.PartitionLog;
import io.whence.log.leader.TopicsFile;
import io.whence.log.segment.LogConfig;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.PartitionLogs;
import io.whence.source.TopicInfo;
import java.util.List;

/**
 * A topic and its open logs. Immutable; the logs are thread-safe.
 *
 * @param entry the topic's entry in the file that lists all topics of the data directory
 * @param logs the logs, indexed by partition number
 */
record EmbeddedTopic(TopicsFile.Entry entry, LogConfig config, List<PartitionLog> logs)
    implements PartitionLogs {
  EmbeddedTopic {
    logs = List.copyOf(logs);
  }

  TopicInfo info() {
    return new TopicInfo(entry.name(), entry.id(), logs.size(), config.all());
  }

  @Override
  public int count() {
    return logs.size();
  }

  @Override
  public LogSnapshot snapshot(int partition) {
    return log(partition).snapshot();
  }

  PartitionLog log(int partition) {
    if (partition >= logs.size()) {
      throw WhenceException.of(
          ErrorReason.UNKNOWN_PARTITION,
          "partition "
              + partition
              + " of topic '"
              + entry.name()
              + "' does not exist; it has partitions 0 to "
              + (logs.size() - 1),
          "topic",
          entry.name(),
          "partition",
          partition,
          "partition_count",
          logs.size());
    }
    return logs.get(partition);
  }
}
