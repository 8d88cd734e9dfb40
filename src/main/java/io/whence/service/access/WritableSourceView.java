package io.whence.service.access;

import io.whence.auth.Permission;
import io.whence.log.leader.AppendBatch;
import io.whence.model.OffsetRange;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.InternalTopic;
import io.whence.source.TopicInfo;
import io.whence.source.WritableLogSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Authorizes writes to a source and audits topic changes. Thread safety: thread-safe. */
final class WritableSourceView extends SourceView implements WritableLogSource {
  private final WritableLogSource source;
  private final CallAccess access;

  WritableSourceView(WritableLogSource source, CallAccess access) {
    super(source, access);
    this.source = source;
    this.access = access;
  }

  @Override
  public TopicInfo createTopic(String topic, int partitionCount, Map<String, String> config) {
    access.require(Permission.ADMIN, resource(topic));
    TopicInfo created = source.createTopic(topic, partitionCount, config);
    audit("create-topic", topic, Map.of(), describe(created));
    return created;
  }

  @Override
  public TopicInfo deleteTopic(String topic, Optional<TopicId> expected) {
    access.require(Permission.ADMIN, resource(topic));
    TopicInfo deleted = source.deleteTopic(topic, expected);
    audit("delete-topic", topic, describe(deleted), Map.of());
    return deleted;
  }

  @Override
  public CompletionStage<OffsetRange> append(TopicPartition partition, AppendBatch batch) {
    access.require(Permission.WRITE, resource(partition.topic()));
    return source.append(partition, batch);
  }

  @Override
  public long trim(TopicPartition partition, long beforeOffset) {
    access.require(Permission.ADMIN, resource(partition.topic()));
    Map<TopicPartition, Long> before = logStart(partition);
    long after = source.trim(partition, beforeOffset);
    audit("trim", partition.topic(), before, Map.of(partition, after));
    return after;
  }

  @Override
  public Optional<InternalTopic> internalTopic(String name) {
    throw new UnsupportedOperationException("requests cannot write to internal topics");
  }

  @Override
  public InternalTopic createInternalTopic(
      String name, int partitionCount, Map<String, String> config) {
    throw new UnsupportedOperationException("requests cannot create internal topics");
  }

  private Map<TopicPartition, Long> logStart(TopicPartition partition) {
    try {
      return Map.of(partition, source.snapshot(partition).logStartOffset());
    } catch (WhenceException e) {
      return Map.of(); // The trim reports its own error.
    }
  }

  private void audit(String event, String topic, Map<?, ?> before, Map<?, ?> after) {
    access.audit(event, resource(topic)).with("before", before).with("after", after).write();
  }

  private static Map<String, Object> describe(TopicInfo topic) {
    return new TreeMap<>(
        Map.of(
            "topic_id",
            topic.topicId().map(TopicId::toString).orElse(""),
            "partitions",
            topic.partitionCount(),
            "config",
            new TreeMap<>(topic.config())));
  }
}
