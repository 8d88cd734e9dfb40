package io.whence.grpc;

import static io.whence.grpc.TestNodes.PARTITIONS;
import static io.whence.grpc.TestNodes.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Commits;
import io.whence.commit.Group;
import io.whence.grpc.TestNodes.TestNode;
import io.whence.lag.AllowedDelays;
import io.whence.lag.LagMonitor;
import io.whence.lag.LagSurvey;
import io.whence.lag.Lags;
import io.whence.lag.TopicLag;
import io.whence.log.LogSnapshot;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionLookups;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Origin;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WindowResolution;
import io.whence.remote.ScanLimits;
import io.whence.resolve.LogResolver;
import io.whence.resolve.LogView;
import io.whence.resolve.RandomLog;
import io.whence.resolve.RandomLogs;
import io.whence.service.group.KnownGroups;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.BrokerWait;
import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that every node of a Whence cluster returns the same results as a standalone server, even
 * while other nodes fail.
 */
class PeerRoutingTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final TopicPartition FIRST = new TopicPartition("t", 0);
  private static final String LATEST = "source: 'a' queries {topic: 't' position {latest {}}}";
  private static final String WINDOW =
      "source: 'a' queries {topic: 't' from {epoch_ms: %d} to {epoch_ms: %d}}"
          .formatted(T + 10, T + 900);
  private static final String WATCH =
      "source: 'a' queries {topic: 't' time {epoch_ms: %d}}".formatted(T + 200);
  private static final String RESET =
      "source: 'a' group: 'g' topics {topic: 't' partitions: 0} target {latest {}}";

  @TempDir private Path directory;
  private TestNodes cluster;
  private TestNode entry;

  private void start(Duration pingTimeout) throws IOException {
    cluster = new TestNodes(directory, pingTimeout);
    entry = cluster.node(0);
    for (int partition = 0; partition < PARTITIONS; partition++) {
      cluster.append(partition, LongStream.range(0, 100));
      commit(partition, 40, 0);
    }
  }

  private void commit(int partition, long offset, int epoch) {
    cluster.standalone.calls.ok(
        "CommitOffset",
        "source: 'a' group: 'g' entries {topic: 't' partition: %d next_offset: %d leader_epoch: %d allow_rewind: true allow_out_of_range: true}"
            .formatted(partition, offset, epoch));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(5)).until(condition);
  }

  private String assertSameAsStandalone(TestNode node, String rpc, String request) {
    String nodeSpecificFields = "ORIGIN_\\w+|plan_id: \\S+";
    String actual = node.calls.call(rpc, request);
    assertThat(actual.replaceAll(nodeSpecificFields, ""))
        .as("%s %s", rpc, request)
        .startsWith("OK")
        .isEqualTo(cluster.standalone.calls.call(rpc, request).replaceAll(nodeSpecificFields, ""));
    return actual;
  }

  @Test
  void lookupsOnRandomLogs_matchResultsOfLinearScanAndStandaloneServer() throws IOException {
    start(TIMEOUT);
    RandomLogs.check("PeerRoutingTest", 20, 10, this::checkLog);
  }

  private synchronized long checkLog(RandomLog log, LogSnapshot snapshot, long seed) {
    Random random = new Random(seed);
    cluster.firstLog = snapshot;
    cluster.append(random.nextInt(PARTITIONS), random.longs(5, 0, 1_000));
    OracleRecord record =
        log.records().isEmpty()
            ? OracleRecord.data(0, 0)
            : log.records().get(random.nextInt(log.records().size()));
    commit(0, record.offset(), Math.max(0, record.leaderEpoch() - random.nextInt(2)));
    IsolationLevel isolation = IsolationLevel.values()[random.nextInt(2)];
    long time = Math.max(0, Math.min(record.timestampMs(), 1L << 50)) + random.nextInt(2);
    checkViews(log.oracle(), isolation, time, record.offset());
    checkOpenTransaction(log.oracle(), new TimeWindow(time, time + 50));
    // A forecast depends on a node's earlier samples, so every node must take the same ones.
    String lag = "source: 'a' queries {group: 'g'} isolation_level: ISOLATION_LEVEL_" + isolation;
    cluster.nodes.forEach(node -> assertSameAsStandalone(node, "GetGroupLag", lag));
    return compareAll(entry, isolation, time, record.offset())
        + compareAll(
            cluster.node(random.nextInt(3)),
            isolation,
            T + random.nextInt(300),
            random.nextInt(120));
  }

  private void checkOpenTransaction(BruteForce oracle, TimeWindow window) {
    long stableEnd = oracle.bounds(IsolationLevel.READ_COMMITTED).endOffset();
    String request =
        "source: 'a' isolation_level: ISOLATION_LEVEL_READ_COMMITTED allow_unusual_time: true queries {topic: 't' partitions: 0 from {epoch_ms: %d} to {epoch_ms: %d}}"
            .formatted(window.fromMs(), window.toMs());
    assertThat(assertSameAsStandalone(entry, "ResolveWindow", request).contains("open_transaction"))
        .isEqualTo(
            oracle.visible(IsolationLevel.READ_UNCOMMITTED).stream()
                .anyMatch(
                    each -> each.offset() >= stableEnd && window.contains(each.timestampMs())));
  }

  private void checkViews(BruteForce oracle, IsolationLevel isolation, long time, long offset) {
    for (Position position :
        List.of(
            new Position.AtOrAfter(time),
            new Position.AtOrBefore(time),
            new Position.AllAfter(time),
            new Position.MaxTimestamp())) {
      Resolution found = viaPeer(isolation, view -> view.resolve(position)).value();
      assertThat(found.origin()).isEqualTo(Origin.PEER);
      assertThat(BruteForce.comparable(found))
          .usingRecursiveComparison()
          .withEqualsForType(
              (Long a, Long b) -> a.equals(b) || (a < 0 && b < 0),
              Long.class) // Any negative timestamp means none.
          .isEqualTo(oracle.resolve(position, isolation));
    }
    TimeWindow window = new TimeWindow(time, time + 50);
    WindowResolution found =
        viaPeer(isolation, view -> view.resolveWindow(new LogResolver(), window)).value();
    assertThat(found.range()).isEqualTo(oracle.resolveWindow(window, isolation).range());
    assertThat(found.recordCount())
        .isEqualTo(oracle.resolveWindow(window, isolation).recordCount());
    assertThat(viaPeer(isolation, view -> view.summarizeUnread(offset)).recordCount())
        .isEqualTo(oracle.unread(offset, isolation).recordCount());
  }

  private <R> R viaPeer(IsolationLevel isolation, Function<LogView, R> lookup) {
    Function<TopicPartition, R> results =
        BrokerWait.block(
            Cancellation.NONE,
            wait -> {
              LookupOptions options =
                  new LookupOptions(
                      isolation, ScanLimits.DEFAULT, PeerReplicas.oneRound(entry.peers), wait);
              return PartitionLookups.openWithCachedMetadata(entry.a, options)
                  .run(
                      List.of(FIRST),
                      FreshnessRule.<TopicPartition, R>never(),
                      (name, log) -> lookup.apply(log.view()))
                  .<Function<TopicPartition, R>>map(found -> found::of);
            });
    return results.apply(FIRST);
  }

  private int compareAll(TestNode node, IsolationLevel isolation, long time, long offset) {
    String positions =
        "allow_unusual_time: true queries {topic: 'missing' position {latest {}}}"
            + Stream.of(
                    "at_or_after $FROM",
                    "at_or_before $FROM",
                    "all_after $FROM",
                    "earliest {}",
                    "latest {}",
                    "max_timestamp {}")
                .map(
                    " queries {topic: 't' partitions: [5, 0, 9, 3, 0, 1] position {%s}}"::formatted)
                .collect(Collectors.joining());
    List<String> calls =
        """
        ResolveTimestamp $SOURCE $POSITIONS
        ResolveTimestamp $SOURCE $POSITIONS columnar: true local_only: true
        StreamResolveTimestamp tag: 7 request {$SOURCE $POSITIONS}
        ResolveWindow $SOURCE allow_unusual_time: true queries {topic: 't' from $FROM to $TO} queries {topic: 't' partitions: [9, 0] from $TO to $TO}
        ResolveOffset $SOURCE queries {topic: 't' offsets: [$OFFSET, 0]} queries {topic: 't' partition: 4 offsets: $OFFSET}
        GetHistogram $SOURCE allow_unusual_time: true topic: 't' from $FROM to $TO bucket_ms: 7
        GetGroupLag $SOURCE queries {group: 'g'} queries {group: 'none' topics {topic: 't'}}
        FetchOffset source: 'a' queries {group: 'g'}
        PlanReset $SOURCE allow_unusual_time: true group: 'g' target {at_or_after $FROM}
        PlanReset $SOURCE group: 'h' target {source_group {source: 'b' group: 'g'}}
        """
            .replace("$POSITIONS", positions)
            .replace("$SOURCE", "source: 'a' isolation_level: ISOLATION_LEVEL_" + isolation)
            .replace("$FROM", "{epoch_ms: " + time + "}")
            .replace("$TO", "{epoch_ms: " + (time + 50) + "}")
            .replace("$OFFSET", String.valueOf(offset))
            .lines()
            .toList();
    for (String call : calls) {
      String[] parts = call.split(" ", 2);
      assertThat(assertSameAsStandalone(node, parts[0], parts[1])).doesNotContain("ORIGIN_BROKER");
    }
    return calls.size();
  }

  @Test
  void lookupOfRemotePartitions_sendsOneRequestToOnePeer() throws IOException {
    start(TIMEOUT);
    assertThat(assertSameAsStandalone(entry, "ResolveTimestamp", LATEST)).contains("ORIGIN_PEER");
    assertThat(assertSameAsStandalone(entry, "ResolveWindow", WINDOW)).contains("ORIGIN_PEER");
    assertSameAsStandalone(
        entry, "ResolveOffset", "source: 'a' queries {topic: 't' offsets: [1, 200]}");
    assertSameAsStandalone(entry, "GetGroupLag", "source: 'a' queries {group: 'g'}");

    await(
        () ->
            cluster.nodes.stream().mapToInt(node -> node.received.size()).sum()
                == 4 + entry.hedges.get());
  }

  @Test
  void consumerLagPoll_includesPartitionsHostedByPeers() throws IOException {
    start(TIMEOUT);
    Group group =
        Commits.group("g", Map.of("t", Map.of(0, Commits.offset(10), 1, Commits.offset(95))));
    LagSurvey survey =
        new LagSurvey(
            entry.a,
            new KnownGroups(group),
            name -> true,
            new LagMonitor(() -> Instant.ofEpochMilli(T + 500), AllowedDelays.DEFAULT),
            () -> PeerReplicas.withIndependentSearches(entry.peers));

    assertThat(Lags.withoutVerdicts(survey.poll(Cancellation.NONE)))
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("forecast")
        .containsExactly(Lags.of("g", "t", 95, 95, 490));

    cluster.firstLog = LogSnapshot.unindexed("a", 0, 100, 100);
    assertThat(Lags.withoutVerdicts(survey.poll(Cancellation.NONE)))
        .extracting(TopicLag::offsetLag)
        .containsExactly(OptionalLong.of(95));
    assertThat(cluster.nodes)
        .as("a poll does not raise the fetch rate")
        .allMatch(node -> node.a.demand.isEmpty());
  }

  @Test
  void replicaLostItsLeaderAndNoPeerResponds_windowWaitsForTheBrokers() throws IOException {
    start(TIMEOUT);
    entry.a.failure = ErrorReason.LEADER_UNAVAILABLE;
    entry.a.failing = true;
    cluster.node(1).kill();
    cluster.node(2).kill();

    assertThat(entry.calls.ok("ResolveWindow", WINDOW))
        .contains("ORIGIN_BROKER")
        .doesNotContain("FAILED");
  }

  @Test
  void replicasWithFullDisks_lookupsUseHealthyReplicasAndThenTheBrokers() throws IOException {
    start(TIMEOUT);
    TextCalls.Open watch = watch(entry.calls);
    await(() -> cluster.node(1).watches.partitionCount() == 2);
    cluster.node(2).hosts = partition -> true;
    entry.a.failing = true;
    cluster.node(1).a.failing = true;
    IntStream.range(0, PARTITIONS)
        .forEach(partition -> cluster.append(partition, LongStream.of(250)));

    assertThat(watch.finish()).contains("reached_count: 6");
    assertSameAsStandalone(entry, "ResolveTimestamp", LATEST);
    assertSameAsStandalone(entry, "ResolveWindow", WINDOW);
    assertSameAsStandalone(
        entry, "ResolveOffset", "source: 'a' queries {topic: 't' partition: 1 offsets: 200}");
    assertSameAsStandalone(entry, "GetGroupLag", "source: 'a' queries {group: 'g'}");
    assertSameAsStandalone(
        entry,
        "PlanReset",
        "source: 'b' group: 'h' target {source_group {source: 'a' group: 'g'}}");

    cluster.node(2).kill();
    assertThat(entry.calls.ok("ResolveTimestamp", LATEST)).contains("ORIGIN_BROKER");
    assertThat(entry.calls.ok("ResolveWindow", WINDOW))
        .contains("ORIGIN_BROKER")
        .doesNotContain("FAILED");
  }

  @Test
  void peersKilled_lookupsUseTheNextReplicaAndThenTheBrokers() throws IOException {
    start(TIMEOUT);
    cluster.node(1).kill();
    compareAll(entry, IsolationLevel.READ_COMMITTED, T + 30, 50);

    cluster.node(2).kill();
    assertThat(assertSameAsStandalone(entry, "ResolveTimestamp", LATEST)).contains("ORIGIN_BROKER");
    assertThat(entry.calls.ok("ResolveWindow", WINDOW)).contains("ORIGIN_BROKER");
    assertThat(entry.calls.ok("PlanReset", RESET)).contains("records_skipped: 60");
    assertThat(entry.calls.call("ResolveTimestamp", LATEST + " local_only: true"))
        .contains("no reachable replica", "OUTCOME_FOUND");
    assertThat(entry.calls.call("ResolveWindow", WINDOW + " local_only: true"))
        .contains("no reachable replica", "OUTCOME_FOUND");
  }

  @Test
  void pausedPeer_hedgedRequestToAnotherReplicaSucceedsWithoutATimeout() throws IOException {
    start(Duration.ofDays(1));
    cluster.node(1).pause();

    assertThat(assertSameAsStandalone(entry, "ResolveTimestamp", LATEST)).contains("ORIGIN_PEER");
    await(() -> entry.hedges.get() == 1);
  }

  @Test
  void lastRemainingReplicaUnresponsive_lookupsSkipItUntilItResponds() throws IOException {
    start(Duration.ofMillis(300));
    cluster.node(2).kill();
    Runnable resume = cluster.node(1).pause();

    assertThat(assertSameAsStandalone(entry, "ResolveTimestamp", LATEST)).contains("ORIGIN_BROKER");
    assertThat(entry.peers.peer(entry.a, cluster.node(1).a.self()).isAvailable()).isFalse();

    resume.run();
    await(
        () -> {
          entry.peers.refresh(entry.a);
          return assertSameAsStandalone(entry, "ResolveTimestamp", LATEST).contains("ORIGIN_PEER");
        });
  }

  @Test
  void lookupOnLaggingPeer_waitsForCatchUp_orReportsStalenessIfLocalOnlyIsSet() throws IOException {
    start(TIMEOUT);
    LogSnapshot old = cluster.kafka.snapshot(FIRST);
    cluster.append(0, LongStream.of(300));
    Runnable lag = () -> cluster.nodes.forEach(node -> node.a.lagging.put(0, old));
    lag.run();
    assertThat(entry.calls.ok("ResolveTimestamp", LATEST + " local_only: true"))
        .contains("staleness_ms: 5000");
    assertThat(entry.calls.ok("ResolveWindow", WINDOW + " local_only: true"))
        .contains("staleness_ms: 5000");
    assertThat(
            entry.calls.call("ResolveTimestamp", LATEST + " local_only: true max_staleness_ms: 10"))
        .contains("exceeds max_staleness_ms");

    cluster.node(2).kill(); // A hedged request could still be running when the replica is reset.
    Map.of(
            "ResolveTimestamp",
            LATEST,
            "ResolveWindow",
            WINDOW,
            "PlanReset",
            RESET,
            "ResolveOffset",
            "source: 'a' queries {topic: 't' offsets: 100}",
            "GetGroupLag",
            "source: 'a' queries {group: 'g'}")
        .forEach(
            (rpc, request) -> {
              lag.run();
              assertSameAsStandalone(entry, rpc, request);
            });
  }

  @Test
  void peerReplicasWithDifferentTopicId_areNotUsedForLookups() throws IOException {
    start(TIMEOUT);
    entry.a.otherTopicId = new TopicId(new UUID(1, 2));

    assertThat(entry.calls.ok("ResolveTimestamp", LATEST))
        .contains("ORIGIN_BROKER")
        .doesNotContain("ORIGIN_PEER");
    assertThat(entry.calls.ok("ResolveWindow", WINDOW))
        .contains("ORIGIN_BROKER")
        .doesNotContain("ORIGIN_PEER");
  }

  @Test
  void unindexedTopic_isReadFromTheBrokers_andIndexedByEveryNode() throws IOException {
    start(TIMEOUT);
    cluster.nodes.forEach(node -> node.a.indexed = false);

    assertThat(entry.calls.ok("ResolveTimestamp", LATEST)).doesNotContain("ORIGIN_PEER");
    await(() -> cluster.nodes.stream().allMatch(node -> node.a.requestedIndexes.containsKey("t")));
    assertThat(entry.calls.ok("ResolveWindow", WINDOW)).doesNotContain("ORIGIN_PEER");
    await(
        () -> cluster.nodes.stream().allMatch(node -> node.a.requestedIndexes.get("t") == T + 10));
    assertThat(entry.received).as("peers never forward").isEmpty();
  }

  @Test
  void planOffsetResetDuringAppends_readsOneConsistentLogSnapshotFromPeer() throws IOException {
    start(TIMEOUT);
    cluster.node(2).kill();
    cluster.node(1).onPeerRequest = () -> cluster.append(0, LongStream.of(333));

    assertThat(entry.calls.ok("PlanReset", RESET))
        .contains("end_offset: 101", "records_skipped: 61")
        .doesNotContain(String.valueOf(T + 333));
    assertThat(cluster.node(1).received).hasSizeGreaterThan(2);
  }

  @Test
  void peerDiesWhilePlanningOffsetReset_planningRestartsOnAnotherReplica() throws IOException {
    start(TIMEOUT);
    TestNode failingPeer = cluster.node(1);
    cluster.node(2).hosts = partition -> failingPeer.received.size() >= 2;
    failingPeer.onPeerRequest =
        () -> {
          if (failingPeer.received.size() == 2) {
            cluster.append(0, LongStream.of(333));
            failingPeer.kill();
          }
        };

    assertThat(assertSameAsStandalone(entry, "PlanReset", RESET)).contains("records_skipped: 61");
  }

  @Test
  void requestsForwardedForManyClients_areExemptFromPerConnectionLimitsOnPeer() throws IOException {
    start(TIMEOUT);
    cluster.node(2).kill();
    String large = "source: 'a'" + " queries {topic: 't' position {latest {}}}".repeat(150);
    List<TextCalls.Open> lookups = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      watch(entry.connect(""));
    }
    await(() -> cluster.node(1).watches.watchCount() == 12);
    for (int i = 0; i < 16; i++) {
      lookups.add(
          cluster
              .node(i % 2)
              .connect("")
              .open("ResolveTimestamp", TextCalls.encode("ResolveTimestamp", large)));
    }

    lookups.forEach(
        call ->
            assertThat(call.finish()).startsWith("OK").doesNotContain("ORIGIN_BROKER", "ERROR"));
    entry.watches.drain();
    await(() -> cluster.node(1).watches.watchCount() == 0);
  }

  private static TextCalls.Open watch(TextCalls client) {
    return client.open("WatchTimestamp", TextCalls.encode("WatchTimestamp", WATCH));
  }

  @Test
  void watchTimestamp_completesDespitePeerFailureAndPartitionReassignment() throws IOException {
    start(TIMEOUT);
    TextCalls.Open watch = watch(entry.calls);
    await(() -> cluster.node(1).watches.partitionCount() == 2);
    cluster.node(1).kill();
    await(() -> cluster.node(2).watches.partitionCount() == 2);
    cluster.node(2).hosts = partition -> partition != 0;
    entry.hosts = partition -> partition == 0;
    IntStream.range(0, PARTITIONS)
        .forEach(partition -> cluster.append(partition, LongStream.of(150, 250)));

    String events = watch.finish();
    assertThat(events).contains("reached_count: 6", "ORIGIN_PEER");
    assertThat(Pattern.compile("OUTCOME_FOUND offset: 101 ").matcher(events).results()).hasSize(6);
    await(() -> cluster.node(2).watches.watchCount() == 0);
  }

  @Test
  void watchTimestampOnUnindexedOrDeletedTopic_reportsErrorForEveryPartition() throws IOException {
    start(TIMEOUT);
    cluster.nodes.forEach(node -> node.a.indexed = false);
    assertThat(watch(entry.calls).finish()).contains("NOT_FOLLOWED", "failed_count: 6");

    cluster.nodes.forEach(node -> node.a.indexed = true);
    TextCalls.Open watch = watch(entry.calls);
    watch.responded.join();
    cluster.kafka.deleteTopic("t", Optional.empty());
    assertThat(watch.finish()).contains("UNKNOWN_TOPIC", "failed_count: 6");
  }
}
