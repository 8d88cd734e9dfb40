package io.whence.source.archive;

import io.whence.log.preload.PreloadSource;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.TopicInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The topics and partitions of an archive, which is a broker's log directories opened read-only.
 * Immutable.
 */
final class ArchivedTopics {
  private final String source;
  private final PartitionCounts counts;
  private final NavigableMap<String, ArchivedTopic> topics = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>();

  ArchivedTopics(
      String source, List<LogDirectory> directories, Collection<ArchivedPartition> loaded) {
    this.source = source;
    this.counts = new PartitionCounts(directories, warnings);
    NavigableMap<String, NavigableMap<Integer, ArchivedPartition>> partitions = new TreeMap<>();
    for (ArchivedPartition archived : loaded) {
      partitions
          .computeIfAbsent(archived.partition().topic(), topic -> new TreeMap<>())
          .put(archived.partition().partition(), archived);
    }
    partitions.forEach(
        (topic, byNumber) ->
            topics.put(topic, ArchivedTopic.of(source, topic, byNumber, counts, warnings)));
  }

  /** Returns the warnings of all partitions, sorted by topic and partition. */
  List<String> warnings() {
    return warnings;
  }

  List<TopicInfo> all() {
    return topics.values().stream().map(ArchivedTopic::info).toList();
  }

  /** Returns the logs that could be loaded. */
  List<PreloadSource.Log> logs() {
    return topics.values().stream().flatMap(topic -> topic.logs().stream()).toList();
  }

  ArchivedTopic topic(String name) {
    ArchivedTopic topic = topics.get(name);
    if (topic == null) {
      int count = counts.of(name, null);
      if (count > 0) {
        throw WhenceException.of(
            ErrorReason.UNKNOWN_TOPIC,
            "topic '"
                + name
                + "' is not in archive '"
                + source
                + "': its partitions were not copied, or whence.archive."
                + source
                + ".topics excludes it",
            "source",
            source,
            "topic",
            name,
            "partition_count",
            count);
      }
      throw WhenceException.of(
          ErrorReason.UNKNOWN_TOPIC,
          "topic '" + name + "' is not in archive '" + source + "'",
          "source",
          source,
          "topic",
          name);
    }
    return topic;
  }
}
