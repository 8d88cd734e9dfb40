package io.whence.commit.kafka;

import static io.whence.commit.kafka.GroupBroker.await;
import static io.whence.commit.kafka.GroupBroker.commit;
import static io.whence.commit.kafka.GroupBroker.committed;
import static io.whence.commit.kafka.Writes.TOPIC;
import static io.whence.commit.kafka.Writes.anywhere;
import static io.whence.commit.kafka.Writes.atomic;
import static io.whence.commit.kafka.Writes.dry;
import static io.whence.commit.kafka.Writes.entry;
import static io.whence.commit.kafka.Writes.inTopic;
import static io.whence.commit.kafka.Writes.named;
import static io.whence.commit.kafka.Writes.request;
import static io.whence.commit.kafka.Writes.swap;
import static io.whence.commit.kafka.Writes.withWriterEpoch;
import static io.whence.commit.kafka.Writes.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DescribedGroups;
import io.whence.commit.Expected;
import io.whence.commit.FetchedGroups;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.Membership;
import io.whence.commit.Membership.Member;
import io.whence.kafka.TopicIds;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.reset.AppliedReset;
import io.whence.reset.FallbackChoice;
import io.whence.reset.FallbackDecision;
import io.whence.reset.PlanLimits;
import io.whence.reset.PlanOutcome;
import io.whence.reset.PlannedOffset;
import io.whence.reset.PlannedReset;
import io.whence.reset.PreResetState;
import io.whence.reset.ResetApplier;
import io.whence.reset.ResetPlans;
import io.whence.source.BrokerWait;
import io.whence.testkit.KafkaTopics;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaGroupOffsetsIT {
  private static final TopicPartition P0 = new TopicPartition(TOPIC, 0);
  private static final TopicPartition P1 = new TopicPartition(TOPIC, 1);

  private static GroupBroker cluster;
  private static KafkaGroupOffsets offsets;

  @BeforeAll
  static void start() {
    cluster =
        GroupBroker.start(
            Map.of(
                "group.streams.initial.rebalance.delay.ms",
                "0",
                "share.coordinator.state.topic.num.partitions",
                "1",
                "share.coordinator.state.topic.replication.factor",
                "1",
                "share.coordinator.state.topic.min.isr",
                "1"));
    offsets = cluster.open();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void committedOffset_isReadBackWithEpochAndMetadata() {
    List<CommitResult> results =
        commit(
            offsets,
            request(
                "round-trip", entry(P0, 7, 3, "é meta", Expected.ANYTHING, false), write(1, 0)));

    assertThat(results).extracting(CommitResult::outcome).containsOnly(CommitOutcome.COMMITTED);
    assertThat(results).extracting(CommitResult::previousOffset).containsOnly(-1L);
    assertThat(results).extracting(CommitResult::currentOffset).containsExactly(7L, 0L);
    Group group = offsets.group("round-trip").orElseThrow();
    assertThat(group.partitions()).containsExactly(P0, P1);
    CommittedOffset committed = group.offset(P0).orElseThrow();
    assertThat(committed.nextOffset()).isEqualTo(7);
    assertThat(committed.leaderEpoch()).hasValue(3);
    assertThat(committed.metadata()).isEqualTo("é meta");
    assertThat(group.offset(P1).orElseThrow().leaderEpoch()).isEmpty();
    assertThat(offsets.expiresAtMs(group, committed)).isEmpty();
    assertThat(offsets.history("round-trip", P0, 10, Cancellation.NONE))
        .singleElement()
        .satisfies(change -> assertThat(change.newOffset()).isEqualTo(7));
    assertThat(offsets.warnings()).isEmpty();
  }

  @Test
  void moreGroupsThanOneOffsetFetchBatch_allAreReturned() {
    List<String> names = IntStream.range(0, 250).mapToObj(i -> "many-" + i).toList();
    Map<String, Integer> committed =
        Map.of("many-0", 1, "many-99", 2, "many-100", 3, "many-249", 4);
    committed.forEach((name, offset) -> commit(offsets, request(name, write(0, offset))));

    FetchedGroups fetched = BrokerWait.block(Cancellation.NONE, wait -> offsets.fetch(names, wait));

    for (String name : names) {
      assertThat(
              fetched.group(name).map(group -> (int) group.offset(P0).orElseThrow().nextOffset()))
          .as(name)
          .isEqualTo(Optional.ofNullable(committed.get(name)));
    }
  }

  @Test
  void groupWithoutCommits_isReportedAsNonexistent() {
    assertThat(offsets.group("nobody")).isEmpty();
    assertThat(membership("nobody")).isEqualTo(Membership.ABSENT);
  }

  @Test
  void unparsableAssignments_failOnlyTheirOwnGroups() throws IOException {
    List<String> names = IntStream.range(0, 12).mapToObj(i -> "parsed-" + i).toList();
    Map<String, byte[]> faulty =
        Map.of("parsed-3", new byte[] {0}, "parsed-8", new byte[] {0, 1, 0, 0, 0, 9});
    try (var connection = new RawConnection(cluster.broker, "raw")) {
      for (String name : names) {
        connection.join(name, faulty.getOrDefault(name, new byte[0]));
      }
    }

    DescribedGroups described =
        BrokerWait.block(Cancellation.NONE, wait -> offsets.describe(names, wait));

    for (String name : names) {
      if (faulty.containsKey(name)) {
        assertThatThrownBy(() -> described.membership(name))
            .hasMessageContainingAll(name, "a member's assignment");
      } else {
        assertThat(described.membership(name).orElseThrow().members()).as(name).hasSize(1);
      }
    }
  }

  @Test
  void commitEntriesViolatePreconditions_eachFailsWithItsOwnReason() {
    commit(offsets, request("guards", write(0, 5), write(1, 5), write(2, 5)));

    List<CommitResult> results =
        commit(
            offsets,
            request("guards", write(0, 4), swap(1, new Expected.Offset(6), 7), write(2, 11)));

    assertThat(results).extracting(CommitResult::outcome).containsOnly(CommitOutcome.FAILED);
    assertThat(results)
        .extracting(result -> result.failure().orElseThrow().reason())
        .containsExactly(
            ErrorReason.REGRESSION, ErrorReason.CONFLICT, ErrorReason.OFFSET_OUT_OF_RANGE);
    assertThat(results.get(1).failure().orElseThrow().metadata())
        .containsEntry("committed_offset", "5");
    assertThat(results).extracting(CommitResult::currentOffset).containsOnly(5L);

    List<CommitResult> allowed =
        commit(
            offsets,
            request("guards", anywhere(0, 2), swap(1, new Expected.Offset(5), 7), write(2, 5)));
    assertThat(allowed)
        .extracting(CommitResult::outcome)
        .containsExactly(CommitOutcome.COMMITTED, CommitOutcome.COMMITTED, CommitOutcome.UNCHANGED);
    assertThat(allowed).extracting(CommitResult::previousOffset).containsOnly(5L);
    assertThat(committed(offsets, "guards", 0)).isEqualTo(2);
    assertThat(committed(offsets, "guards", 1)).isEqualTo(7);
  }

  @Test
  void invalidEntriesInCompareAndSetCommit_validEntryIsCommitted() {
    List<CommitResult> results =
        commit(
            offsets,
            request(
                "partial",
                write(0, 3),
                write(7, 1),
                inTopic(write(0, 1), "no-such-topic", null),
                entry(P1, 1, -1, "m".repeat(4097), Expected.ANYTHING, false),
                inTopic(write(2, 1), TOPIC, new TopicId(new UUID(1, 2))),
                withWriterEpoch(inTopic(write(2, 1), TOPIC, null), 5)));

    assertThat(results.get(0).outcome()).isEqualTo(CommitOutcome.COMMITTED);
    assertThat(results.subList(1, 6))
        .extracting(result -> result.failure().orElseThrow().reason())
        .containsExactly(
            ErrorReason.UNKNOWN_PARTITION,
            ErrorReason.UNKNOWN_TOPIC,
            ErrorReason.METADATA_TOO_LARGE,
            ErrorReason.STALE_TOPIC,
            ErrorReason.UNSUPPORTED);
    assertThat(offsets.group("partial").orElseThrow().partitions()).containsExactly(P0);
  }

  @Test
  void invalidEntryInUnconditionalCommit_validEntryIsCommitted() {
    List<CommitResult> results =
        commit(offsets, request("partial-plain", anywhere(0, 99), anywhere(7, 1)));
    assertThat(results.get(0).outcome()).isEqualTo(CommitOutcome.COMMITTED);
    assertThat(results.get(1).failure().orElseThrow().reason())
        .isEqualTo(ErrorReason.UNKNOWN_PARTITION);
    assertThat(committed(offsets, "partial-plain", 0)).isEqualTo(99);
  }

  @Test
  void atomicRequestWithRejectedEntry_commitsNothing() {
    commit(offsets, request("atomic", write(0, 5)));
    List<CommitResult> results =
        commit(offsets, atomic(request("atomic", write(0, 4), write(1, 4))));
    assertThat(results)
        .extracting(CommitResult::outcome)
        .containsExactly(CommitOutcome.FAILED, CommitOutcome.NOT_APPLIED);
    assertThat(offsets.group("atomic").orElseThrow().partitions()).containsExactly(P0);

    commit(offsets, atomic(request("atomic", write(0, 6), write(1, 6))));
    assertThat(committed(offsets, "atomic", 0)).isEqualTo(6);
    assertThat(committed(offsets, "atomic", 1)).isEqualTo(6);
  }

  @Test
  void dryRun_reportsOutcomesAndCommitsNothing() {
    commit(offsets, request("dry", write(0, 5)));
    List<CommitResult> results = commit(offsets, dry(request("dry", write(0, 6), write(1, 99))));
    assertThat(results)
        .extracting(CommitResult::outcome)
        .containsExactly(CommitOutcome.COMMITTED, CommitOutcome.FAILED);
    assertThat(committed(offsets, "dry", 0)).isEqualTo(5);
  }

  @Test
  void retriedRequest_returnsTheFirstResult() {
    CommitReply first =
        offsets.commit(named(request("again", write(0, 5)), "r1"), Cancellation.NONE);
    await(first.durable());
    commit(offsets, request("again", write(0, 8)));

    CommitReply retry =
        offsets.commit(named(request("again", write(0, 5)), "r1"), Cancellation.NONE);
    await(retry.durable());

    assertThat(first.replayed()).isFalse();
    assertThat(retry.replayed()).isTrue();
    assertThat(retry.results()).isEqualTo(first.results());
    assertThat(committed(offsets, "again", 0)).isEqualTo(8);
    assertThatThrownBy(
            () -> offsets.commit(named(request("again", write(0, 9)), "r1"), Cancellation.NONE))
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.reason()).isEqualTo(ErrorReason.REQUEST_ID_REUSED));
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void consumerJoinsAfterCommit_startsAtTheCommittedOffset(String protocol) {
    String group = "starts-" + protocol;
    commit(offsets, request(group, write(0, 4), write(1, 9), write(2, 10)));
    try (KafkaConsumer<byte[], byte[]> consumer =
        cluster.consumer(group, Map.of("group.protocol", protocol))) {
      consumer.subscribe(List.of(TOPIC));
      TreeMap<Integer, Long> firstOffsets = new TreeMap<>();
      Awaitility.await()
          .pollInSameThread()
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> {
                for (ConsumerRecord<byte[], byte[]> r : consumer.poll(Duration.ofMillis(100))) {
                  firstOffsets.putIfAbsent(r.partition(), r.offset());
                }
                return firstOffsets.size() == 2;
              });
      assertThat(firstOffsets).isEqualTo(Map.of(0, 4L, 1, 9L));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void commitOrDeleteOnActiveGroup_failsWithErrorListingTheMembers(String protocol) {
    String group = "active-" + protocol;
    TopicPartition unsubscribed = commitToNewTopic(group);
    commit(offsets, request(group, write(0, 4)));
    try (KafkaConsumer<byte[], byte[]> consumer =
        cluster.consumer(group, Map.of("group.protocol", protocol))) {
      consumer.subscribe(List.of(TOPIC));
      Awaitility.await()
          .pollInSameThread()
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> {
                consumer.poll(Duration.ofMillis(100));
                return consumer.assignment().size() == GroupBroker.PARTITIONS;
              });

      assertOneStableMember(
          group, protocol.equals("classic") ? GroupKind.CLASSIC : GroupKind.CONSUMER);
      for (var rejected :
          List.of(
              request(group, write(0, 6)), // A transactional commit.
              request(group, anywhere(0, 6)), // A plain OffsetCommit.
              dry(request(group, write(0, 6))))) {
        assertActive(group, () -> commit(offsets, rejected));
      }
      assertActive(group, () -> await(offsets.deleteGroup(group, Cancellation.NONE)));
      assertActive(
          group, () -> await(offsets.deleteOffsets(group, List.of(P0), Cancellation.NONE)));
      assertDeletesOnly(group, unsubscribed);
      assertThat(committed(offsets, group, 0)).isEqualTo(4);
    }
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptionsMatching(
            e -> e instanceof WhenceException w && w.reason() == ErrorReason.GROUP_ACTIVE)
        .until(() -> commit(offsets, request(group, write(0, 6))).get(0).failure().isEmpty());
    assertThat(committed(offsets, group, 0)).isEqualTo(6);
  }

  @Test
  void groupWithEmptyId_canBeListedReadAndDeleted() {
    commit(offsets, request("", anywhere(0, 3)));

    assertListedAs("", GroupKind.SIMPLE);
    assertThat(committed(offsets, "", 0)).isEqualTo(3);
    assertThat(await(offsets.deleteGroup("", Cancellation.NONE))).isEqualTo(1);
  }

  @Test
  void activeStreamsGroup_rejectsCommitAndDryRun() throws IOException {
    commit(offsets, request("streams", write(0, 4)));
    try (StreamsMember member = new StreamsMember(cluster.broker, "streams")) {
      member.join(TOPIC);

      assertOneStableMember("streams", GroupKind.STREAMS);
      assertActive("streams", () -> commit(offsets, dry(request("streams", write(0, 6)))));
      assertActive("streams", () -> commit(offsets, request("streams", write(0, 6))));
    }
  }

  @Test
  void shareGroup_isListedButCommitsAreUnsupported() {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.broker.bootstrapServers(), "group.id", "jobs");
    try (var consumer =
        new KafkaShareConsumer<>(
            settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      Awaitility.await()
          .pollInSameThread()
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> {
                consumer.poll(Duration.ofMillis(100));
                return membership("jobs").members().size() == 1;
              });
    }

    assertListedAs("jobs", GroupKind.SHARE);
    assertThat(offsets.groups("jobs"::equals).groups()).isEmpty();
    var guarded = request("jobs", write(0, 6));
    for (var rejected : List.of(guarded, dry(guarded), request("jobs", anywhere(0, 6)))) {
      assertThatThrownBy(() -> commit(offsets, rejected))
          .hasMessageContaining("is a share group")
          .isInstanceOfSatisfying(
              WhenceException.class,
              e -> assertThat(e.reason()).isEqualTo(ErrorReason.UNSUPPORTED));
    }
    assertThat(offsets.commitWarnings()).isEmpty();
  }

  private static Membership membership(String group) {
    return BrokerWait.block(Cancellation.NONE, wait -> offsets.describe(List.of(group), wait))
        .membership(group)
        .orElseThrow();
  }

  private static void assertListedAs(String name, GroupKind kind) {
    assertThat(membership(name).kind()).isEqualTo(kind);
    assertThat(offsets.groups())
        .extracting(Group::name, group -> group.state().kind())
        .contains(tuple(name, kind));
  }

  private static void assertOneStableMember(String group, GroupKind kind) {
    assertListedAs(group, kind);
    Membership membership = membership(group);
    assertThat(membership.members())
        .extracting(Member::clientId, Member::host, Member::assignment)
        .containsExactly(
            tuple(
                "reader-of-" + group, "127.0.0.1", List.of(P0, P1, new TopicPartition(TOPIC, 2))));
    assertThat(membership.unsubscribedTopics(List.of("retired", TOPIC))).containsExactly("retired");
  }

  private TopicPartition commitToNewTopic(String group) {
    TopicPartition unsubscribed = new TopicPartition("unsubscribed-" + group, 0);
    cluster.createTopic(unsubscribed.topic());
    commit(
        offsets,
        request(group, inTopic(write(0, 3), unsubscribed.topic(), topicId(unsubscribed.topic()))));
    return unsubscribed;
  }

  private void assertDeletesOnly(String group, TopicPartition unsubscribed) {
    assertThatThrownBy(
            () -> await(offsets.deleteOffsets(group, List.of(P0, unsubscribed), Cancellation.NONE)))
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.metadata()).containsEntry("deleted_offsets", unsubscribed + "=3"));
  }

  private static void assertActive(String group, Runnable work) {
    assertThatThrownBy(work::run)
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> {
              assertThat(e.reason()).isEqualTo(ErrorReason.GROUP_ACTIVE);
              assertThat(e.metadata()).containsEntry("group", group);
              assertThat(e.metadata().get("members"))
                  .contains("reader-of-" + group, "127.0.0.1", "topics: " + TOPIC);
              assertThat(e).hasMessageContaining("reader-of-" + group);
            });
  }

  @Test
  void commitWithIdOfDeletedTopic_failsWithStaleTopic() {
    cluster.createTopic("again");
    TopicId old = topicId("again");
    commit(offsets, request("stale", inTopic(write(0, 3), "again", old)));
    await(cluster.admin.deleteTopics(List.of("again")).all().toCompletionStage());
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .until(
            () -> {
              cluster.createTopic("again");
              return true;
            });

    CommitResult rejected =
        commit(offsets, request("stale", inTopic(write(0, 4), "again", old))).get(0);

    assertThat(rejected.failure().orElseThrow().reason()).isEqualTo(ErrorReason.STALE_TOPIC);
    TopicId now = topicId("again");
    assertThat(now).isNotEqualTo(old);
    assertThat(rejected.failure().orElseThrow().metadata())
        .containsEntry("topic_id", now.toString());
    assertThat(commit(offsets, request("stale", inTopic(write(0, 4), "again", now))).get(0).error())
        .isNull();
  }

  private static TopicId topicId(String topic) {
    return TopicIds.of(
        await(cluster.admin.describeTopics(List.of(topic)).allTopicNames().toCompletionStage())
            .get(topic));
  }

  @Test
  void deleteOffsets_returnsTheDeletedValues() {
    commit(offsets, request("delete", write(0, 5), write(1, 6), write(2, 7)));
    var deleted =
        await(
            offsets.deleteOffsets(
                "delete",
                List.of(P1, P0, new TopicPartition("no-such-topic", 0)),
                Cancellation.NONE));
    assertThat(deleted).extracting(d -> d.offsetBefore().orElse(-1)).containsExactly(6L, 5L, -1L);
    assertThat(offsets.group("delete").orElseThrow().partitions())
        .containsExactly(new TopicPartition(TOPIC, 2));
    assertThat(await(offsets.deleteOffsets("nobody", List.of(P0), Cancellation.NONE)))
        .extracting(d -> d.previousOffset())
        .containsExactly(-1L);
  }

  /**
   * The commit must wait for its marker, which reaches the group coordinator after EndTxn returns.
   */
  @Test
  void newGroup_isVisibleOnceItsCommitIsAcknowledged() {
    for (int i = 0; i < 100; i++) {
      commit(offsets, request("seen-" + i, write(0, 5)));
      assertThat(committed(offsets, "seen-" + i, 0)).as("group %d", i).isEqualTo(5);
    }
  }

  @Test
  void deleteGroupTwice_secondCallFailsWithUnknownGroup() {
    commit(offsets, request("gone", write(0, 5), write(1, 6)));
    assertThat(await(offsets.deleteGroup("gone", Cancellation.NONE))).isEqualTo(2);
    assertThat(offsets.group("gone")).isEmpty();
    assertThatThrownBy(() -> await(offsets.deleteGroup("gone", Cancellation.NONE)))
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.reason()).isEqualTo(ErrorReason.UNKNOWN_GROUP));
  }

  @Test
  void listGroups_reportsSimpleClassicAndConsumerGroupTypes() {
    commit(offsets, request("listed-simple", write(0, 5)));
    try (KafkaConsumer<byte[], byte[]> classic =
            cluster.consumer("listed-classic", Map.of("group.protocol", "classic"));
        KafkaConsumer<byte[], byte[]> modern =
            cluster.consumer("listed-consumer", Map.of("group.protocol", "consumer"))) {
      for (KafkaConsumer<byte[], byte[]> consumer : List.of(classic, modern)) {
        consumer.subscribe(List.of(TOPIC));
        Awaitility.await()
            .pollInSameThread()
            .atMost(Duration.ofSeconds(60))
            .until(() -> consumer.poll(Duration.ofMillis(100)).count() > 0);
        consumer.commitSync();
      }
      Map<String, Group> groups =
          offsets.groups().stream().collect(Collectors.toMap(Group::name, group -> group));
      assertThat(groups).containsKeys("listed-simple", "listed-classic", "listed-consumer");
      assertThat(groups.get("listed-simple").state().kind()).isEqualTo(GroupKind.SIMPLE);
      assertThat(groups.get("listed-classic").state().kind()).isEqualTo(GroupKind.CLASSIC);
      assertThat(groups.get("listed-consumer").state().kind()).isEqualTo(GroupKind.CONSUMER);
      assertThat(groups.get("listed-simple").state().memberCount()).isZero();
      assertThat(groups.get("listed-classic").isEmpty()).isFalse();
      assertThat(groups.get("listed-simple").offset(P0).orElseThrow().nextOffset()).isEqualTo(5);
    }
  }

  @ParameterizedTest
  @CsvSource({"wide-plain, false", "wide-guarded, true"})
  void commitLargerThanOneCoordinatorBatch_isSplit(String name, boolean guarded) {
    KafkaGroupOffsets offsets = cluster.open(Duration.ofSeconds(60), "whence-cluster-");
    // A long group ID is part of every record, so few partitions exceed the default of 1 MiB.
    String group = name + "\u20ac".repeat(1_000);
    KafkaTopics.create(cluster.admin, name, 100);
    String metadata = "\u20ac".repeat(4_000);
    CommitRequest request =
        request(
            group,
            IntStream.range(0, 100)
                .mapToObj(
                    i ->
                        Writes.entry(
                            new TopicPartition(name, i), i, -1, metadata, Expected.ANYTHING, true))
                .toArray(CommitEntry[]::new));

    assertThat(commit(offsets, guarded ? Writes.atomic(request) : request))
        .hasSize(100)
        .allMatch(CommitResult::isApplied);

    var stored = offsets.group(group).orElseThrow();
    assertThat(offsets.commitWarnings()).isEmpty();
    assertThat(stored.partitions()).hasSize(100);
    stored.forEach(
        (topic, partition, offset) -> {
          assertThat(offset.nextOffset()).isEqualTo(partition);
          assertThat(offset.metadata()).isEqualTo(metadata);
        });
  }

  @Test
  void partitionsAddedOrTopicRecreatedAfterResetIsPlanned_resetIsRejected() {
    KafkaGroupOffsets offsets = cluster.open();
    String topic = "grown";
    KafkaTopics.create(cluster.admin, topic, 2);
    // Caches the description with two partitions.
    commit(offsets, request("grown", Writes.inTopic(Writes.anywhere(0, 0), topic, null)));
    TopicId id = TopicIds.of(describe(topic));
    await(
        cluster
            .admin
            .createPartitions(Map.of(topic, NewPartitions.increaseTo(4)))
            .all()
            .toCompletionStage());
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> describe(topic).partitions().size() == 4);

    assertThatThrownBy(() -> reset(offsets, topic, id, Set.of(topic)))
        .hasMessageContaining("has 4 partitions, not 2 as planned; nothing was changed")
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.reason()).isEqualTo(ErrorReason.PARTITION_COUNT_CHANGED));
    assertThatThrownBy(() -> reset(offsets, topic, new TopicId(new UUID(1, 2)), Set.of(topic)))
        .hasMessageContaining("the topic was deleted or recreated; nothing was changed");
    assertThat(offsets.group("replanned")).isEmpty();
    assertThat(reset(offsets, topic, id, Set.of())).hasSize(2);
  }

  private static TopicDescription describe(String topic) {
    return await(cluster.admin.describeTopics(List.of(topic)).allTopicNames().toCompletionStage())
        .get(topic);
  }

  /** Applies a plan that moves the first two partitions to offset 0. */
  private static List<AppliedReset> reset(
      KafkaGroupOffsets offsets, String topic, TopicId id, Set<String> wholeTopics) {
    List<PlannedReset> rows =
        IntStream.range(0, 2)
            .mapToObj(i -> new PreResetState(new TopicPartition(topic, i), id, null))
            .map(
                start ->
                    new PlannedReset(
                        start,
                        PlanOutcome.MOVE,
                        null,
                        new PlannedOffset(0, null),
                        null,
                        "",
                        List.of(),
                        null))
            .toList();
    ResetPlans plans =
        new ResetPlans(
            new PlanLimits(Duration.ofMinutes(10), 10, 10), InstantSource.system(), new Random());
    String planId = plans.store("cluster", "replanned", rows, wholeTopics).id();
    return await(
        new ResetApplier(plans)
            .apply(
                planId,
                new FallbackDecision(FallbackChoice.REFUSE, Set.of()),
                "test",
                offsets,
                Cancellation.NONE));
  }
}
