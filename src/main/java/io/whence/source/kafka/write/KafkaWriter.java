package io.whence.source.kafka.write;

import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.kafka.protocol.produce.BatchProducer;
import io.whence.log.leader.AppendBatch;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.KafkaWait;
import io.whence.model.OffsetRange;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.SourceWriter;
import io.whence.source.TopicInfo;
import io.whence.source.kafka.replica.FollowedTopic;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;

/**
 * Writes to the topics of a Kafka source. Internal topics, and topics that the source's settings
 * exclude, cannot be changed. Thread-safe.
 */
public final class KafkaWriter implements SourceWriter, AutoCloseable {
  /**
   * The name prefix of Kafka's internal topics. The topic in which a Whence cluster stores its
   * shared state has the same prefix.
   */
  private static final String INTERNAL_PREFIX = "__";

  private static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final String source;
  private final TopicCatalog topics;
  private final TopicAdmin admin;
  private final RetryPolicy retries;
  private final BatchProducer producer;
  private final InstantSource clock;

  /** Takes ownership of the producer. */
  public KafkaWriter(
      String source,
      TopicCatalog topics,
      ReconnectingAdmin admin,
      BatchProducer producer,
      RetryPolicy retries,
      InstantSource clock) {
    this.source = source;
    this.topics = topics;
    this.admin = new TopicAdmin(admin, retries);
    this.retries = retries;
    this.producer = producer;
    this.clock = clock;
  }

  @Override
  public TopicInfo createTopic(String topic, int partitionCount, Map<String, String> config) {
    rejectInternal(topic);
    Optional<String> exclusion = topics.exclusionCause(topic);
    if (exclusion.isPresent()) {
      throw WhenceException.of(
          ErrorReason.INVALID_ARGUMENT,
          "topic: source '"
              + source
              + "' would not serve '"
              + topic
              + "' because "
              + exclusion.get(),
          "field",
          "topic",
          "value",
          topic);
    }
    try (KafkaWait unused = KafkaWait.begin()) {
      try {
        return startServing(admin.create(topic, partitionCount, config));
      } catch (TopicExistsException e) {
        // The client may ignore this error and use the topic immediately, so make the existing
        // topic visible to lookups first.
        TopicInfo existing = startServing(admin.describe(topic));
        throw WhenceException.of(
            ErrorReason.TOPIC_EXISTS,
            "topic '" + topic + "' already exists; delete it first, or choose another name",
            "topic",
            topic,
            "topic_id",
            existing.topicId().orElseThrow());
      }
    } catch (KafkaException e) {
      throw AdminErrors.withSetting(AdminErrors.of(source, topic, "create", "CREATE", e), config);
    }
  }

  public void connect() {
    producer.connect();
  }

  private TopicInfo startServing(TopicInfo topic) {
    admin.awaitLeaders(topic);
    topics.created(topic.name(), topic.topicId().orElseThrow(), topic.partitionCount());
    return topic;
  }

  @Override
  public TopicInfo deleteTopic(String name, Optional<TopicId> expected) {
    FollowedTopic topic = requireWritable(name);
    if (expected.isPresent() && !expected.get().equals(topic.id())) {
      throw WhenceException.of(
          ErrorReason.STALE_TOPIC,
          "topic_id: topic '%s' has ID %s, not %s; it may have been recreated"
              .formatted(name, topic.id(), expected.get()),
          "topic",
          name,
          "topic_id",
          topic.id());
    }
    try (KafkaWait unused = KafkaWait.begin()) {
      requireNotRecreated(topic, currentId(name, Deadline.in(retries.limit())).orElse(topic.id()));
      try {
        admin.delete(name, topic.id());
      } catch (UnknownTopicIdException e) {
        topics.deleted(name, topic.id());
        throw e;
      }
      topics.deleted(name, topic.id());
      return topic.info();
    } catch (KafkaException e) {
      throw AdminErrors.of(source, name, "delete", "DELETE", e);
    }
  }

  @Override
  public Map<String, String> fetchAppendSettings(String topic) {
    requireWritable(topic);
    try (KafkaWait unused = KafkaWait.begin()) {
      if (admin.deniesWrites(topic)) {
        throw WhenceException.of(
            ErrorReason.NOT_AUTHORIZED,
            "Kafka denies writes to topic '" + topic + "'; grant Whence's principal the WRITE ACL",
            "topic",
            topic);
      }
      return admin.fetchAppendSettings(topic);
    } catch (TopicAuthorizationException e) {
      return Map.of(); // Producing does not require DESCRIBE_CONFIGS.
    } catch (KafkaException e) {
      KafkaFault fault = KafkaFault.of(e);
      throw WhenceException.of(
          fault.reason(),
          "cannot read the settings of topic '" + topic + "': " + fault.message(),
          "topic",
          topic);
    }
  }

