package io.whence.source.kafka.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.kafka.Deadline;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.TopicIds;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.kafka.protocol.produce.BatchProducer;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.SourceWriter;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.ServiceProfile;
import io.whence.testkit.ServiceRelay;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests trims and deletions while a node still serves a topic that was deleted in Kafka. A running
 * node can notice that at any moment, so these tests use a catalog that never refreshes.
 */
@Tag(Tags.SLOW)
class RecreatedTopicIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static KafkaBroker broker;
  private static Admin admin;
  private static ReconnectingAdmin writerAdmin;

  @BeforeAll
  static void start() {
    broker = SharedBroker.borrow();
    admin = broker.admin();
    writerAdmin = new ClientFactory(Map.of()).admin(RecreatedTopicIT::settings, TIMEOUT);
  }

  @AfterAll
  static void stop() {
    writerAdmin.close();
    admin.close();
    broker.close();
  }

  @Test
  void recreatedTopic_rejectsTrimAndDeletion_andKeepsItsRecords() throws Exception {
    StaleCatalog catalog = new StaleCatalog(createAndDelete("replaced"));
    createWithOneRecord("replaced");
    try (KafkaWriter writer = writer(catalog)) {
      assertFails(trim(writer, "replaced"), ErrorReason.STALE_TOPIC);
      assertThatThrownBy(() -> writer.deleteTopic("replaced", Optional.empty()))
          .isInstanceOf(WhenceException.class)
          .hasMessageContaining("was recreated");
    }
    assertThat(logStartOffset("replaced")).isZero();
  }

  @Test
  void topicRecreatedDuringTrim_rejectsTrim_andKeepsItsRecords() throws Exception {
    StaleCatalog catalog = new StaleCatalog(createAndDelete("returning"));
    try (KafkaWriter writer = writer(catalog)) {
      CompletableFuture<Long> trim =
          CompletableFuture.supplyAsync(() -> trim(writer, "returning").join());
      await().atMost(TIMEOUT).until(() -> catalog.lookups.get() > 1);
      createWithOneRecord("returning");
      assertFails(trim, ErrorReason.STALE_TOPIC);
    }
    assertThat(logStartOffset("returning")).isZero();
  }

  @Test
  void deletedTopic_failsTrimOnceNodeSeesDeletion() throws Exception {
    StaleCatalog catalog = new StaleCatalog(createAndDelete("gone"));
    try (KafkaWriter writer = writer(catalog)) {
      CompletableFuture<Long> trim =
          CompletableFuture.supplyAsync(() -> trim(writer, "gone").join());
      await().atMost(TIMEOUT).until(() -> catalog.lookups.get() > 0);
      catalog.deletionSeen = true;
      assertFails(trim, ErrorReason.UNKNOWN_TOPIC);
      assertThatThrownBy(trim::join).hasMessageContaining("was deleted");
    }
  }

  @Test
  void deletedTopicInBatch_doesNotDelayTrimsThatWereAlreadyChecked() throws Exception {
    StaleCatalog catalog =
        new StaleCatalog(createWithOneRecord("checked"), createAndDelete("missing"));
    try (KafkaWriter writer = writer(catalog)) {
      var trims = List.of(trimOf("checked"), trimOf("missing"));
      var results = CompletableFuture.supplyAsync(() -> writer.trim(trims, Cancellation.NONE));
      await().atMost(TIMEOUT).until(() -> catalog.lookups.get() > trims.size());
      assertThat(logStartOffset("checked")).isOne();
      catalog.deletionSeen = true;
      assertFails(results.join().get(1), ErrorReason.UNKNOWN_TOPIC);
    }
  }

  @Test
  void topicIdCheckTimesOutThreeTimes_isRepeatedUntilItSucceeds() throws Exception {
    FollowedTopic topic = create("slow");
    AtomicInteger attempts = new AtomicInteger();
    ServiceProfile profile =
        ServiceProfile.kafka("relay")
            .rejecting(
                request ->
                    request.apiKey() == ApiKeys.DESCRIBE_CLUSTER && attempts.incrementAndGet() <= 3,
                Errors.REQUEST_TIMED_OUT.exception());
    try (ServiceRelay relay = new ServiceRelay(profile, broker);
        ReconnectingAdmin relayed =
            new ClientFactory(Map.of())
                .admin(() -> Map.of("bootstrap.servers", relay.bootstrapServers()), TIMEOUT)) {
      TopicAdmin topics = new TopicAdmin(relayed, new RetryPolicy(TIMEOUT));

      assertThat(topics.currentId("slow", Deadline.in(TIMEOUT))).contains(topic.id());
      assertThat(attempts).hasValue(4);
    }
  }

  private static void assertFails(CompletableFuture<Long> trim, ErrorReason reason) {
    assertThatThrownBy(trim::join)
        .cause()
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  private static CompletableFuture<Long> trim(KafkaWriter writer, String topic) {
    return writer.trim(List.of(trimOf(topic)), Cancellation.NONE).get(0);
  }

  private static SourceWriter.Trim trimOf(String topic) {
    return new SourceWriter.Trim(new TopicPartition(topic, 0), 1);
  }

  private static KafkaWriter writer(TopicCatalog catalog) {
    return new KafkaWriter(
        "test",
        catalog,
        writerAdmin,
        new BatchProducer("test", new ClientFactory(settings()), TIMEOUT, Thread::new),
        new RetryPolicy(TIMEOUT),
        InstantSource.system());
  }

  private static FollowedTopic createAndDelete(String topic) throws Exception {
    FollowedTopic created = create(topic);
    admin.deleteTopics(List.of(topic)).all().get();
    await().atMost(TIMEOUT).until(() -> !admin.listTopics().names().get().contains(topic));
    return created;
  }

  private static FollowedTopic create(String topic) {
    TopicId id = TopicIds.of(topic, KafkaTopics.create(admin, topic, 1));
    return new FollowedTopic("test", topic, id, 1, List.of());
  }

  private static FollowedTopic createWithOneRecord(String topic) throws Exception {
    FollowedTopic created = create(topic);
    try (var producer =
        KafkaProducers.create(settings(), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic, "new")).get();
    }
    return created;
  }

  private static long logStartOffset(String topic) throws Exception {
    var partition = new org.apache.kafka.common.TopicPartition(topic, 0);
    return admin
        .listOffsets(Map.of(partition, OffsetSpec.earliest()))
        .partitionResult(partition)
        .get()
        .offset();
  }

  private static Map<String, Object> settings() {
    return Map.of("bootstrap.servers", broker.bootstrapServers());
  }

  /** Serves its topics until the test sets {@link #deletionSeen}. */
  private static final class StaleCatalog implements TopicCatalog {
    private final List<FollowedTopic> topics;
    private final AtomicInteger lookups = new AtomicInteger();
    private volatile boolean deletionSeen;

    StaleCatalog(FollowedTopic... topics) {
      this.topics = List.of(topics);
    }

    @Override
    public Optional<FollowedTopic> find(String name) {
      return topics.stream().filter(topic -> topic.name().equals(name)).findAny();
    }

    @Override
    public FollowedTopic require(String name) {
      FollowedTopic topic = find(name).orElseThrow();
      if (deletionSeen) {
        throw topic.topicDeletedError();
      }
      lookups.incrementAndGet();
      return topic;
    }

    @Override
    public Optional<String> exclusionCause(String name) {
      return Optional.empty();
    }

    @Override
    public void created(String name, TopicId id, int partitionCount) {
      throw new AssertionError("unexpected creation of " + name);
    }

    @Override
    public void deleted(String name, TopicId id) {
      throw new AssertionError("unexpected deletion of " + name);
    }
  }
}
