package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.Outages;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.TopicIds;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.protocol.read.FetchRange;
import io.whence.kafka.protocol.read.RangeFetcher;
import io.whence.kafka.protocol.read.ReadConnections;
import io.whence.log.LogSnapshot;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.request.TopicIdCheck;
import io.whence.source.ReadRange;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaSecurity;
import io.whence.testkit.KafkaTopics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads records from a real broker, and checks the error reasons. */
class KafkaRecordReaderIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private static Path security;
  @TempDir private Path directory;
  private static KafkaSecurity users;
  private static KafkaBroker broker;
  private static Admin admin;

  @BeforeAll
  static void start() {
    users = KafkaSecurity.create(security);
    broker = KafkaBroker.start(users.brokerSettings());
    admin = Admin.create(client("admin"));
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
  }

  private static Map<String, Object> client(String user) {
    return Map.copyOf(users.clientSettings(broker, user));
  }

  private static void produce(String topic, int count) {
    try (KafkaProducer<byte[], byte[]> producer =
        KafkaProducers.create(
            client("admin"), new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < count; i++) {
        producer.send(new ProducerRecord<>(topic, 0, 1_000L + i, new byte[0], new byte[10]));
      }
    }
  }

  private static ReadRange from(String topic, long offset) {
    return new ReadRange(
        new TopicPartition(topic, 0), offset, 100, 1 << 20, IsolationLevel.READ_UNCOMMITTED);
  }

  private static List<StoredRecord> read(String user, ReadRange range, long endOffset) {
    Duration timeout = Duration.ofSeconds(20);
    String topic = range.partition().topic();
    TopicId topicId = TopicIds.of(topic, topicId(topic));
    var connections = new ReadConnections(new ClientFactory(client(user)), timeout);
    BrokerScan scan =
        new BrokerScan(
            new RangeFetcher(
                connections,
                new Outages<>(new RetryPolicy(timeout)),
                List.of(new FetchRange(range.partition(), topicId, range.offset(), endOffset, -1)),
                range.isolation(),
                bytes -> {}),
            () -> {},
            Cancellation.NONE);
    try (connections) {
      return new KafkaRecordReader("cluster", timeout).read(scan, range, Cancellation.NONE);
    }
  }

  private static Uuid topicId(String topic) {
    return topic.equals("any")
        ? Uuid.randomUuid()
        : admin
            .describeTopics(List.of(topic))
            .allTopicNames()
            .toCompletionStage()
            .toCompletableFuture()
            .join()
            .get(topic)
            .topicId();
  }

  private static void assertReason(ErrorReason reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  @Test
  void readOfDeletedRecords_failsWithOffsetOutOfRange() throws Exception {
    KafkaTopics.create(admin, "trimmed", 1);
    produce("trimmed", 10);
    assertThat(read("admin", from("trimmed", 2), 10)).hasSize(8);
    admin
        .deleteRecords(
            Map.of(
                new org.apache.kafka.common.TopicPartition("trimmed", 0),
                RecordsToDelete.beforeOffset(5)))
        .all()
        .get();

    assertReason(ErrorReason.OFFSET_OUT_OF_RANGE, () -> read("admin", from("trimmed", 2), 10));
  }

  @Test
  void readWithAWrongPassword_failsWithNotAuthorized() {
    assertReason(ErrorReason.NOT_AUTHORIZED, () -> read("stranger", from("any", 0), 10));
  }

  @Test
  void readOnInterruptedThread_failsWithDrainingErrorAndKeepsInterruptFlag() {
    Thread.currentThread().interrupt();
    assertReason(ErrorReason.DRAINING, () -> read("admin", from("any", 0), 10));
    assertThat(Thread.interrupted()).as("the interrupt flag is preserved").isTrue();
  }

  @Test
  void recreatedTopic_failsReadsFromTheOldSnapshot() throws Exception {
    KafkaTopics.create(admin, "recreated", 1);
    produce("recreated", 10);
    TopicPartition partition = new TopicPartition("recreated", 0);
    try (KafkaSourceRig rig =
        KafkaSourceRig.open(directory, client("admin"), "recreated", Duration.ofHours(1))) {
      await().atMost(LIMIT).ignoreExceptions().until(() -> end(rig, partition) == 10);
      LogSnapshot log = rig.source().snapshot(partition);
      assertThat(KafkaSourceRig.read(rig.source(), log, from("recreated", 2), Cancellation.NONE))
          .hasSize(8);
      Optional<TopicId> id = rig.source().topic("recreated").topicId();
      Supplier<?> read =
          () -> KafkaSourceRig.read(rig.source(), log, from("recreated", 2), Cancellation.NONE);
      admin.deleteTopics(List.of("recreated")).all().get();
      await().atMost(LIMIT).until(KafkaRecordReaderIT::tryRecreate);
      produce("recreated", 12);
      // A metadata check between the two changes leaves the topic unknown until the next check.
      await().atMost(LIMIT).pollDelay(Duration.ZERO).until(() -> !isUnknown(rig, "recreated"));

      assertReason(
          ErrorReason.STALE_TOPIC,
          () ->
              TopicIdCheck.read(rig.source(), "recreated", id, () -> Uni.createFrom().item(read))
                  .await()
                  .indefinitely());
      admin
          .deleteRecords(
              Map.of(
                  new org.apache.kafka.common.TopicPartition("recreated", 0),
                  RecordsToDelete.beforeOffset(5)))
          .all()
          .get();
      assertReason(
          ErrorReason.STALE_TOPIC,
          () ->
              TopicIdCheck.read(rig.source(), "recreated", id, () -> Uni.createFrom().item(read))
                  .await()
                  .indefinitely());
    }
  }

  private static boolean tryRecreate() {
    try {
      KafkaTopics.create(admin, "recreated", 1);
      return true;
    } catch (IllegalStateException e) {
      return false; // Still being deleted.
    }
  }

  private static boolean isUnknown(KafkaSourceRig rig, String topic) {
    try {
      rig.source().topic(topic);
      return false;
    } catch (WhenceException e) {
      return e.reason() == ErrorReason.UNKNOWN_TOPIC;
    }
  }

  private static long end(KafkaSourceRig rig, TopicPartition partition) {
    return rig.source().snapshot(partition).highWatermark();
  }
}
