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
 * Validates the entries of one offset commit request against their topics and partitions. These
 * checks do not depend on the committed offsets. Each topic is looked up only once. Not
 * thread-safe.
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
      Topic cached = topic(partition.topic());
      TopicInfo topic = cached.info();
      // Reuse the source's String instance of the topic name instead of the request's copy.
      TopicPartition canonicalPartition = new TopicPartition(topic.name(), partition.partition());
      LogSnapshot log = cached.logs().snapshot(partition.partition());
      requireTopicId(entry, topic.id());
      requireMetadataLength(entry, metadataMaxChars);
      return new EntryPrecheck(
          canonicalPartition, topic.id(), log.bounds(IsolationLevel.READ_UNCOMMITTED), null);
    } catch (WhenceException e) {
      return EntryPrecheck.rejected(partition, e);
    }
  }

  private Topic topic(String name) {
    Topic cached = topics.get(name);
    if (cached == null) {
      cached = new Topic(source.topic(name), source.logs(name));
      topics.put(name, cached);
    }
    return cached;
  }

  /**
   * Fails with {@code STALE_TOPIC} if the entry specifies a topic ID that differs from {@code id}.
   */
  static void requireTopicId(CommitEntry entry, @Nullable TopicId id) {
    TopicId expectedId = entry.topicId();
    if (expectedId != null && !expectedId.equals(id)) {
      throw staleTopicError(entry.partition(), id, "has ID " + id + ", not " + expectedId);
    }
  }

  static WhenceException staleTopicError(
      TopicPartition partition, @Nullable TopicId id, String problem) {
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
