package io.whence.source.kafka;

import com.google.common.collect.Maps;
import io.whence.kafka.ClientTimeouts;
import io.whence.kafka.ReconnectingAdmin;
import io.whence.kafka.TopicIds;
import io.whence.kafka.client.ClientFactory;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.replica.LeaderOffset;
import io.whence.source.kafka.replica.Leaders;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** Sends the admin client requests of a Kafka source, each with a timeout. Thread-safe. */
final class KafkaMetadataClient implements Leaders, AutoCloseable {
  private final ClientFactory clients;
  private final ReconnectingAdmin admin;
  private final int timeoutMs;

  /**
   * Creates a client that connects on first use.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  KafkaMetadataClient(ClientFactory clients, Duration requestTimeout) {
    this.clients = clients;
    timeoutMs = Math.toIntExact(requestTimeout.toMillis());
    admin =
        ReconnectingAdmin.create(
            () -> settings(clients.settings(), requestTimeout), requestTimeout);
  }

  /** Adds default timeouts to the operator's settings. */
  static Map<String, Object> settings(Map<String, Object> configured, Duration requestTimeout) {
    Map<String, Object> settings = new HashMap<>();
    ClientTimeouts.addDefaults(settings, configured, requestTimeout);
    // Kafka rejects a default.api.timeout.ms below request.timeout.ms, so set the API timeout only
    // if the operator has not configured a request timeout.
    if (!configured.containsKey(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG)) {
      settings.put(
          AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
          Math.toIntExact(requestTimeout.toMillis()));
    }
    settings.putAll(configured);
    return settings;
  }

  /**
   * A topic as Kafka described it.
   *
   * @param asOfNanos the {@link System#nanoTime} at which the request was sent
   */
  record Topic(TopicId id, int partitionCount, long asOfNanos) {
    Topic(TopicId id, int partitionCount) {
      this(id, partitionCount, System.nanoTime());
    }

    static Topic of(TopicDescription topic, long asOfNanos) {
      return new Topic(TopicIds.of(topic), topic.partitions().size(), asOfNanos);
    }
  }

  CompletableFuture<Set<String>> topicNames() {
    return admin
        .client()
        .listTopics(new ListTopicsOptions().timeoutMs(timeoutMs))
        .names()
        .toCompletionStage()
        .toCompletableFuture();
  }

  /** Describes topics by name. A topic that does not exist or is internal gets an empty result. */
  Map<String, CompletableFuture<Optional<Topic>>> topics(Collection<String> names) {
    long sentNanos = System.nanoTime();
    return Map.copyOf(
        Maps.transformValues(
            describe(
                names,
                topic ->
                    topic.isInternal()
                        ? Optional.<Topic>empty()
                        : Optional.of(Topic.of(topic, sentNanos))),
            response ->
                response.exceptionallyCompose(
                    failure ->
                        failure.getCause() instanceof UnknownTopicOrPartitionException
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : CompletableFuture.failedFuture(failure))));
  }

  /**
   * Lists the topics that match the filter. Topics that this client is not authorized to describe
   * are omitted.
   */
  Map<String, Topic> topics(TopicFilter filter)
      throws InterruptedException, ExecutionException, TimeoutException {
    ListTopicsOptions options = new ListTopicsOptions().listInternal(true).timeoutMs(timeoutMs);
    Set<String> names = filter.select(get(admin.client().listTopics(options).listings()));
    Map<String, Topic> topics = new TreeMap<>();
    if (names.isEmpty()) {
      return topics;
    }
    long sentNanos = System.nanoTime();
    Map<String, KafkaFuture<TopicDescription>> descriptions =
        admin
            .client()
            .describeTopics(names, new DescribeTopicsOptions().timeoutMs(timeoutMs))
            .topicNameValues();
    Set<Node> leaders = new HashSet<>();
    for (Map.Entry<String, KafkaFuture<TopicDescription>> description : descriptions.entrySet()) {
      try {
        TopicDescription topic = get(description.getValue());
        topics.put(description.getKey(), Topic.of(topic, sentNanos));
        topic.partitions().stream()
            .map(TopicPartitionInfo::leader)
            .filter(Objects::nonNull)
            .forEach(leaders::add);
      } catch (ExecutionException e) {
        if (!isUnknownOrUnauthorized(e.getCause())) {
          throw e;
        }
      }
    }
    clients.rememberBrokers(leaders);
    return topics;
  }

