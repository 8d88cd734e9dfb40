package io.whence.commit.kafka;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.CommitTransport;
import io.whence.commit.CommittedOffset;
import io.whence.commit.kafka.cluster.SharingOptions;
import io.whence.kafka.KafkaErrors;
import io.whence.kafka.client.ClientFactory;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.ServiceProfile;
import io.whence.testkit.ServiceRelay;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** A broker with a topic of three partitions of ten records, and helpers for group tests. */
final class GroupBroker implements AutoCloseable {
  static final int PARTITIONS = 3;
  static final int RECORDS = 10;
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  final KafkaBroker broker;
  final Admin admin;
  private final ExecutorService workers;
  private final List<AutoCloseable> opened = new ArrayList<>();

  private GroupBroker(KafkaBroker broker, int threads) {
    workers = Executors.newFixedThreadPool(threads);
    this.broker = broker;
    admin = broker.admin();
  }

  static GroupBroker start(Map<String, String> overrides) {
    return start(overrides, 6);
  }

  static GroupBroker start(Map<String, String> overrides, int threads) {
    GroupBroker cluster = new GroupBroker(KafkaBroker.start(overrides), threads);
    cluster.enableFeatures();
    KafkaCoordinators.await(cluster.admin);
    cluster.createTopic(Writes.TOPIC);
    return cluster;
  }

  /** Enables the group and transaction features that formatting a real cluster enables. */
  private void enableFeatures() {
    await(
        admin
            .updateFeatures(
                Map.of(
                    "group.version",
                    new FeatureUpdate((short) 1, UpgradeType.UPGRADE),
                    "share.version",
                    new FeatureUpdate((short) 1, UpgradeType.UPGRADE),
                    "streams.version",
                    new FeatureUpdate((short) 1, UpgradeType.UPGRADE),
                    "transaction.version",
                    new FeatureUpdate((short) 2, UpgradeType.UPGRADE)),
                new UpdateFeaturesOptions())
            .all()
            .toCompletionStage());
  }

