package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.ErrorReason;
import io.whence.v1.FetchOffsetRequest;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupQuery;
import io.whence.v1.OffsetResult;
import io.whence.v1.OffsetStatus;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import io.whence.v1.ResetTarget;
import io.whence.v1.ResetToEarliest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the packaged server's {@code topics} and {@code exclude} settings with groups that have
 * offsets in excluded topics.
 */
@Tag(Tags.SLOW)
class KafkaFiltersProcessIT {
  @TempDir private static Path directory;
  private static KafkaBroker broker;
  private static Admin admin;
  private static ServerProcess server;
  private static Client client;

  @BeforeAll
  static void start() {
    broker = SharedBroker.borrow();
    admin = broker.admin();
    KafkaCoordinators.await(admin);
    for (String topic : List.of("orders", "hidden", "other", "__remote_log_metadata")) {
      KafkaTopics.create(admin, topic, 1);
    }
    try (var producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < 100; i++) {
        producer.send(new ProducerRecord<>("orders", "v"));
      }
    }
    server =
        ServerProcess.start(
            directory.resolve("data"),
            "whence.embedded.enabled=false",
            "whence.kafka.prod.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.prod.topics=orders|hidden|new|__.*",
            "whence.kafka.prod.exclude=hidden",
            "whence.kafka.prod.refresh=1h",
            "whence.kafka.prod.lag-interval=1s",
            "whence.kafka.prod.request-timeout=30s",
            "whence.kafka.all.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.all.request-timeout=30s");
    client = server.client();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> server.metric("whence_kafka_caught_up_partitions") >= 4);
  }

  @AfterAll
  static void stop() throws InterruptedException {
    client.close();
    server.close();
    admin.close();
    broker.close();
  }

  @ParameterizedTest
  @CsvSource({
    "hidden, whence.kafka.prod.exclude",
    "other, whence.kafka.prod.topics",
    "__remote_log_metadata, internal to Kafka",
    "__consumer_offsets, internal to Kafka"
  })
  void excludedTopic_isNotReportedAsDeleted(String topic, String cause) throws Exception {
    String group = "reads-" + topic;
    commit(group, "orders", 30);
    commit(group, topic, 0);

    assertRejected(toEarliest(group), topic, cause);

    GroupLag lag =
        client
            .groups
            .getGroupLag(
                GetGroupLagRequest.newBuilder()
                    .setSource("prod")
                    .addQueries(GroupQuery.newBuilder().setGroup(group))
                    .build())
            .getResults(0);
    assertThat(lag.getSum().getRecordLag()).isEqualTo(70);
    assertThat(lag.getSum().getPartitionsStale()).isZero();
    assertThat(lag.getSum().getPartitionsFailed()).isEqualTo(1);
    assertThat(lag.getPartitionsList()).anyMatch(p -> p.getError().getMessage().contains(cause));
    FetchOffsetRequest fetch =
        FetchOffsetRequest.newBuilder()
            .setSource("prod")
            .addQueries(GroupQuery.newBuilder().setGroup(group))
            .build();
    // The CSV export contains exactly the offsets with this status.
    assertThat(client.groups.fetchOffset(fetch).getResults(0).getOffsetsList())
        .hasSize(2)
        .extracting(OffsetResult::getStatus)
        .containsOnly(OffsetStatus.OFFSET_STATUS_CURRENT);
  }

  @Test
  void topicCreatedAfterLastMetadataRefresh_isIncludedInResetPlan() throws Exception {
    KafkaTopics.create(admin, "new", 1);
    commit("early", "orders", 30);
    commit("early", "new", 0);

    PlanResetResponse plan = client.groups.planReset(toEarliest("early"));
    assertThat(plan.getReady()).isTrue();
    assertThat(plan.getPartitionsList())
        .extracting(PlannedReset::getTopic)
        .contains("new", "orders");
  }

  @ParameterizedTest
  @CsvSource({"prod, all", "all, prod"})
  void resetFromGroupInAnotherSource_topicExcludedInEitherSource_isRejected(String from, String to)
      throws Exception {
    commit("origin", "hidden", 0);
    PlanResetRequest.Builder move = PlanResetRequest.newBuilder().setSource(to).setGroup("moved");
    move.getTargetBuilder().getSourceGroupBuilder().setSource(from).setGroup("origin");

    assertRejected(move.build(), "hidden", "whence.kafka.prod.exclude");
  }

  @Test
  void groupNamesWithLineBreaks_haveLagMetrics() throws Exception {
    commit("lf\n", "orders", 30);
    commit("cr\r", "orders", 30);

    for (String group : List.of("lf", "cr")) {
      String series = "whence_group_lag_messages\\{group=\"" + group + "[^}]*source=\"prod\"[^}]*}";
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> assertThat(server.metric(series)).isEqualTo(70));
    }
  }

  private static PlanResetRequest toEarliest(String group) {
    return PlanResetRequest.newBuilder()
        .setGroup(group)
        .setSource("prod")
        .setTarget(ResetTarget.newBuilder().setEarliest(ResetToEarliest.getDefaultInstance()))
        .build();
  }

  private static void assertRejected(PlanResetRequest request, String topic, String cause) {
    PlanResetResponse plan = client.groups.planReset(request);
    assertThat(plan.getReady()).isFalse();
    assertThat(plan.getPartitionsList())
        .filteredOn(PlannedReset::hasError)
        .singleElement()
        .satisfies(
            failed -> {
              assertThat(failed.getTopic()).isEqualTo(topic);
              assertThat(failed.getError().getReason())
                  .isEqualTo(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC);
              assertThat(failed.getError().getMessage()).contains(cause);
            });
    ApplyResetRequest apply =
        ApplyResetRequest.newBuilder()
            .setSource(request.getSource())
            .setPlanId(plan.getPlanId())
            .build();
    assertThatThrownBy(() -> client.groups.applyReset(apply)).hasMessageContaining(cause);
  }

  private static void commit(String group, String topic, long offset) throws Exception {
    admin
        .alterConsumerGroupOffsets(
            group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
        .all()
        .get();
  }
}
