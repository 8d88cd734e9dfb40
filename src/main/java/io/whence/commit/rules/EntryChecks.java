package io.whence.commit.rules;

import io.whence.commit.CommitEntry;
import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.LogSource;
import io.whence.source.PartitionLogs;
import io.whence.source.TopicInfo;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the checks of one commit request that do not depend on the committed offsets. Looks up each
 * topic once. Not thread-safe.
 */
public final class EntryChecks {
  private final LogSource source;
  private final int metadataMaxChars;
  private final Map<String, Topic> topics = new HashMap<>();

  private record Topic(TopicInfo info, PartitionLogs logs) {}

  /** Creates the checks for one request. The metadata limit is in UTF-16 characters. */
  public EntryChecks(LogSource source, int metadataMaxChars) {
    this.source = source;
    this.metadataMaxChars = metadataMaxChars;
  }

  public EntryPrecheck check(CommitEntry entry) {
    TopicPartition partition = entry.partition();
    try {
      Topic found = topic(partition.topic());
      TopicInfo topic = found.info();
      TopicPartition known = new TopicPartition(topic.name(), partition.partition());
      LogSnapshot log = found.logs().snapshot(partition.partition());
      requireTopicId(entry, topic.id());
      requireMetadataLength(entry, metadataMaxChars);
      return new EntryPrecheck(
          known, topic.id(), log.bounds(IsolationLevel.READ_UNCOMMITTED), null);
    } catch (WhenceException e) {
      return EntryPrecheck.rejected(partition, e);
    }
  }

  private Topic topic(String name) {
    Topic known = topics.get(name);
    if (known == null) {
      known = new Topic(source.topic(name), source.logs(name));
      topics.put(name, known);
    }
    return known;
  }

  /** Fails with {@code STALE_TOPIC} if the entry has a different topic ID. */
  static void requireTopicId(CommitEntry entry, @Nullable TopicId id) {
    TopicId wanted = entry.topicId();
    if (wanted != null && !wanted.equals(id)) {
      throw stale(entry.partition(), id, "has ID " + id + ", not " + wanted);
    }
  }

  static WhenceException stale(TopicPartition partition, @Nullable TopicId id, String problem) {
    String message =
        "topic '"
            + partition.topic()
            + "' "
            + problem
            + ": it was deleted and recreated; resolve the offsets again and commit with the new "
            + "topic_id";
    return id == null
        ? WhenceException.of(ErrorReason.STALE_TOPIC, message, "topic", partition.topic())
        : WhenceException.of(
            ErrorReason.STALE_TOPIC, message, "topic", partition.topic(), "topic_id", id);
  }

  /** Fails with {@code METADATA_TOO_LARGE} if the entry's metadata exceeds the limit. */
  static void requireMetadataLength(CommitEntry entry, int metadataMaxChars) {
    int length = entry.metadata().length();
    if (length > metadataMaxChars) {
      throw WhenceException.of(
          ErrorReason.METADATA_TOO_LARGE,
          "metadata: has "
              + length
              + " UTF-16 characters; the limit is "
              + metadataMaxChars
              + " (whence.groups.metadata-max-chars)",
          "topic",
          entry.partition().topic(),
          "partition",
          entry.partition().partition(),
          "length",
          length,
          "limit",
          metadataMaxChars);
    }
  }
}
