package io.whence.source.kafka.write;

import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFailureText;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.TopicIds;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.model.TopicId;
import io.whence.source.SourceWriter;
import io.whence.source.TopicInfo;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * The blocking AdminClient calls that {@link KafkaWriter} uses. They throw {@link KafkaException}.
 * Thread-safe.
 */
final class TopicAdmin {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final String APPEND_SETTINGS =
      "(cleanup|compression|retention|message.timestamp|max.message)[.].*|segment.bytes";

  private final ReconnectingAdmin admin;
  private final Duration timeout;
  private final int timeoutMs;

  TopicAdmin(ReconnectingAdmin admin, RetryPolicy retries) {
    this.admin = admin;
    this.timeout = retries.limit();
    this.timeoutMs = Math.toIntExact(timeout.toMillis());
  }

  /** Creates a topic with the brokers' default replication factor. */
  TopicInfo create(String name, int partitionCount, Map<String, String> config) {
    NewTopic topic =
        new NewTopic(name, Optional.of(partitionCount), Optional.empty()).configs(config);
    CreateTopicsResult result =
        admin.client().createTopics(List.of(topic), new CreateTopicsOptions().timeoutMs(timeoutMs));
    get(result.all());
    // AdminClient does not return the topic ID without the DESCRIBE_CONFIGS ACL.
    Uuid returnedId =
        result
            .topicId(name)
            .toCompletionStage()
            .exceptionally(failure -> Uuid.ZERO_UUID)
            .toCompletableFuture()
            .join();
    TopicId id =
        returnedId.equals(Uuid.ZERO_UUID)
            ? describe(name).topicId().orElseThrow()
            : TopicId.parse(returnedId.toString());
    return new TopicInfo(name, id, partitionCount, config);
  }

  TopicInfo describe(String name) {
    TopicDescription topic =
        readTopic(() -> admin.client().describeTopics(List.of(name)).allTopicNames())
            .values()
            .iterator()
            .next();
    return new TopicInfo(name, TopicIds.of(topic), topic.partitions().size(), Map.of());
  }

  /**
   * Returns whether the brokers report that this client lacks the WRITE ACL. A report without
   * DESCRIBE, which this request needs, comes from a service that does not evaluate ACLs for it.
   */
  boolean deniesWrites(String name) {
    DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    try {
      Set<AclOperation> allowed =
          readTopic(
                  () ->
                      Objects.requireNonNull(
                          admin.topics().describe(List.of(name), options).get(name)))
              .authorizedOperations();
      return allowed != null
          && allowed.contains(AclOperation.DESCRIBE)
          && !allowed.contains(AclOperation.WRITE);
    } catch (UnsupportedVersionException e) {
      return false;
    }
  }

  /**
   * Returns the topic settings that affect appends (cleanup policy, compression, retention,
   * timestamps and size limits), including the brokers' defaults.
   */
  Map<String, String> fetchAppendSettings(String name) {
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
    Map<String, String> settings = new HashMap<>();
    for (Config config :
        readTopic(() -> admin.client().describeConfigs(List.of(topic)).all()).values()) {
      for (ConfigEntry entry : config.entries()) {
        if (entry.value() != null && entry.name().matches(APPEND_SETTINGS)) {
          settings.put(entry.name(), entry.value());
        }
      }
    }
    return settings;
  }

  /**
   * Returns the topic's current ID, or empty if the broker reports that the topic does not exist.
   */
  Optional<TopicId> currentId(String name, Deadline deadline) {
    try {
      return read(() -> admin.client().describeTopics(List.of(name)).allTopicNames(), deadline)
          .values()
          .stream()
          .map(TopicIds::of)
          .findAny();
    } catch (UnknownTopicOrPartitionException e) {
      return Optional.empty();
    }
  }

  /**
   * Waits until the leader of every partition has opened its log. The controller responds to
   * CreateTopics before that happens.
   */
  void awaitLeaders(TopicInfo topic) {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int number = 0; number < topic.partitionCount(); number++) {
      ends.put(new TopicPartition(topic.name(), number), OffsetSpec.latest());
    }
    try {
      var options = new ListOffsetsOptions().timeoutMs(timeoutMs);
      retryWhileTopicUnknown(() -> get(admin.client().listOffsets(ends, options).all()));
    } catch (KafkaException e) {
      // The topic was created. A partition without a leader reports the error when it is used.
    }
  }

  void delete(String name, TopicId id) {
    TopicCollection topic =
        id.isPlaceholder()
            ? TopicCollection.ofTopicNames(List.of(name))
            : TopicCollection.ofTopicIds(List.of(TopicIds.toKafka(id)));
    get(admin.client().deleteTopics(topic, new DeleteTopicsOptions().timeoutMs(timeoutMs)).all());
  }

  /**
   * Sends one DeleteRecords call for several trims. A trim deletes a partition's records before an
   * offset, and each trim must be for a different partition. The returned function waits for a
   * trim's result and returns the new log start offset.
   */
  ToLongFunction<SourceWriter.Trim> deleteRecords(
      List<SourceWriter.Trim> trims, Deadline deadline) {
    Map<TopicPartition, RecordsToDelete> request = new HashMap<>();
    trims.forEach(
        trim -> request.put(partition(trim), RecordsToDelete.beforeOffset(trim.beforeOffset())));
    var results =
        admin
            .client()
            .deleteRecords(request, new DeleteRecordsOptions().timeoutMs(deadline.remainingMs()))
            .lowWatermarks();
    return trim -> get(Objects.requireNonNull(results.get(partition(trim)))).lowWatermark();
  }

  long offset(SourceWriter.Trim trim, OffsetSpec spec) {
    return get(admin
            .client()
            .listOffsets(Map.of(partition(trim), spec))
            .partitionResult(partition(trim)))
        .offset();
  }

  private static TopicPartition partition(SourceWriter.Trim trim) {
    return new TopicPartition(trim.partition().topic(), trim.partition().partition());
  }

  private <T> T readTopic(Supplier<KafkaFuture<T>> request) {
    return retryWhileTopicUnknown(() -> read(request, Deadline.in(Duration.ZERO)));
  }

  /**
   * Sends a request that any broker serves. After a timeout, it repeats the request at least once
   * and until the deadline, because the client can select a hung broker several times.
   */
  private <T> T read(Supplier<KafkaFuture<T>> request, Deadline deadline) {
    for (int attempt = 1; ; attempt++) {
      try {
        return get(request.get());
      } catch (org.apache.kafka.common.errors.TimeoutException e) {
        if (attempt > 1 && deadline.isExpired()) {
          throw e;
        }
        deadline.pause(RETRY_NANOS);
      }
    }
  }

  /**
   * Sends a request, and retries on UNKNOWN_TOPIC_OR_PARTITION because a broker's metadata can lag
   * behind the controller's.
   */
  private <T> T retryWhileTopicUnknown(Supplier<T> request) {
    Deadline deadline = Deadline.in(timeout);
    while (true) {
      try {
        return request.get();
      } catch (UnknownTopicOrPartitionException e) {
        if (deadline.isExpired()) {
          throw new KafkaException("the brokers have no metadata for the topic yet", e);
        }
        deadline.pause(RETRY_NANOS);
      }
    }
  }

  private <T> T get(KafkaFuture<T> future) {
    try {
      return future.get(2L * timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw e.getCause() instanceof KafkaException cause
          ? cause
          : new KafkaException(KafkaFailureText.of(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KafkaException("the server is shutting down", e);
    }
  }
}
