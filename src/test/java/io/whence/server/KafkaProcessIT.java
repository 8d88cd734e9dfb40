package io.whence.server;

import static io.whence.server.GroupClient.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.CommitOutcome;
import io.whence.v1.DeleteGroupRequest;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupQuery;
import io.whence.v1.GroupSummary;
import io.whence.v1.LagStatus;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.Origin;
import io.whence.v1.Outcome;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.Position;
import io.whence.v1.ReadRequest;
import io.whence.v1.ReadResponse;
import io.whence.v1.ResetTarget;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the packaged server against a real broker. */
class KafkaProcessIT {
  private static final int PARTITIONS = 3;
  private static final int RECORDS = 100;
  private static final long BASE_MS = 1_700_000_000_000L;

  private static KafkaBroker broker;
  private static int tests;

  private final Path data = Directories.temporary("whence-kafka");
  private final String topic = "orders-" + tests++;
  private final String groupId = topic + "-reader";

  @BeforeAll
  static void startBroker() {
    broker = SharedBroker.borrow();
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @BeforeEach
  void createTopic() throws Exception {
    try (Admin admin = broker.admin()) {
      KafkaCoordinators.await(admin);
      KafkaTopics.create(admin, topic, PARTITIONS);
    }
    produce(0, RECORDS);
  }

  @AfterEach
  void deleteData() {
    Directories.delete(data);
  }

  private void produce(int from, int to) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", broker.bootstrapServers());
    try (KafkaProducer<byte[], byte[]> producer =
        KafkaProducers.create(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = from; i < to; i++) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
          byte[] value = ("v" + i).getBytes(StandardCharsets.UTF_8);
          producer.send(new ProducerRecord<>(topic, partition, BASE_MS + 1000L * i, null, value));
        }
      }
    }
  }

  private ServerProcess server() {
    return ServerProcess.start(
        data.resolve("own"),
        "whence.embedded.enabled=false",
        "whence.kafka.prod.bootstrap=" + broker.bootstrapServers(),
        "whence.kafka.prod.request-timeout=30s",
        "whence.kafka.prod.refresh=1s");
  }

  /**
   * Waits until lookups in every partition are served from the index instead of being forwarded to
   * the broker.
   */
  private void awaitFollowed(Client client) {
    await()
        .atMost(60, TimeUnit.SECONDS)
        .ignoreException(StatusRuntimeException.class)
        .until(
            () ->
                resolve(client, BASE_MS).stream()
                    .allMatch(a -> a.hasOffset() && a.getOrigin() != Origin.ORIGIN_BROKER));
  }

  private List<TimestampAnswer> resolve(Client client, long ms) {
    return client
        .resolver
        .resolveTimestamp(
            ResolveTimestampRequest.newBuilder()
                .addQueries(
                    TimestampQuery.newBuilder()
                        .setTopic(topic)
                        .setPosition(
                            Position.newBuilder()
                                .setAtOrAfter(TimePoint.newBuilder().setEpochMs(ms))))
                .build())
        .getResults(0)
        .getAnswersList();
  }

  @Test
  void kafkaSource_servesLookupsReadsAndCommits() throws Exception {
    try (ServerProcess server = server();
        Client client = server.client()) {
      awaitFollowed(client);
      assertThat(resolve(client, BASE_MS + 41_500))
          .hasSize(PARTITIONS)
          .allSatisfy(answer -> assertThat(answer.getOffset()).isEqualTo(42));
      assertThat(resolve(client, BASE_MS + 1000L * RECORDS))
          .allSatisfy(
              answer -> {
                assertThat(answer.getOutcome()).isEqualTo(Outcome.OUTCOME_AFTER_END);
                assertThat(answer.getBounds().getEndOffset()).isEqualTo(RECORDS);
              });

      produce(RECORDS, RECORDS + 1);
      assertThat(resolve(client, BASE_MS + 1000L * RECORDS))
          .as("an acknowledged record is found immediately")
          .allSatisfy(answer -> assertThat(answer.getOffset()).isEqualTo(RECORDS));

      ReadResponse read =
          client.log.read(
              ReadRequest.newBuilder().setTopic(topic).setPartition(1).setOffset(42).build());
      assertThat(read.getRecords(0).getValue().toStringUtf8()).isEqualTo("v42");

      GroupClient group = new GroupClient(client, groupId);
      assertThat(group.commit(entry(topic, 1, 42)).getOutcome())
          .isEqualTo(CommitOutcome.COMMIT_OUTCOME_COMMITTED);
      assertThat(firstRecordOf(groupId)).isEqualTo("v42");
    }
  }

  @Test
  void kafkaGroup_reportsExactLagAndCanBeResetToTimestamp() throws Exception {
    try (ServerProcess server = server();
        Client client = server.client()) {
      awaitFollowed(client);
      GroupClient group = new GroupClient(client, groupId);
      group.commit(group.request(entry(topic, 0, 90), entry(topic, 1, 90), entry(topic, 2, 90)));

      produce(RECORDS, RECORDS + 5);
      assertThat(lag(client).getPartitionsList())
          .hasSize(PARTITIONS)
          .allSatisfy(
              partition -> {
                assertThat(partition.getStatus()).isEqualTo(LagStatus.LAG_STATUS_BEHIND);
                assertThat(partition.getRecordLag()).isEqualTo(15);
              });

      PlanResetResponse plan =
          client.groups.planReset(
              PlanResetRequest.newBuilder()
                  .setGroup(groupId)
                  .setTarget(
                      ResetTarget.newBuilder()
                          .setAtOrAfter(TimePoint.newBuilder().setEpochMs(BASE_MS + 41_500)))
                  .build());
      assertThat(plan.getReady()).isTrue();
      ApplyResetResponse applied =
          client.groups.applyReset(
              ApplyResetRequest.newBuilder().setPlanId(plan.getPlanId()).build());
      assertThat(applied.getPartitionsList())
          .hasSize(PARTITIONS)
          .allSatisfy(partition -> assertThat(partition.getOffsetAfter()).isEqualTo(42));
      assertThat(firstRecordOf(groupId)).isEqualTo("v42");

      assertThat(client.groups.listGroups(ListGroupsRequest.getDefaultInstance()).getGroupsList())
          .extracting(GroupSummary::getGroup)
          .contains(groupId);
      client.groups.deleteGroup(DeleteGroupRequest.newBuilder().setGroup(groupId).build());
      assertThat(group.fetch().getOffsetsList()).isEmpty();
    }
  }

  private GroupLag lag(Client client) {
    return client
        .groups
        .getGroupLag(
            GetGroupLagRequest.newBuilder()
                .addQueries(GroupQuery.newBuilder().setGroup(groupId))
                .build())
        .getResults(0);
  }

  @Test
  void killedServer_catchesUpAfterRestart() throws Exception {
    try (ServerProcess server = server();
        Client client = server.client()) {
      awaitFollowed(client);
      assertThat(resolve(client, BASE_MS).get(0).getOffset()).isZero();
      server.kill();
    }
    produce(RECORDS, RECORDS + 10);
    try (ServerProcess server = server();
        Client client = server.client()) {
      awaitFollowed(client);
      assertThat(resolve(client, BASE_MS + 1000L * (RECORDS + 5)))
          .allSatisfy(answer -> assertThat(answer.getOffset()).isEqualTo(RECORDS + 5));
    }
  }

  /** Returns the first value that a real consumer in the group reads from partition 1. */
  private String firstRecordOf(String group) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            broker.bootstrapServers(),
            "group.id",
            group,
            "auto.offset.reset",
            "none",
            "enable.auto.commit",
            false);
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      TopicPartition partition = new TopicPartition(topic, 1);
      consumer.assign(List.of(partition));
      List<ConsumerRecord<byte[], byte[]>> records =
          await()
              .atMost(60, TimeUnit.SECONDS)
              .until(
                  () -> consumer.poll(Duration.ofMillis(200)).records(partition),
                  found -> !found.isEmpty());
      return new String(records.get(0).value(), StandardCharsets.UTF_8);
    }
  }
}