  @Override
  public CompletionStage<OffsetRange> append(TopicPartition partition, AppendBatch batch) {
    return append(partition, batch, Cancellation.NONE);
  }

  @Override
  public CompletionStage<OffsetRange> append(
      TopicPartition partition, AppendBatch batch, Cancellation cancellation) {
    return producer.send(
        topicId(partition),
        partition,
        batch.records(),
        batch.codec(),
        clock.millis(),
        cancellation);
  }

  @Override
  public long throttleTimeMs() {
    return producer.throttleTimeMs();
  }

  @Override
  public List<CompletableFuture<Long>> trim(List<Trim> trims, Cancellation cancellation) {
    Set<String> verifiedTopics = new HashSet<>();
    TrimBatch batch = new TrimBatch(source, admin, retries, cancellation);
    Deadline deadline = Deadline.in(retries.timeout(cancellation));
    List<CompletableFuture<Long>> results = new ArrayList<>();
    try (KafkaWait unused = KafkaWait.begin()) {
      for (Trim trim : trims) {
        try {
          cancellation.check();
          FollowedTopic topic = requireWritable(trim.partition().topic());
          topic.partitionIdentifier(trim.partition().partition());
          if (!verifiedTopics.contains(topic.name())) {
            TopicId current = currentId(topic.name(), deadline).orElse(null);
            if (current == null) {
              // The checks of the other topics would be outdated after the wait.
              batch.flush();
              verifiedTopics.clear();
              current = awaitCurrentId(topic.name(), deadline, cancellation);
            }
            requireNotRecreated(topic, current);
            verifiedTopics.add(topic.name());
          }
          results.add(batch.add(trim));
        } catch (WhenceException e) {
          results.add(CompletableFuture.failedFuture(e));
        }
      }
      batch.flush();
    }
    return results;
  }

  /**
   * Returns the topic's ID in Kafka, and waits while the brokers do not know the topic. A trim must
   * not be sent then, because the admin client would repeat it until a topic has that name again.
   */
  private TopicId awaitCurrentId(String name, Deadline deadline, Cancellation cancellation) {
    while (true) {
      Optional<TopicId> id = currentId(name, deadline);
      if (id.isPresent()) {
        return id.get();
      }
      cancellation.check();
      topics.require(name); // Throws once this node has seen the deletion.
      if (deadline.isExpired()) {
        throw WhenceException.of(
            ErrorReason.UNKNOWN_TOPIC,
            "cannot trim topic '" + name + "': Kafka reports that it does not exist",
            "source",
            source,
            "topic",
            name);
      }
      deadline.pause(RETRY_PAUSE_NANOS);
    }
  }

  private Optional<TopicId> currentId(String name, Deadline deadline) {
    try {
      return admin.currentId(name, deadline);
    } catch (KafkaException e) {
      KafkaFault fault = KafkaFault.of(e);
      throw WhenceException.of(
          fault.reason(),
          "cannot describe topic '" + name + "': " + fault.message(),
          "source",
          source,
          "topic",
          name);
    }
  }

  /**
   * Fails if the topic was recreated. DeleteRecords identifies a topic by name, so it would
   * otherwise apply offsets of the old topic to the new one.
   */
  private static void requireNotRecreated(FollowedTopic topic, TopicId current) {
    if (!current.equals(topic.id())) {
      throw WhenceException.of(
          ErrorReason.STALE_TOPIC,
          "topic '"
              + topic.name()
              + "' was recreated and the new topic is not replicated yet; retry after the next metadata refresh",
          "topic",
          topic.name(),
          "topic_id",
          current);
    }
  }

  private TopicId topicId(TopicPartition partition) {
    return requireWritable(partition.topic()).partitionIdentifier(partition.partition()).topicId();
  }

  private FollowedTopic requireWritable(String topic) {
    rejectInternal(topic);
    return topics.require(topic);
  }

  private static void rejectInternal(String topic) {
    if (topic.startsWith(INTERNAL_PREFIX)) {
      throw WhenceException.of(
          ErrorReason.INTERNAL_TOPIC,
          "topic: '"
              + topic
              + "' is read-only; names that start with __ are reserved for internal topics",
          "topic",
          topic);
    }
  }

  @Override
  public void close() {
    producer.close();
  }
}
