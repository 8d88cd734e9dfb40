package io.whence.kafka.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.TopicIds;
import io.whence.model.TopicId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * In-memory Kafka brokers and a simulated clock, for use with Kafka's real {@code NetworkClient}.
 * No sockets are opened, so it works with {@link BrokerClient} but not with the admin client or
 * consumers. Brokers are numbered from 1 and handle Metadata, Fetch, ListOffsets, InitProducerId
 * and Produce.
 *
 * <p>Create the client under test with {@link #clients} and {@link #threads}, then advance the
 * clock with {@link #advance} or {@link #runUntil}. A blocking client advances the clock itself
 * when it polls.
 */
public final class ScriptedCluster {
  private static final String HOST = "127.0.0.1";
  private static final int BOOTSTRAP_PORT = 9000;
  private static final Duration RUN_LIMIT = Duration.ofMinutes(2);

  private final ManualClock clock = new ManualClock();
  private final List<ScriptedBroker> brokers = new ArrayList<>();
  private final List<ScriptedSockets> sockets = new CopyOnWriteArrayList<>();
  private final Map<String, Topic> topics = new ConcurrentHashMap<>();
  private final AtomicLong ids = new AtomicLong(100);
  private volatile boolean bootstrapRetired;

  private record Topic(Uuid id, List<ScriptedPartition> partitions) {}

  public ScriptedCluster(int brokerCount) {
    for (int id = 1; id <= brokerCount; id++) {
      ScriptedBroker broker = new ScriptedBroker(new Node(id, HOST, BOOTSTRAP_PORT + id));
      broker.on(ApiKeys.METADATA, request -> metadata((MetadataRequestData) request.body()));
      broker.on(ApiKeys.FETCH, new ScriptedFetches(this, broker)::handle);
      broker.on(
          ApiKeys.LIST_OFFSETS,
          request -> listOffsets(broker, (ListOffsetsRequestData) request.body()));
      broker.on(
          ApiKeys.INIT_PRODUCER_ID,
          request -> new InitProducerIdResponseData().setProducerId(ids.incrementAndGet()));
      broker.on(ApiKeys.PRODUCE, request -> produce(broker, (ProduceRequestData) request.body()));
      brokers.add(broker);
    }
  }

  public ClientFactory clients() {
    return clients(Map.of());
  }

  /** Returns a client factory whose bootstrap address connects to the first running broker. */
  public ClientFactory clients(Map<String, ?> settings) {
    Map<String, Object> merged = new HashMap<>(settings);
    merged.put("bootstrap.servers", HOST + ":" + BOOTSTRAP_PORT);
    return new ClientFactory(
        merged,
        new Network() {
          @Override
          public Time time() {
            return clock;
          }

          @Override
          public Selectable open(AbstractConfig config, Metrics metrics, LogContext log) {
            ScriptedSockets opened = new ScriptedSockets(clock, ScriptedCluster.this::brokerAt);
            sockets.add(opened);
            return opened;
          }
        });
  }

  private Optional<ScriptedBroker> brokerAt(InetSocketAddress address) {
    return address.getPort() == BOOTSTRAP_PORT
        ? brokers.stream().filter(broker -> !bootstrapRetired && !broker.isStopped()).findFirst()
        : Optional.of(broker(address.getPort() - BOOTSTRAP_PORT));
  }

  /** Returns the factory for threads that poll a client. */
  public ThreadFactory threads() {
    return clock::newThread;
  }

  public int runningThreads() {
    return clock.runningThreads();
  }

  /**
   * Registers a callback that waits for another thread's pending work. The clock does not advance
   * until the callback returns.
   */
  public void addBarrier(Runnable barrier) {
    clock.addBarrier(barrier);
  }

  public long nowMs() {
    return clock.milliseconds();
  }

  public long nanos() {
    return clock.nanoseconds();
  }

  public void advance(Duration time) {
    clock.run(time, () -> false);
  }

  /** Advances the clock until the condition holds, and returns the elapsed simulated time. */
  public Duration runUntil(BooleanSupplier condition) {
    long startMs = nowMs();
    assertThat(clock.run(RUN_LIMIT, condition)).as("condition within %s", RUN_LIMIT).isTrue();
    return Duration.ofMillis(nowMs() - startMs);
  }

  /** Advances the clock until the future completes, and returns the future. */
  public <T> CompletableFuture<T> finish(CompletableFuture<T> future) {
    runUntil(future::isDone);
    return future;
  }

  public ScriptedBroker broker(int id) {
    return brokers.get(id - 1);
  }

  /** Makes connections to the bootstrap address fail from now on. */
  public void retireBootstrapAddress() {
    bootstrapRetired = true;
  }

  /**
   * Makes the open connections discard all requests, as when a load balancer drops a connection
   * without closing it.
   */
  public void dropConnectionsSilently() {
    synchronized (clock) {
      sockets.forEach(ScriptedSockets::dropSilently);
    }
  }

  /** Creates or recreates a topic. Broker 1 leads every partition. */
  public TopicId createTopic(String name, int partitions) {
    TopicId id = new TopicId(new UUID(1, ids.incrementAndGet()));
    topics.put(
        name,
        new Topic(
            TopicIds.toKafka(id),
            Stream.generate(ScriptedPartition::new).limit(partitions).toList()));
    return id;
  }

  public ScriptedPartition partition(String topic, int partition) {
    return topics.get(topic).partitions().get(partition);
  }

  @Nullable ScriptedPartition find(String name, Uuid id, int partition) {
    return topics.entrySet().stream()
        .filter(topic -> topic.getKey().equals(name) || topic.getValue().id().equals(id))
        .flatMap(topic -> topic.getValue().partitions().stream().skip(partition))
        .findFirst()
        .orElse(null);
  }

  private ApiMessage metadata(MetadataRequestData request) {
    MetadataResponseData response = new MetadataResponseData().setClusterId("scripted");
    for (ScriptedBroker broker : brokers) {
      Node node = broker.node();
      response
          .brokers()
          .add(
              new MetadataResponseBroker().setNodeId(node.id()).setHost(HOST).setPort(node.port()));
    }
    for (var requested : request.topics()) {
      MetadataResponseTopic result = new MetadataResponseTopic().setName(requested.name());
      response.topics().add(result);
      Topic topic = topics.get(requested.name());
      if (topic == null) {
        result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        continue;
      }
      for (ScriptedPartition log : topic.partitions()) {
        Errors error = log.leader() < 0 ? Errors.LEADER_NOT_AVAILABLE : Errors.NONE;
        result
            .setTopicId(topic.id())
            .partitions()
            .add(
                new MetadataResponsePartition()
                    .setPartitionIndex(result.partitions().size())
                    .setErrorCode(error.code())
                    .setLeaderId(log.leader())
                    .setLeaderEpoch(log.epoch()));
      }
    }
    return response;
  }

  private ApiMessage listOffsets(ScriptedBroker broker, ListOffsetsRequestData request) {
    ListOffsetsResponseData response = new ListOffsetsResponseData();
    for (var topic : request.topics()) {
      ListOffsetsTopicResponse results = new ListOffsetsTopicResponse().setName(topic.name());
      response.topics().add(results);
      for (var requested : topic.partitions()) {
        ScriptedPartition log = find(topic.name(), Uuid.ZERO_UUID, requested.partitionIndex());
        Errors error = check(log, broker, requested.currentLeaderEpoch());
        var result =
            new ListOffsetsPartitionResponse()
                .setPartitionIndex(requested.partitionIndex())
                .setErrorCode(error.code());
        if (error == Errors.NONE) {
          result.setOffset(log.offsetFor(requested.timestamp())).setLeaderEpoch(log.epoch());
        }
        results.partitions().add(result);
      }
    }
    return response;
  }

  private ApiMessage produce(ScriptedBroker broker, ProduceRequestData request) {
    ProduceResponseData response =
        new ProduceResponseData().setThrottleTimeMs(broker.produceThrottleMs());
    for (var topic : request.topicData()) {
      var results = new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
      response.responses().add(results);
      for (var batch : topic.partitionData()) {
        ScriptedPartition log = find(topic.name(), topic.topicId(), batch.index());
        Errors error = check(log, broker, -1);
        results
            .partitionResponses()
            .add(
                new PartitionProduceResponse()
                    .setIndex(batch.index())
                    .setErrorCode(error.code())
                    .setBaseOffset(
                        error == Errors.NONE ? log.append((MemoryRecords) batch.records()) : -1));
      }
    }
    return response;
  }

  private static Errors check(@Nullable ScriptedPartition log, ScriptedBroker broker, int epoch) {
    return log == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : log.check(broker.node().id(), epoch);
  }
}
