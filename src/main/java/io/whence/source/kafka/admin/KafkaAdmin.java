package io.whence.source.kafka.admin;

import com.google.common.collect.Maps;
import io.whence.kafka.AdminResults;
import io.whence.kafka.ClientTimeouts;
import io.whence.kafka.Deadline;
import io.whence.kafka.TopicIds;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.connection.ReconnectingAdmin;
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
import java.util.List;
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
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the admin client requests of a Kafka source, each with a timeout. A method that returns
 * futures does not block; {@link #await} waits for them. Thread-safe.
 */
public final class KafkaAdmin implements Leaders, AutoCloseable {
  private final ClientFactory clients;
  private final ReconnectingAdmin admin;
  private final int timeoutMs;
  private volatile Set<Node> listedLeaders = Set.of();

  /**
   * Creates a client that connects on first use.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public KafkaAdmin(ClientFactory clients, Duration requestTimeout) {
    this.clients = clients;
    timeoutMs = Math.toIntExact(requestTimeout.toMillis());
    admin = clients.admin(() -> settings(clients.settings(), requestTimeout), requestTimeout);
  }

  /** Adds default timeouts to the operator's settings. */
  public static Map<String, Object> settings(
      Map<String, Object> configured, Duration requestTimeout) {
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
  public record Topic(TopicId id, int partitionCount, long asOfNanos) {
    public Topic(TopicId id, int partitionCount) {
      this(id, partitionCount, System.nanoTime());
    }

    static Topic of(TopicDescription topic, long asOfNanos) {
      return new Topic(TopicIds.of(topic), topic.partitions().size(), asOfNanos);
    }
  }

  public CompletableFuture<Set<String>> topicNames() {
    return admin
        .client()
        .listTopics(new ListTopicsOptions().timeoutMs(timeoutMs))
        .names()
        .toCompletionStage()
        .toCompletableFuture();
  }

  /** Describes topics by name. A topic that does not exist or is internal gets an empty result. */
  public Map<String, CompletableFuture<Optional<Topic>>> topics(Collection<String> names) {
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
  public Map<String, Topic> topics(TopicFilter filter)
      throws InterruptedException, ExecutionException, TimeoutException {
    ListTopicsOptions options = new ListTopicsOptions().listInternal(true).timeoutMs(timeoutMs);
    Collection<TopicListing> listings = get(admin.client().listTopics(options).listings());
    Set<String> names = filter.select(listings);
    listings.stream()
        .filter(topic -> topic.isInternal() || names.contains(topic.name()))
        .forEach(topic -> admin.topics().remember(topic.name(), topic.topicId()));
    Map<String, Topic> topics = new TreeMap<>();
    if (names.isEmpty()) {
      return topics;
    }
    long sentNanos = System.nanoTime();
    Map<String, KafkaFuture<TopicDescription>> descriptions =
        admin.topics().describe(names, new DescribeTopicsOptions().timeoutMs(timeoutMs));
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
    listedLeaders = leaders;
    return topics;
  }

  /** Lets the clients that are opened soon connect directly to the leaders of the last listing. */
  public void shareListedLeaders() {
    admin.clusterId().ifPresent(id -> clients.startFrom(id, listedLeaders));
  }

  @Override
  public Map<TopicPartition, CompletableFuture<LeaderOffset>> listOffsets(
      Map<TopicPartition, Position> positions, IsolationLevel isolation, Duration timeout) {
    return offsets(
        Maps.transformValues(positions, KafkaAdmin::spec),
        new ListOffsetsOptions(toKafka(isolation)).timeoutMs(Math.toIntExact(timeout.toMillis())));
  }

  /**
   * Waits for one offset per partition, and omits failures, such as an unreachable leader or an
   * {@link OffsetSpec} that the broker does not support. Every partition must have a leader.
   */
  public Map<TopicPartition, LeaderOffset> awaitOffsets(
      Set<TopicPartition> partitions, Function<TopicPartition, OffsetSpec> spec)
      throws InterruptedException {
    return await(
            offsets(
                Maps.asMap(partitions, spec::apply), new ListOffsetsOptions().timeoutMs(timeoutMs)))
        .values();
  }

  private Map<TopicPartition, CompletableFuture<LeaderOffset>> offsets(
      Map<TopicPartition, OffsetSpec> specs, ListOffsetsOptions options) {
    if (specs.isEmpty()) {
      return Map.of();
    }
    Map<org.apache.kafka.common.TopicPartition, OffsetSpec> request = new HashMap<>();
    specs.forEach((partition, spec) -> request.put(toKafka(partition), spec));
    ListOffsetsResult result = admin.client().listOffsets(request, options);
    return Maps.toMap(
        specs.keySet(),
        each -> map(result.partitionResult(toKafka(each)), KafkaAdmin::leaderOffset));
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
    return describe(topics, KafkaAdmin::leaderIdsByPartition);
  }

  @Override
  public Map<String, CompletableFuture<TopicId>> topicIds(Collection<String> topics) {
    return describe(topics, TopicIds::of);
  }

  /** Waits for the leader ID of each partition that has one and whose topic can be described. */
  public Map<TopicPartition, Integer> awaitLeaders(Set<TopicPartition> partitions)
      throws InterruptedException {
    Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    await(leaderIds(topics))
        .values()
        .forEach(
            (topic, ids) -> ids.forEach((n, id) -> leaders.put(new TopicPartition(topic, n), id)));
    leaders.keySet().retainAll(partitions);
    return leaders;
  }

  /** Returns the settings of topics, keyed by Kafka's setting names. */
  public Map<String, CompletableFuture<Map<String, String>>> configs(
      Collection<String> topics, Duration timeout) {
    if (topics.isEmpty()) {
      return Map.of();
    }
    List<ConfigResource> resources =
        topics.stream().map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic)).toList();
    Map<String, CompletableFuture<Map<String, String>>> responses = new HashMap<>();
    admin
        .client()
        .describeConfigs(
            resources, new DescribeConfigsOptions().timeoutMs(Math.toIntExact(timeout.toMillis())))
        .values()
        .forEach((topic, config) -> responses.put(topic.name(), map(config, KafkaAdmin::values)));
    return responses;
  }

  private static Map<String, String> values(Config config) {
    Map<String, String> values = new HashMap<>();
    config.entries().stream()
        .filter(entry -> entry.value() != null)
        .forEach(entry -> values.put(entry.name(), entry.value()));
    return values;
  }

  /** Returns the producers that the partitions' leaders still remember. */
  public Map<TopicPartition, CompletableFuture<List<ProducerState>>> producers(
      Set<TopicPartition> partitions, Duration timeout) {
    DescribeProducersResult result =
        admin
            .client()
            .describeProducers(
                partitions.stream().map(KafkaAdmin::toKafka).toList(),
                new DescribeProducersOptions().timeoutMs(Math.toIntExact(timeout.toMillis())));
    return Maps.toMap(
        partitions,
        each -> map(result.partitionResult(toKafka(each)), state -> state.activeProducers()));
  }

  /** The size of a partition's log on its leader. */
  public record LeaderSize(int leaderId, long sizeBytes) {}

  /** Waits for the sizes of logs on their leaders. Partitions without a leader are omitted. */
  public AdminResults<TopicPartition, LeaderSize> awaitSizes(Set<TopicPartition> partitions)
      throws InterruptedException {
    Map<TopicPartition, Integer> leaders = awaitLeaders(partitions);
    AdminResults<TopicPartition, LeaderSize> sizes =
        new AdminResults<>(new HashMap<>(), new HashMap<>());
    if (leaders.isEmpty()) {
      return sizes;
    }
    DescribeLogDirsOptions options = new DescribeLogDirsOptions().timeoutMs(timeoutMs);
    var responses =
        admin.client().describeLogDirs(Set.copyOf(leaders.values()), options).descriptions();
    var brokers = await(Maps.transformValues(responses, each -> map(each, Map::values)));
    leaders.forEach(
        (partition, leader) -> {
          Optional.ofNullable(brokers.failures().get(leader))
              .ifPresent(failure -> sizes.failures().put(partition, failure));
          for (LogDirDescription directory : brokers.values().getOrDefault(leader, List.of())) {
            var replica = directory.replicaInfos().get(toKafka(partition));
            if (replica != null && !replica.isFuture()) {
              sizes.values().put(partition, new LeaderSize(leader, replica.size()));
            }
          }
        });
    return sizes;
  }

  /** Waits longer than the admin client's own timeout, so that the client's error is reported. */
  public <K, V> AdminResults<K, V> await(Map<K, CompletableFuture<V>> responses)
      throws InterruptedException {
    return AdminResults.await(responses, Deadline.in(timeout().multipliedBy(2)));
  }

  private <T> Map<String, CompletableFuture<T>> describe(
      Collection<String> topics, Function<TopicDescription, T> extractor) {
    if (topics.isEmpty()) {
      return Map.of();
    }
    DescribeTopicsOptions options = new DescribeTopicsOptions().timeoutMs(timeoutMs);
    var responses = admin.topics().describe(topics, options);
    return Map.copyOf(Maps.transformValues(responses, each -> map(each, extractor)));
  }

  private static <T, R> CompletableFuture<R> map(KafkaFuture<T> response, Function<T, R> mapper) {
    return response.toCompletionStage().thenApply(mapper).toCompletableFuture();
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

  public ClientFactory clients() {
    return clients;
  }

  public ReconnectingAdmin client() {
    return admin;
  }

  public Duration timeout() {
    return Duration.ofMillis(timeoutMs);
  }

  @Override
  public void close() {
    admin.close();
  }
}
