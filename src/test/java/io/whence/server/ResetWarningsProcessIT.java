package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.cli.export.CliRun;
import io.whence.cli.export.RecordsCluster;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.Tags;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Resets groups that behave like those of frameworks, and moves groups to unindexed mirrors. */
@Tag(Tags.SLOW)
class ResetWarningsProcessIT {
  private static final long START_MS = 1_709_949_600_000L;
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir private static Path directory;
  private static RecordsCluster cluster;
  private static ServerProcess server;

  @BeforeAll
  static void start() {
    cluster = new RecordsCluster();
    KafkaCoordinators.await(cluster.admin);
    write("orders", 1, minute -> true);
    write("late", 1, minute -> minute >= 100);
    write("compacted", 1, minute -> minute % 10 != 5);
    write("large", 100_000, minute -> minute >= 10);
    server =
        ServerProcess.start(
            directory.resolve("data"),
            "whence.embedded.enabled=false",
            "whence.kafka.old.bootstrap=" + cluster.address(),
            "whence.kafka.old.request-timeout=30s",
            "whence.kafka.old.start=never",
            "whence.kafka.new.bootstrap=" + cluster.address(),
            "whence.kafka.new.request-timeout=30s",
            "whence.kafka.new.start=never");
  }

  @AfterAll
  static void stop() {
    server.close();
    cluster.close();
  }

  @Test
  void jobThatAssignsItsPartitions_isResetWithAWarning() throws Exception {
    try (var job = consumer("job")) {
      job.assign(List.of(ORDERS));
      job.commitSync(Map.of(ORDERS, new OffsetAndMetadata(100)));

      reset("job --to-offset 20 --apply --wait 1m --format json")
          .assertFailed(0, "may have no effect", "Kafka cannot show", "keep their own offsets");
    }
    assertThat(committed("job", "orders").offset()).isEqualTo(20);
  }

  @Test
  void reset_commitsNoLeaderEpoch() throws Exception {
    commit("epoch", "orders", 100);

    assertThat(reset("epoch --to-offset 20 --apply").exitCode()).isZero();

    assertThat(committed("epoch", "orders"))
        .isEqualTo(new OffsetAndMetadata(20, Optional.empty(), ""));
  }

  @Test
  void pausedMemberThatCommits_errorsExplainThatTheGroupIsRunning() throws Exception {
    try (var member = consumer("running");
        Client client = server.client()) {
      member.subscribe(List.of("orders"));
      await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !member.poll(Duration.ofMillis(100)).isEmpty());
      member.pause(List.of(ORDERS));
      member.commitSync(Map.of(ORDERS, new OffsetAndMetadata(50)));
      var request = PlanResetRequest.newBuilder().setSource("new").setGroup("running");
      request.getTargetBuilder().getAtOrAfterBuilder().setEpochMs(START_MS);
      PlanResetResponse plan = client.groups.planReset(request.build());
      member.commitSync(Map.of(ORDERS, new OffsetAndMetadata(51)));

      var apply =
          ApplyResetRequest.newBuilder().setSource("new").setPlanId(plan.getPlanId()).build();
      var outdated = Client.failure(() -> client.groups.applyReset(apply));
      CliRun rejected = reset("running --to-earliest --apply --format json");

      assertThat(Client.reason(outdated)).isEqualTo("PLAN_OUTDATED");
      assertThat(outdated).hasMessageContaining("the group is running");
      String[] advice = {"Connect sink is not enough", "until its session ends", "--wait"};
      assertThat(plan.getWarningsList()).singleElement().asString().contains(advice);
      assertThat(rejected.out()).contains("GROUP_ACTIVE").contains(advice);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          late      | 64M | 0  | resumes 1h after the oldest unread record, and lacks 60 of the 80 records
          compacted | 64M | 36 | the mirror lacks 8 of the 80 records
          large     | 1M  | 30 | could not check that the mirror has every unread record
          """)
  void mirrorThatMayLackUnreadRecords_isMovedToWithAWarning(
      String mirror, String budget, long offset, String warning) throws Exception {
    String group = "moved-" + mirror;
    commit(group, "orders", 40);

    CliRun preview =
        move(group, "orders", mirror, "--dry-run --format csv --scan-budget " + budget);
    CliRun moved = move(group, "orders", mirror, "--apply --scan-budget " + budget);

    assertThat(preview.err()).contains(warning);
    assertThat(moved.out()).contains(warning);
    assertThat(committed(group, mirror).offset()).isEqualTo(offset);
  }

  @Test
  void mirrorThatLacksOnlyConsumedRecords_causesNoWarning() throws Exception {
    commit("ahead", "orders", 100);

    assertThat(move("ahead", "orders", "late", "--dry-run").out()).doesNotContain("the mirror");
  }

  @Test
  void mirrorWithoutAbortedRecords_isCompleteForAReadCommittedGroup() throws Exception {
    cluster.create("aborting", 1, Map.of());
    try (var producer = cluster.producer(Map.of("transactional.id", "aborting"))) {
      producer.initTransactions();
      for (int minute = 5; minute <= 7; minute++) {
        producer.beginTransaction();
        producer.send(record("aborting", minute, 1)).get();
        if (minute == 5) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    commit("aborted", "aborting", 0);

    assertThat(move("aborted", "aborting", "compacted", "--dry-run").out())
        .contains("lacks 1 of the 3 records", "aborted transactions");
    assertThat(move("aborted", "aborting", "compacted", "--dry-run --read-committed").out())
        .doesNotContain("the mirror");
  }

  private static CliRun move(String group, String topic, String mirror, String options) {
    CliRun run =
        reset(
            "%s --from-source old --mirror-topic %s=%s --topic %s %s"
                .formatted(group, topic, mirror, mirror, options));
    assertThat(run.exitCode()).as("%s", run).isZero();
    return run;
  }

  private static CliRun reset(String arguments) {
    return CliRun.of(
        "reset "
            + arguments
            + " --timeout 60s --source new --server 127.0.0.1:"
            + server.grpcPort());
  }

  /** Writes one record for each selected minute of two hours. */
  private static void write(String topic, int bytes, IntPredicate minutes) {
    cluster.create(topic, 1, Map.of());
    cluster.send(
        IntStream.range(0, 120)
            .filter(minutes)
            .mapToObj(minute -> record(topic, minute, bytes))
            .toList());
  }

  private static ProducerRecord<byte[], byte[]> record(String topic, int minute, int bytes) {
    return new ProducerRecord<>(topic, 0, START_MS + minute * 60_000L, null, new byte[bytes]);
  }

  private static KafkaConsumer<String, String> consumer(String group) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.address(),
            "group.id",
            group,
            "enable.auto.commit",
            false,
            "auto.offset.reset",
            "earliest");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private static void commit(String group, String topic, long offset) throws Exception {
    var offsets =
        Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset, Optional.of(0), ""));
    cluster.admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private static OffsetAndMetadata committed(String group, String topic) throws Exception {
    return cluster
        .admin
        .listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .get()
        .get(new TopicPartition(topic, 0));
  }
}