  @Override
  public Map<TopicPartition, CompletableFuture<LeaderOffset>> listOffsets(
      Map<TopicPartition, Position> positions, IsolationLevel isolation, Duration timeout) {
    if (positions.isEmpty()) {
      return Map.of();
    }
    Map<org.apache.kafka.common.TopicPartition, OffsetSpec> specs = new HashMap<>();
    positions.forEach((partition, position) -> specs.put(toKafka(partition), spec(position)));
    ListOffsetsOptions options =
        new ListOffsetsOptions(toKafka(isolation)).timeoutMs(Math.toIntExact(timeout.toMillis()));
    ListOffsetsResult result = admin.client().listOffsets(specs, options);
    Map<TopicPartition, CompletableFuture<LeaderOffset>> responses = new HashMap<>();
    for (TopicPartition partition : positions.keySet()) {
      responses.put(
          partition,
          result
              .partitionResult(toKafka(partition))
              .toCompletionStage()
              .thenApply(KafkaMetadataClient::leaderOffset)
              .toCompletableFuture());
    }
    return responses;
  }

  private static OffsetSpec spec(Position position) {
    if (position instanceof Position.Earliest) {
      return OffsetSpec.earliest();
    } else if (position instanceof Position.Latest) {
      return OffsetSpec.latest();
    } else if (position instanceof Position.MaxTimestamp) {
      return OffsetSpec.maxTimestamp();
    } else if (position instanceof Position.AtOrAfter p && p.targetTimestampMs() >= 0) {
      // ListOffsets reserves negative timestamps for special values such as earliest and latest.
      return OffsetSpec.forTimestamp(p.targetTimestampMs());
    }
    throw new IllegalArgumentException("ListOffsets does not support " + position);
  }

  private static org.apache.kafka.common.IsolationLevel toKafka(IsolationLevel isolation) {
    return isolation == IsolationLevel.READ_COMMITTED
        ? org.apache.kafka.common.IsolationLevel.READ_COMMITTED
        : org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
  }

  private static LeaderOffset leaderOffset(ListOffsetsResultInfo info) {
    return new LeaderOffset(info.offset(), info.timestamp(), info.leaderEpoch().orElse(-1));
  }

  @Override
  public Map<String, CompletableFuture<Map<Integer, Integer>>> leaderIds(
      Collection<String> topics) {
    return describe(topics, KafkaMetadataClient::leaderIdsByPartition);
  }

  @Override
  public Map<String, CompletableFuture<TopicId>> topicIds(Collection<String> topics) {
    return describe(topics, TopicIds::of);
  }

  private <T> Map<String, CompletableFuture<T>> describe(
      Collection<String> topics, Function<TopicDescription, T> extractor) {
    if (topics.isEmpty()) {
      return Map.of();
    }
    Map<String, CompletableFuture<T>> responses = new HashMap<>();
    admin
        .client()
        .describeTopics(topics, new DescribeTopicsOptions().timeoutMs(timeoutMs))
        .topicNameValues()
        .forEach(
            (topic, description) ->
                responses.put(
                    topic,
                    description.toCompletionStage().thenApply(extractor).toCompletableFuture()));
    return responses;
  }

  private static Map<Integer, Integer> leaderIdsByPartition(TopicDescription topic) {
    Map<Integer, Integer> leaderByPartition = new HashMap<>();
    for (TopicPartitionInfo partition : topic.partitions()) {
      Node leader = partition.leader();
      if (leader != null && !leader.isEmpty()) {
        leaderByPartition.put(partition.partition(), leader.id());
      }
    }
    return leaderByPartition;
  }

  private static org.apache.kafka.common.TopicPartition toKafka(TopicPartition partition) {
    return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
  }

  private <T> T get(KafkaFuture<T> future)
      throws InterruptedException, ExecutionException, TimeoutException {
    // Wait longer than the admin client's own timeout, so that the client's error is reported.
    return future.get(2L * timeoutMs, TimeUnit.MILLISECONDS);
  }

  private static boolean isUnknownOrUnauthorized(@Nullable Throwable failure) {
    return failure instanceof UnknownTopicOrPartitionException
        || failure instanceof AuthorizationException;
  }

  ClientFactory clients() {
    return clients;
  }

  ReconnectingAdmin client() {
    return admin;
  }

  PartitionAdminQueries partitionQueries() {
    return new PartitionAdminQueries(admin, Duration.ofMillis(timeoutMs));
  }

  @Override
  public void close() {
    admin.close();
  }
}
