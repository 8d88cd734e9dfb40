package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.Directories;
import io.whence.testkit.KafkaAcls;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import io.whence.v1.EarliestPosition;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupQuery;
import io.whence.v1.GroupState;
import io.whence.v1.LagHealth;
import io.whence.v1.LagStatus;
import io.whence.v1.LatestPosition;
import io.whence.v1.MaxTimestampPosition;
import io.whence.v1.PartitionLag;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.data.Offset;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests consumer lag on a broker with ACLs. The source "full" indexes every topic, and the source
 * "lean" indexes on demand.
 */
@Tag(Tags.SLOW)
class KafkaLagProcessIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final long HOUR_MS = 3_600_000;
  private static final long START_MS = System.currentTimeMillis();

  /**
   * The tolerance for time lag. Test records are an hour apart, so it identifies the record even on
   * a slow machine.
   */
  private static final Offset<Double> HALF_AN_HOUR = Offset.offset(1_800.0);

  private static Path data;
  private static KafkaBroker broker;
  private static Admin admin;
  private static KafkaProducer<String, String> producer;
  private static ServerProcess server;
  private static Client client;

  @BeforeAll
  static void start() throws Exception {
    broker =
        KafkaBroker.start(
            Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true",
                "log.cleaner.enable", "true",
                "log.cleaner.backoff.ms", "100",
                "log.cleaner.min.cleanable.ratio", "0.01"));
    admin = broker.admin();
    KafkaCoordinators.await(admin);
    producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer());
    createDescribeOnlyTopic();
    data = Directories.temporary("whence-lag");
    server =
        ServerProcess.start(
            data.resolve("own"),
            "whence.embedded.enabled=false",
            "whence.kafka.full.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.full.start=earliest",
            "whence.kafka.full.lag-interval=500ms",
            "whence.kafka.lean.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.lean.start=on-demand",
            "whence.kafka.lean.lag-allowed-delay=job-urgent=2s,job-.*=none",
            "whence.kafka.lean.refresh=500ms",
            "whence.kafka.lean.lag-interval=200ms");
    client = server.client();
  }

  @AfterAll
  static void stop() throws InterruptedException {
    client.close();
    server.close();
    producer.close();
    admin.close();
    broker.close();
    Directories.delete(data);
  }

  /**
   * Creates a topic with only a Describe ACL. Partition 0 has offsets 1 to 4, and partition 1 is
   * empty. The group "auditor" has committed offsets 2 and 0.
   */
  private static void createDescribeOnlyTopic() throws Exception {
    KafkaTopics.create(admin, "closed", 2);
    produce("closed", 5, 4, 3, 2, 1);
    commit("auditor", "closed", 0, 2);
    commit("auditor", "closed", 1, 0);
    deleteBefore("closed", 1);
    KafkaAcls.create(
        admin,
        List.of(
            describeAcl(ResourceType.TOPIC, "closed"), describeAcl(ResourceType.GROUP, "auditor")));
  }

  /**
   * Allows only Describe. Once a resource has an ACL, Kafka denies every operation that is not
   * explicitly allowed.
   */
  private static AclBinding describeAcl(ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:*", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
  }

  /** Writes one batch per record to partition 0, all with the same key. */
  private static void produce(String topic, int... hoursAgo) throws Exception {
    for (int hours : hoursAgo) {
      producer.send(new ProducerRecord<>(topic, 0, START_MS - hours * HOUR_MS, "k", "v")).get();
    }
  }

  private static void commit(String group, String topic, int partition, long offset)
      throws Exception {
    var offsets = Map.of(new TopicPartition(topic, partition), new OffsetAndMetadata(offset));
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private static void deleteBefore(String topic, long offset) throws Exception {
    var before = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset));
    admin.deleteRecords(before).all().get();
  }

  private static GroupLag lag(String source, String group) {
    return client
        .groups
        .withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS)
        .getGroupLag(
            GetGroupLagRequest.newBuilder()
                .setSource(source)
                .addQueries(GroupQuery.newBuilder().setGroup(group))
                .setIncludeMembers(true)
                .build())
        .getResults(0);
  }

  private static TimestampAnswer resolve(String source, Position.Builder position) {
    var query = TimestampQuery.newBuilder().setTopic("closed").setPosition(position);
    var request = ResolveTimestampRequest.newBuilder().setSource(source).addQueries(query);
    return client.resolver.resolveTimestamp(request.build()).getResults(0).getAnswers(0);
  }

  private static String series(String name, String source, String group) {
    return "whence_group_lag_"
        + name
        + "\\{group=\""
        + group
        + "\",source=\""
        + source
        + "\"[^}]*}";
  }

  private static double gauge(String name, String source, String group) {
    return server.metric(series(name, source, group));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(LIMIT).ignoreExceptions().untilAsserted(assertion);
  }

  private static void awaitTimeLagHours(String group, int hours) {
    eventually(
        () -> assertThat(gauge("seconds", "lean", group)).isCloseTo(3_600.0 * hours, HALF_AN_HOUR));
  }

  private static void awaitPolls(int count) {
    String polls = "whence_group_lag_look_seconds_count\\{source=\"lean\"}";
    double before = server.metric(polls);
    eventually(() -> assertThat(server.metric(polls)).isGreaterThan(before + count));
  }

  @ParameterizedTest
  @ValueSource(strings = {"full", "lean"})
  void describeAclWithoutReadAcl_reportsOffsetLagAndMissingAclError(String source) {
    eventually(() -> assertThat(gauge("offsets", source, "auditor")).isEqualTo(3));
    GroupLag lag = lag(source, "auditor");

    PartitionLag behind = lag.getPartitions(0);
    assertThat(behind.getStatus()).isEqualTo(LagStatus.LAG_STATUS_BEHIND);
    assertThat(behind.getBounds().getLogStartOffset()).isEqualTo(1);
    assertThat(behind.getBounds().getEndOffset()).isEqualTo(5);
    assertThat(behind.getOffsetLag()).isEqualTo(3);
    assertThat(behind.hasRecordLag() || behind.hasStalenessMs() || behind.hasSpanMs()).isFalse();
    assertThat(behind.getRecordsError().getMessage()).contains("Read ACL", "'closed'");
    assertThat(lag.getPartitions(1).getStatus()).isEqualTo(LagStatus.LAG_STATUS_CAUGHT_UP);
    assertThat(lag.getSum().getPartitionsUnreadable()).isEqualTo(1);
    assertThat(lag.getSum().hasMaxStalenessMs()).isFalse();
    assertThat(server.metric("whence_group_lag_unreadable_partitions\\{source=\"" + source + "\"}"))
        .isEqualTo(1);
    assertThat(server.get("/q/metrics").body())
        .doesNotContainPattern(series("(seconds|messages)", source, "auditor"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"full", "lean"})
  void describeAclWithoutReadAcl_resolvesEarliestAndLatestButNotMaxTimestamp(String source) {
    var latest = Position.newBuilder().setLatest(LatestPosition.getDefaultInstance());
    var earliest = Position.newBuilder().setEarliest(EarliestPosition.getDefaultInstance());
    var newest = Position.newBuilder().setMaxTimestamp(MaxTimestampPosition.getDefaultInstance());
    eventually(() -> assertThat(gauge("offsets", source, "auditor")).isEqualTo(3));

    assertThat(resolve(source, latest).getOffset()).isEqualTo(5);
    assertThat(resolve(source, earliest).getOffset()).isEqualTo(1);
    assertThat(resolve(source, newest).getError().getMessage()).contains("Read ACL");
  }

  @Test
  void consumerHasNotCommittedYet_assignedPartitionsAreReportedAsUncommitted() throws Exception {
    KafkaTopics.create(admin, "poison", 2);
    produce("poison", 3, 2, 1);
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", broker.bootstrapServers(),
            "group.id", "stuck",
            "client.id", "stuck-1",
            "enable.auto.commit", "false");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("poison"));
      await()
          .atMost(LIMIT)
          .pollInSameThread()
          .until(
              () ->
                  consumer.poll(Duration.ofMillis(50)) != null && !consumer.assignment().isEmpty());
      eventually(() -> assertThat(gauge("uncommitted_partitions", "lean", "stuck")).isEqualTo(2));

      eventually(() -> assertThat(gauge("uncommitted_offsets", "lean", "stuck")).isEqualTo(3));
      eventually(() -> assertThat(gauge("assigned_partitions", "lean", "stuck")).isEqualTo(2));
      assertThat(server.get("/q/metrics").body())
          .doesNotContainPattern(series("(offsets|seconds)", "lean", "stuck"));
      assertUncommitted(lag("lean", "stuck"));

      consumer.commitSync(Map.of(new TopicPartition("poison", 0), new OffsetAndMetadata(3)));
      eventually(() -> assertThat(gauge("uncommitted_partitions", "lean", "stuck")).isEqualTo(1));
    }
  }

  @Test
  void retentionMargin_followsSegmentTimestampsAndLogSize() throws Exception {
    Map<String, String> oneDay =
        Map.of("retention.ms", Long.toString(24 * HOUR_MS), "retention.bytes", "50000000000");
    KafkaTopics.create(admin, new NewTopic("late", 1, (short) 1).configs(oneDay));
    produce("late", 1, 1, 48, 1);
    commit("late", "late", 0, 2);
    // Each batch has 70 bytes, so that a quarter of the limit is unread.
    KafkaTopics.create(
        admin, new NewTopic("full", 1, (short) 1).configs(Map.of("retention.bytes", "280")));
    produce("full", 4, 3, 2, 1);
    commit("full", "full", 0, 3);

    eventually(
        () ->
            assertThat(gauge("retention_margin_seconds", "lean", "late"))
                .isCloseTo(23 * 3_600.0, HALF_AN_HOUR));
    // Without its predecessor, nothing shows that the late record shares a segment with newer ones.
    deleteBefore("late", 2);
    eventually(() -> assertThat(gauge("retention_margin_seconds", "lean", "late")).isZero());
    eventually(
        () ->
            assertThat(gauge("retention_margin_seconds", "lean", "full"))
                .isCloseTo(3 * 3_600.0, HALF_AN_HOUR));
  }

  @Test
  void allowedDelay_ofTheFirstMatchingPatternDecidesTheVerdict() throws Exception {
    KafkaTopics.create(admin, "jobs", 1);
    produce("jobs", 0);
    commit("job-nightly", "jobs", 0, 0);
    commit("job-urgent", "jobs", 0, 0);

    String stopped =
        "whence_group_lag_violated{group=\"%s\",rule=\"stopped\",source=\"lean\",topic=\"jobs\"} %s";
    eventually(
        () ->
            assertThat(server.get("/q/metrics").body())
                .contains(stopped.formatted("job-urgent", 1), stopped.formatted("job-nightly", 0)));
    assertThat(lag("lean", "job-urgent").getAllowedDelayMs()).isEqualTo(2_000);
    assertThat(lag("lean", "job-nightly").getAllowedDelayMs()).isEqualTo(Long.MAX_VALUE);
    assertThat(lag("full", "job-urgent").hasAllowedDelayMs()).isFalse();
  }

  /** Calls race with each purge. Compaction keeps the records out of the cache. */
  @ParameterizedTest
  @ValueSource(strings = {"full", "lean"})
  void consumerDeletesWhatItCommitted_neverLosesRecordsOrFails(String source) throws Exception {
    String name = "purged-" + source;
    KafkaTopics.create(
        admin,
        new NewTopic(name, 1, (short) 1).configs(Map.of("cleanup.policy", "compact,delete")));
    produce(name, 0, 0);
    commit(name, name, 0, 0);
    eventually(() -> assertThat(lag(source, name).getSum().getRecordLag()).isEqualTo(2));
    Set<LagStatus> statuses = new HashSet<>();
    for (int i = 1; i <= 60; i++) {
      int offset = i;
      var purge =
          new FutureTask<Void>(
              () -> {
                produce(name, 0);
                commit(name, name, 0, offset);
                deleteBefore(name, offset);
                return null;
              });
      ForkJoinPool.commonPool().execute(purge);
      do {
        statuses.add(lag(source, name).getPartitions(0).getStatus());
      } while (!purge.isDone());
      purge.get();
    }
    assertThat(statuses).containsExactly(LagStatus.LAG_STATUS_BEHIND);

    deleteBefore(name, 61);
    eventually(() -> assertThat(lag(source, name).getPartitions(0).getLostOffsets()).isEqualTo(1));
    admin.deleteConsumerGroups(List.of(name)).all().get();
  }

  private static void assertUncommitted(GroupLag lag) {
    assertThat(lag.getState()).isEqualTo(GroupState.GROUP_STATE_STABLE);
    assertThat(lag.getSum().getPartitionsUncommitted()).isEqualTo(2);
    assertThat(lag.getSum().getUncommittedBacklogOffsets()).isEqualTo(3);
    assertThat(lag.getPartitions(0).getStatus()).isEqualTo(LagStatus.LAG_STATUS_NO_OFFSET);
    assertThat(lag.getPartitions(0).getBacklogOffsets()).isEqualTo(3);
    assertThat(lag.getPartitions(0).getClientId()).isEqualTo("stuck-1");
    assertThat(lag.getPartitions(0).getHost()).isEqualTo("127.0.0.1");
  }

  @Test
  void idleGroupLag_isCachedUntilNextUnreadRecordIsDeletedOrTopicIsRecreated() throws Exception {
    Map<String, String> config = Map.of("retention.ms", Long.toString(24 * HOUR_MS));
    KafkaTopics.create(admin, new NewTopic("orders", 1, (short) 1).configs(config));
    produce("orders", 9, 8, 7, 6);
    commit("stopped", "orders", 0, 1);
    awaitTimeLagHours("stopped", 8);
    awaitPolls(2);
    String bytes = "whence_kafka_bytes_total\\{lane=\"lean[^}]*}";
    double fetched = server.metric(bytes);

    awaitPolls(3);
    assertThat(lag("lean", "stopped").getSum().getRecordLag()).isEqualTo(3);
    assertThat(server.metric(bytes)).isEqualTo(fetched);
    assertThat(gauge("retention_margin_seconds", "lean", "stopped"))
        .isCloseTo(16 * 3_600.0, HALF_AN_HOUR);
    assertThat(server.get("/q/metrics").body())
        .as("no trend before a commit could be expected")
        .doesNotContainPattern(series("trend", "lean", "stopped"));

    assertThat(lag("lean", "stopped").getSum().getHealth())
        .isEqualTo(LagHealth.LAG_HEALTH_MEASURING);

    deleteBefore("orders", 2);
    awaitTimeLagHours("stopped", 7);
    assertThat(gauge("retention_margin_seconds", "lean", "stopped")).isZero();

    admin.deleteTopics(List.of("orders")).all().get();
    eventually(() -> assertThat(admin.listTopics().names().get()).doesNotContain("orders"));
    KafkaTopics.create(admin, "orders", 1);
    produce("orders", 4, 3, 2, 1);
    commit("recreated", "orders", 0, 2);
    awaitTimeLagHours("recreated", 2);
    admin.deleteConsumerGroups(List.of("recreated")).all().get();
  }

  @Test
  void nextUnreadRecordCompacted_timeLagUsesTheFollowingRecord() throws Exception {
    Map<String, String> config = Map.of("cleanup.policy", "compact", "segment.ms", "60000");
    KafkaTopics.create(admin, new NewTopic("state", 1, (short) 1).configs(config));
    produce("state", 9);
    commit("restorer", "state", 0, 0);
    awaitTimeLagHours("restorer", 9);

    // Each record rolls a segment, and the cleaner keeps the last one before the active segment.
    produce("state", 5, 1);

    awaitTimeLagHours("restorer", 5);
  }
}
