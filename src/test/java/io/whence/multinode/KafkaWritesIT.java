package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.protocol.produce.BatchProducer;
import io.whence.model.Cancellation;
import io.whence.model.OffsetRange;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.testkit.KafkaAcls;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.ServiceProfile;
import io.whence.testkit.ServiceRelay;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import io.whence.v1.CreateTopicRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests writes to a Kafka source through a single node, with the periodic metadata refresh
 * effectively disabled.
 */
@Tag(Tags.SLOW)
class KafkaWritesIT {
  private static KafkaBroker broker;
  private static Admin admin;
  private static Node node;
  private static TextCalls calls;

  @BeforeAll
  static void start() {
    broker =
        KafkaBroker.start(
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                "broker.session.timeout.ms",
                "600000",
                "producer.id.expiration.check.interval.ms",
                "500"));
    admin = broker.admin();
    node =
        new Node(
            "single",
            broker.bootstrapServers(),
            List.of(),
            List.of("whence.kafka.kafka.refresh=1h", "whence.kafka.kafka.exclude=hidden.*"));
    Nodes.await("the server is ready").until(() -> node.process().log().contains(" ready: "));
    calls = node.calls();
  }

  @AfterAll
  static void stop() {
    node.close();
    admin.close();
    broker.close();
  }

  @Test
  void createAppendTrimAndDelete_takeEffectImmediatelyAndTopicChangesAreAuditLogged() {
    String earliest = "queries {topic: 'life' position {earliest {}}}";
    for (int round = 0; round < 2; round++) {
      calls.ok("CreateTopic", "topic: 'life'");
      assertThat(calls.ok("ResolveTimestamp", earliest)).contains("offset: 0 bounds { }");
      int end = 0;
      for (String codec : List.of("NONE", "GZIP", "SNAPPY", "LZ4", "ZSTD")) {
        calls.ok(
            "Append",
            "entries {topic: 'life' compression: COMPRESSION_%s records {value: '%s'}}"
                .formatted(codec, codec));
        assertThat(calls.ok("Read", "topic: 'life' offset: " + end++)).contains(codec);
      }
      assertThat(
              calls.call(
                  "TrimLog",
                  "entries {topic: 'life' before_offset: 3} entries {topic: 'life' before_offset: 1} entries {topic: 'life' before_offset: 6}"))
          .containsSubsequence(
              "log_start_offset: 3",
              "log_start_offset: 3",
              "OFFSET_OUT_OF_RANGE",
              "high watermark 5");
      assertThat(calls.ok("ResolveTimestamp", earliest)).contains("log_start_offset: 3");
      assertThat(calls.call("DeleteTopic", "topic: 'life' topic_id: '" + Uuid.randomUuid() + "'"))
          .contains("may have been recreated");
      calls.ok("DeleteTopic", "topic: 'life'");
      assertThat(calls.call("ResolveTimestamp", earliest)).contains("UNKNOWN_TOPIC");
    }
    assertThat(node.output()).contains("\"create-topic\"", "\"trim\"", "\"delete-topic\"");
  }

  @Test
  void rejectedBatch_writesNothing_andLaterBatchesKeepTheirOrder() {
    calls.ok(
        "CreateTopic",
        "topic: 'strict' config {key: 'max.message.bytes' value: '200'} config {key: 'message.timestamp.before.max.ms' value: '3600000'}");
    String entries =
        Stream.of(
                "",
                "records {value: '" + "x".repeat(200) + "'}",
                "records {timestamp_ms: 5}",
                "partition: 1",
                "records {}")
            .map("entries {topic: 'strict' records {} %s} "::formatted)
            .collect(Collectors.joining());
    assertThat(calls.call("Append", entries))
        .containsSubsequence(
            "end_offset: 1",
            "RECORD_TOO_LARGE",
            "INVALID_TIMESTAMP",
            "records[1]",
            "UNKNOWN_PARTITION",
            "start_offset: 1 end_offset: 3");
    assertThat(calls.ok("DescribeTopic", "topic: 'strict'")).contains("high_watermark: 3");
  }

  @Test
  void writeRejectedByKafka_isReportedWithItsCause() {
    calls.ok("CreateTopic", "topic: 'a.b' config {key: 'cleanup.policy' value: 'compact'}");
    assertThat(calls.call("Append", "entries {topic: 'a.b' records {}}"))
        .contains("INVALID_ARGUMENT", "without key");
    assertThat(calls.call("TrimLog", "entries {topic: 'a.b' before_offset: 0}"))
        .contains("UNSUPPORTED", "cleanup.policy");
    assertThat(calls.call("CreateTopic", "topic: 'a_b'")).contains("INVALID_ARGUMENT", "collides");
    assertThat(calls.call("CreateTopic", "topic: 'c' config {key: 'retention.ms' value: 'soon'}"))
        .contains("INVALID_ARGUMENT", "retention.ms");
  }

  @ParameterizedTest
  @CsvSource({"__consumer_offsets, reserved", "__whence-state-prod, reserved", "hidden, .exclude"})
  void internalOrExcludedTopic_rejectsEveryWrite(String name, String cause) {
    String topic = "topic: '" + name + "'";
    assertThat(
            List.of(
                calls.call("CreateTopic", topic),
                calls.call("DeleteTopic", topic),
                calls.call("Append", "entries {" + topic + " records {}}"),
                calls.call("TrimLog", "entries {" + topic + " before_offset: 0}")))
        .allSatisfy(result -> assertThat(result).contains(cause));
  }

  @Test
  void writeWithoutAcl_failsWithNameOfMissingAcl() throws Exception {
    calls.ok("CreateTopic", "topic: 'locked'");
    KafkaAcls.create(
        admin,
        List.of(
            new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "locked", PatternType.LITERAL),
                new AccessControlEntry(
                    "User:ANONYMOUS", "*", AclOperation.READ, AclPermissionType.ALLOW))));
    assertThat(calls.call("Append", "entries {topic: 'locked' records {}}"))
        .contains("NOT_AUTHORIZED", "WRITE ACL");
    assertThat(calls.call("TrimLog", "entries {topic: 'locked' before_offset: 0}"))
        .contains("NOT_AUTHORIZED", "DELETE ACL");
  }

  /** {@code RecreatedTopicIT} covers the time before the node notices such changes. */
  @Test
  void topicReplacedDirectlyInKafka_requestsForOldTopicAreRejected() throws Exception {
    String oldId =
        node.logs()
            .createTopic(CreateTopicRequest.newBuilder().setTopic("replaced").build())
            .getTopic()
            .getTopicId();
    admin.deleteTopics(List.of("replaced")).all().get();
    Nodes.await("the deletion").until(() -> !admin.listTopics().names().get().contains("replaced"));
    assertThat(calls.call("TrimLog", "entries {topic: 'replaced' before_offset: 0}"))
        .contains("UNKNOWN_TOPIC");
    Uuid newId = KafkaTopics.create(admin, "replaced", 1);
    Nodes.await("the new topic is served")
        .until(() -> calls.call("DescribeTopic", "topic: 'replaced'").contains(newId.toString()));
    assertThat(calls.call("DeleteTopic", "topic: 'replaced' topic_id: '" + oldId + "'"))
        .contains("may have been recreated");
  }

  @Test
  void createTopic_alreadyExistsInKafka_failsAndNextAppendSucceeds() {
    KafkaTopics.create(admin, "outside", 2);
    assertThat(calls.call("CreateTopic", "topic: 'outside'")).startsWith("ALREADY_EXISTS");
    calls.ok("Append", "entries {topic: 'outside' partition: 1 records {}}");
  }

  @Test
  void lostProduceResponse_isRetriedWithoutDuplicatesOrReportedAsUnknownOutcome() {
    TopicId id =
        TopicId.parse(
            node.logs()
                .createTopic(
                    CreateTopicRequest.newBuilder().setTopic("lost").setPartitionCount(2).build())
                .getTopic()
                .getTopicId());
    try (BatchProducer longTimeoutProducer = producer(60);
        BatchProducer shortTimeoutProducer = producer(1)) {
      send(longTimeoutProducer, id, 0, "first").join();
      sendUntilAcknowledged(shortTimeoutProducer, id, "first");
      CompletableFuture<OffsetRange> retried;
      broker.pause();
      try {
        retried = send(longTimeoutProducer, id, 0, "retried");
        assertThatThrownBy(send(shortTimeoutProducer, id, 1, "abandoned")::join)
            .cause()
            .isInstanceOfSatisfying(
                WhenceException.class, e -> assertThat(e.isOutcomeUnknown()).isTrue());
      } finally {
        broker.resume();
      }
      assertThat(retried.join()).isEqualTo(new OffsetRange(1, 2));
      assertThat(calls.ok("Read", "topic: 'lost'")).containsOnlyOnce("retried");
      long offset = sendUntilAcknowledged(shortTimeoutProducer, id, "later");
      assertThat(calls.ok("Read", "topic: 'lost' partition: 1 max_records: 1 offset: " + offset))
          .contains("later");
    }
  }

  /** Pins the limit that the manual states: Kafka expires a producer by its records' timestamps. */
  @ParameterizedTest
  @CsvSource({"0, 1", "2, 2"})
  void lostProduceResponse_duplicatesOnlyARecordWhoseProducerExpired(int ageDays, int copies)
      throws IOException {
    var partition = new TopicPartition("aged-" + ageDays, 0);
    TopicId id = TopicId.parse(KafkaTopics.create(admin, partition.topic(), 1).toString());
    long timestampMs = System.currentTimeMillis() - Duration.ofDays(ageDays).toMillis();
    var records = List.of(new SourceRecord(timestampMs, null, new byte[1], List.of()));
    AtomicBoolean lost = new AtomicBoolean();
    try (ServiceRelay relay = new ServiceRelay(ServiceProfile.MSK, broker);
        BatchProducer producer = producer(relay.bootstrapServers(), 60)) {
      relay.editResponses(
          ApiKeys.PRODUCE,
          (request, response) -> {
            if (!lost.getAndSet(true)) {
              Nodes.await("an old producer expires")
                  .until(() -> ageDays == 0 || hasNoProducers(partition.topic()));
              throw new IllegalStateException("closes the connection without a response");
            }
          });

      assertThat(
              producer
                  .send(id, partition, records, CompressionCodec.NONE, 0, Cancellation.NONE)
                  .join())
          .isEqualTo(new OffsetRange(copies - 1, copies));
      assertThat(lost).isTrue();
    }
  }

  private static boolean hasNoProducers(String topic) throws Exception {
    var partition = new org.apache.kafka.common.TopicPartition(topic, 0);
    return admin
        .describeProducers(List.of(partition))
        .partitionResult(partition)
        .get()
        .activeProducers()
        .isEmpty();
  }

  private static BatchProducer producer(int requestTimeoutSeconds) {
    return producer(broker.bootstrapServers(), requestTimeoutSeconds);
  }

  private static BatchProducer producer(String servers, int requestTimeoutSeconds) {
    return new BatchProducer(
        "test",
        new ClientFactory(Map.of("bootstrap.servers", servers)),
        Duration.ofSeconds(requestTimeoutSeconds),
        Thread::new);
  }

  private static long sendUntilAcknowledged(BatchProducer producer, TopicId id, String value) {
    return Nodes.await(value)
        .ignoreException(CompletionException.class)
        .until(() -> send(producer, id, 1, value).join().startOffset(), offset -> true);
  }

  private static CompletableFuture<OffsetRange> send(
      BatchProducer producer, TopicId id, int partition, String value) {
    return producer.send(
        id,
        new TopicPartition("lost", partition),
        // Kafka deduplicates only while the producer has a recent timestamp.
        List.of(
            new SourceRecord(
                System.currentTimeMillis(),
                null,
                value.getBytes(StandardCharsets.UTF_8),
                List.of())),
        CompressionCodec.NONE,
        0,
        Cancellation.NONE);
  }
}