  void createTopic(String topic) {
    KafkaTopics.create(admin, topic, PARTITIONS);
    try (var producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < PARTITIONS * RECORDS; i++) {
        producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "k", "record " + i));
      }
      producer.flush();
    }
  }

  /** Opens group offsets with transactions, as one of several servers would. */
  KafkaGroupOffsets open() {
    return open(TIMEOUT, KafkaGroupOptions.defaultTransactionPrefix("cluster"));
  }

  KafkaGroupOffsets open(Duration timeout, String transactionPrefix) {
    return open(timeout, transactionPrefix, Map.of());
  }

  KafkaGroupOffsets open(
      Duration timeout, String transactionPrefix, Map<String, Object> moreSettings) {
    return open(timeout, transactionPrefix, moreSettings, InstantSource.system());
  }

  KafkaGroupOffsets open(
      Duration timeout,
      String transactionPrefix,
      Map<String, Object> moreSettings,
      InstantSource clock) {
    return open(timeout, transactionPrefix, moreSettings, clock, Optional.empty());
  }

  /**
   * Opens a node of a Whence cluster. It forwards all groups to {@code owner}, or owns them if that
   * is null.
   */
  KafkaGroupOffsets node(
      String name, String transactionPrefix, InstantSource clock, @Nullable CommitTransport owner) {
    return node(name, transactionPrefix, clock, owner, Map.of());
  }

  /** Opens the only node of a Whence cluster, which reaches the broker through a relay. */
  KafkaGroupOffsets node(String name, ServiceProfile service) throws IOException {
    return node(name, new ServiceRelay(service, broker));
  }

  /** Takes ownership of the relay. */
  KafkaGroupOffsets node(String name, ServiceRelay relay) {
    opened.add(relay);
    Map<String, Object> client = Map.of("bootstrap.servers", relay.bootstrapServers());
    return node(name, "whence-cluster-", InstantSource.system(), null, client);
  }

  private KafkaGroupOffsets node(
      String name,
      String transactionPrefix,
      InstantSource clock,
      @Nullable CommitTransport owner,
      Map<String, Object> moreSettings) {
    Member self = new Member("self", "127.0.0.1:1", "", "");
    Map<String, Object> view =
        Map.of(
            "name",
            name,
            "stateTopic",
            Cluster.STATE_TOPIC_PREFIX + name,
            "self",
            self,
            "members",
            List.of(self),
            "owners",
            owner == null
                ? List.of(self)
                : List.of(new Member("owner", "127.0.0.1:2", "", ""), self));
    Cluster members =
        (Cluster)
            java.lang.reflect.Proxy.newProxyInstance(
                Cluster.class.getClassLoader(),
                new Class<?>[] {Cluster.class},
                (proxy, method, arguments) -> view.get(method.getName()));
    return open(
        Duration.ofSeconds(30),
        transactionPrefix,
        moreSettings,
        clock,
        Optional.of(new SharingOptions(members, owner, Duration.ofMinutes(10), Thread::new)));
  }

  private KafkaGroupOffsets open(
      Duration timeout,
      String transactionPrefix,
      Map<String, Object> moreSettings,
      InstantSource clock,
      Optional<SharingOptions> sharing) {
    Map<String, Object> settings = new HashMap<>(moreSettings);
    settings.putIfAbsent("bootstrap.servers", broker.bootstrapServers());
    KafkaGroupOffsets offsets =
        KafkaGroupOffsets.open(
            new KafkaGroupOptions(
                "cluster",
                settings,
                timeout,
                clock,
                workers,
                transactionPrefix,
                new KafkaGroupOptions.RequestCacheLimits(Duration.ofMinutes(10), 100)),
            new ClientFactory(settings),
            Thread::new,
            sharing);
    opened.add(offsets);
    return offsets;
  }

  KafkaConsumer<byte[], byte[]> consumer(String group, Map<String, Object> overrides) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", broker.bootstrapServers());
    settings.put("group.id", group);
    settings.put("client.id", "reader-of-" + group);
    settings.put("enable.auto.commit", false);
    settings.put("auto.offset.reset", "earliest");
    settings.putAll(overrides);
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  static List<CommitResult> commit(KafkaGroupOffsets offsets, CommitRequest request) {
    var reply = offsets.commit(request, Cancellation.NONE);
    await(reply.durable());
    return reply.results();
  }

  /**
   * Queues commits behind a blocked commit so that they form one batch, and waits for their
   * results.
   */
  static List<CommitReply> enqueueTogether(KafkaGroupOffsets offsets, CommitRequest... requests) {
    CompletableFuture<Void> queued = new CompletableFuture<>();
    offsets.commit(Writes.dry(requests[0]), queued::join);
    List<CommitReply> replies =
        Stream.of(requests).map(request -> offsets.commit(request, Cancellation.NONE)).toList();
    queued.complete(null);
    replies.forEach(reply -> await(reply.durable()));
    return replies;
  }

  /**
   * Returns a KafkaProducer with the group's transactional ID, as earlier Whence releases use. Its
   * transactions time out after ten minutes.
   */
  KafkaProducer<byte[], byte[]> producerOfEarlierRelease(String group) {
    var producer =
        KafkaProducers.create(
            Map.of(
                "bootstrap.servers",
                broker.bootstrapServers(),
                "transactional.id",
                "whence-cluster-" + group,
                "transaction.timeout.ms",
                "600000"),
            new ByteArraySerializer(),
            new ByteArraySerializer());
    opened.add(() -> producer.close(Duration.ZERO));
    producer.initTransactions();
    return producer;
  }

  @SuppressWarnings("removal")
  static ConsumerGroupMetadata nonMember(String group) {
    return new ConsumerGroupMetadata(group, -1, "not-a-member", Optional.empty());
  }

  /**
   * Returns the group's producer epoch, which each InitProducerId and each transaction increments.
   */
  int producerEpoch(String group) {
    String id = "whence-cluster-" + group;
    return await(admin.describeTransactions(List.of(id)).description(id).toCompletionStage())
        .producerEpoch();
  }

  static long committed(KafkaGroupOffsets offsets, String group, int partition) {
    return offsets
        .group(group)
        .flatMap(g -> g.offset(new TopicPartition(Writes.TOPIC, partition)))
        .map(CommittedOffset::nextOffset)
        .orElse(-1L);
  }

  /** Waits for a result, and rethrows a {@link WhenceException} unwrapped. */
  static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(60, SECONDS);
    } catch (ExecutionException e) {
      if (KafkaErrors.cause(e) instanceof WhenceException failure) {
        throw failure;
      }
      throw new AssertionError(e.getCause());
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    opened.forEach(
        resource -> {
          try {
            resource.close();
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        });
    admin.close(Duration.ofSeconds(5));
    workers.shutdownNow();
    broker.close();
  }
}
