package io.whence.multinode;

import static io.whence.multinode.EventTimeQueries.at;
import static io.whence.multinode.EventTopic.PARTITIONS;
import static io.whence.multinode.EventTopic.SPAN_MS;
import static io.whence.multinode.EventTopic.START_MS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.cli.Invocation;
import io.whence.decode.FakeRegistry;
import io.whence.model.IsolationLevel;
import io.whence.testkit.BruteForce;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.ErrorReason;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.PartitionError;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.ReadRecord;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WindowAnswer;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two Whence nodes serve one broker through two sources: "kafka" indexes record timestamps, and
 * "events" indexes event times. Each partition is indexed by only one node, so every request for a
 * whole topic involves both nodes.
 */
@Tag(Tags.SLOW)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EventTimeIT {
  private static final String EVENTS = "events";
  private static final String JSON_SPEC = "value:/source/ts";
  private static final String AVRO_SPEC = "value:/at";
  private static final int ROUNDS = 6;

  @TempDir private static Path directory;
  private static Random random;
  private static KafkaBroker broker;
  private static Admin admin;
  private static FakeRegistry registry;
  private static Nodes nodes;
  private static EventTopic json;
  private static EventTopic avro;
  private static long startedMs;

  @BeforeAll
  static void start() throws Exception {
    random = Seeds.random();
    startedMs = System.currentTimeMillis();
    broker = KafkaBroker.start(Map.of("log.cleaner.backoff.ms", "100"));
    admin = broker.admin();
    registry = new FakeRegistry();
    json = new EventTopic(broker, random, "json", Map.of());
    avro =
        new EventTopic(
            broker,
            random,
            "db.avro",
            Map.of(
                "cleanup.policy", "compact",
                "segment.ms", "100",
                "min.cleanable.dirty.ratio", "0.01"));
    useSchema(9_001);
    KafkaCoordinators.await(admin);
    for (EventTopic topic : List.of(json, avro)) {
      topic.write(2_000);
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      for (int p = 0; p < PARTITIONS; p++) {
        // The group's time lag is known only if every next unread record has an event time.
        // The offset stays well below the log end of 250, whose record is not known yet.
        long offset = topic.skipRecordsWithoutEventTime(p, random.nextInt(200));
        offsets.put(new TopicPartition(topic.name, p), new OffsetAndMetadata(offset));
      }
      admin.alterConsumerGroupOffsets(topic.name, offsets).all().get();
    }
    configure(JSON_SPEC);
    nodes =
        new Nodes(
            List.of(),
            "quarkus.config.locations=" + directory.resolve("events.properties"),
            "whence.cluster.replication-factor=1",
            "whence.preload.warm-up=0",
            "whence.kafka.kafka.lag-interval=1s");
    nodes.start(2, broker.bootstrapServers());
  }

  private static void useSchema(int id) {
    registry.registerAvro(id, EventTopic.SCHEMA);
    avro.schemaId = id;
  }

  private static void configure(String spec) throws IOException {
    Files.write(
        directory.resolve("events.properties"),
        Stream.of(
                "bootstrap=" + broker.bootstrapServers(),
                "event-time=" + spec,
                "event-time-topics.db.avro=" + AVRO_SPEC,
                "schema-registry.url=" + registry.url(),
                "compaction-check=1s",
                "lag-interval=1s",
                "request-timeout=20s")
            .map(setting -> "whence.kafka.events." + setting)
            .toList());
  }

  @AfterAll
  static void stop() throws IOException {
    try (KafkaBroker b = broker;
        Admin a = admin;
        FakeRegistry r = registry) {
      if (nodes != null) {
        nodes.close();
      }
    }
  }

  @Test
  @Order(1)
  void outOfOrderTransactionalRecords_eventTimeAndTimestampLookupsMatchFullScan() {
    try (var producer = json.producer(Map.of("transactional.id", "writer"))) {
      producer.initTransactions();
      for (int i = 0; i < 6; i++) {
        producer.beginTransaction();
        json.write(producer, 80);
        json.write(40);
        if (i % 2 == 0) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
      awaitNoOpenTransaction();
      awaitIndexed(json);
      assertEventTime(json, JSON_SPEC, 0);
      assertExact("kafka", json, "", json::byRecordTime, startedMs, System.currentTimeMillis());

      producer.beginTransaction();
      json.write(producer, 80);
      json.write(40);
      assertEventTime(json, JSON_SPEC, 0);
      producer.commitTransaction();
      awaitNoOpenTransaction();
    }
  }

  private static void awaitNoOpenTransaction() {
    Nodes.await("the markers are written")
        .ignoreExceptions()
        .until(
            () ->
                IntStream.range(0, PARTITIONS)
                    .mapToObj(json::stored)
                    .flatMap(List::stream)
                    .noneMatch(record -> record.kind() == OracleRecord.Kind.OPEN_TXN));
  }

  @Test
  @Order(2)
  void eventTimeIndex_countsRecordsWithoutEventTimeAndStoresNoRecordValues() {
    awaitIndexed(json);
    var request = DescribeTopicRequest.newBuilder().setSource(EVENTS).setTopic(json.name).build();
    var response = nodes.get(0).logs().describeTopic(request);

    assertThat(response.getTopic().getEventTime()).isEqualTo(JSON_SPEC);
    for (int p = 0; p < PARTITIONS; p++) {
      assertThat(response.getPartitions(p).getTimestamps().getWithoutTimestampCount())
          .isPositive()
          .isEqualTo(
              json.byEventTime(p, 0).visible(IsolationLevel.READ_UNCOMMITTED).stream()
                  .filter(record -> !record.isTimed())
                  .count());
    }
    assertThat(segments(json.name))
        .isNotEmpty()
        .allSatisfy(file -> assertThat(file).content(ISO_8859_1).doesNotContain("confidential"));
  }

  @Test
  @Order(2)
  void describeTopic_sourceIndexedByEventTime_omitsRecordTimestampRange() {
    var request = DescribeTopicRequest.newBuilder().setTopic(json.name).setIncludeTimeRange(true);
    awaitIndexed(json);

    var byEventTime = nodes.get(0).logs().describeTopic(request.setSource(EVENTS).build());
    var byRecordTime = nodes.get(0).logs().describeTopic(request.setSource("kafka").build());

    assertThat(byEventTime.hasFirstTimestampMs()).isFalse();
    assertThat(byEventTime.hasMaxTimestampMs()).isFalse();
    assertThat(byRecordTime.getMaxTimestampMs()).isGreaterThanOrEqualTo(startedMs);
  }

  @Test
  @Order(3)
  void export_selectsByEventTimeAndReturnsEventTimeAndRecordTimestamp() {
    long fromMs = START_MS + SPAN_MS / 3;
    long toMs = fromMs + SPAN_MS / 3;
    BruteForce log = json.byEventTime(0, 0);
    var request =
        ExportRecordsRequest.newBuilder().setSource(EVENTS).setFromMs(fromMs).setToMs(toMs);
    long end = log.bounds(IsolationLevel.READ_UNCOMMITTED).endOffset();
    request.addRangesBuilder().setTopic(json.name).setEndOffset(end);
    List<ReadRecord> exported = new ArrayList<>();
    ExportServiceGrpc.newBlockingStub(nodes.get(0).resolver().getChannel())
        .withDeadlineAfter(1, TimeUnit.MINUTES)
        .exportRecords(request.build())
        .forEachRemaining(r -> r.getChunksList().forEach(c -> exported.addAll(c.getRecordsList())));

    assertThat(exported.stream().map(r -> List.of(r.getInfo().getOffset(), r.getEventTimeMs())))
        .isNotEmpty()
        .isEqualTo(
            log.visible(IsolationLevel.READ_UNCOMMITTED).stream()
                .filter(record -> record.timestampMs() >= fromMs && record.timestampMs() < toMs)
                .map(record -> List.of(record.offset(), record.timestampMs()))
                .toList());
    assertThat(exported).allMatch(record -> record.getInfo().getTimestampMs() >= startedMs);
  }

  @Test
  @Order(4)
  void watchTimestamp_returnsFirstRecordWithEventTimeAtOrAfterTarget() {
    long ms = START_MS + SPAN_MS * 3 / 4;
    var request = WatchTimestampRequest.newBuilder().setSource(EVENTS);
    request.addQueriesBuilder().setTopic(json.name).setTime(at(ms));
    var events = nodes.get(1).resolver().watchTimestamp(request.build());

    assertThat(events.next().getStarted().getEventTimesMap()).containsEntry(json.name, JSON_SPEC);
    Map<Integer, Long> offsets = new HashMap<>();
    events.forEachRemaining(
        event -> {
          if (event.hasPartition()) {
            var answer = event.getPartition().getAnswer();
            offsets.put(answer.getPartition(), answer.getOffset());
          }
        });
    for (int p = 0; p < PARTITIONS; p++) {
      var position = new io.whence.model.Position.AtOrAfter(ms);
      assertThat(offsets)
          .containsEntry(
              p,
              json.byEventTime(p, 0).resolve(position, IsolationLevel.READ_UNCOMMITTED).offset());
    }
  }

  @Test
  @Order(5)
  void conditionalCommitsViaTwoSourcesOfOneCluster_shareTransactionalIdAndLoseNoUpdate()
      throws Exception {
    var otherSourceCommits =
        CompletableFuture.supplyAsync(() -> commitSequentially(nodes.get(0), "kafka"));
    List<Long> committedOffsets = new ArrayList<>(commitSequentially(nodes.get(1), EVENTS));
    committedOffsets.addAll(otherSourceCommits.get());

    assertThat(committedOffsets).isNotEmpty().doesNotHaveDuplicates();
    assertThat(admin.listTransactions().all().get())
        .map(TransactionListing::transactionalId)
        .filteredOn(id -> id.endsWith("counter"))
        .containsExactly("whence-kafka-counter");
  }

  /**
   * Commits offsets 1 to 15, each conditional on the previous offset, and returns the offsets that
   * were committed.
   */
  private static List<Long> commitSequentially(Node node, String source) {
    List<Long> committedOffsets = new ArrayList<>();
    for (long offset = 1; offset <= 15; offset++) {
      var request = CommitOffsetRequest.newBuilder().setSource(source);
      var entry = request.addEntriesBuilder().setGroup("counter").setTopic(json.name);
      entry.setNextOffset(offset);
      if (offset == 1) {
        entry.setExpectNoOffset(true);
      } else {
        entry.setExpectedOffset(offset - 1);
      }
      if (!node.groups().commitOffset(request.build()).getResults(0).hasError()) {
        committedOffsets.add(offset);
      }
    }
    return committedOffsets;
  }

  @Test
  @Order(6)
  void lagMetrics_eventTimeSourceExportsOnlyTheEventTimeLag() {
    Nodes.await("both sources export lag")
        .untilAsserted(
            () ->
                assertThat(
                        nodes.all().stream()
                            .flatMap(node -> node.process().get("/q/metrics").body().lines())
                            .filter(line -> line.contains("group=\"json\""))
                            .map(line -> line.replaceFirst("\\{.*source=\"(\\w+)\".*", " $1")))
                    .contains("whence_group_lag_seconds kafka", "whence_group_lag_offsets kafka")
                    .filteredOn(series -> series.endsWith(EVENTS))
                    .containsExactly("whence_group_lag_event_seconds events"));
  }

  @Test
  @Order(7)
  void translateOffsets_fromRecordTimestampSourceToEventTimeSource_isRejected() {
    var request = PlanResetRequest.newBuilder().setSource(EVENTS).setGroup("moved");
    request.getTargetBuilder().getSourceGroupBuilder().setSource("kafka").setGroup(json.name);

    assertThat(nodes.get(0).groups().planReset(request.build()).getPartitionsList())
        .hasSize(PARTITIONS)
        .allMatch(reset -> reset.getError().getMessage().contains("the same clock"));
  }

  @Test
  @Order(7)
  void cliCommands_mentionEventTimeOnlyForTheEventTimeSource() {
    String note = "times in json are event times from value:/source/ts, not record timestamps";
    String time = " 2024-03-09T08:00Z";
    for (String command :
        List.of(
            "resolve json --at-or-after" + time,
            "window json --from" + time + " --to 2024-03-09T09:00Z",
            "histogram json --from" + time + " --to 2024-03-09T09:00Z",
            "offset-time json:0 --offset 5",
            "describe json",
            "lag json",
            "reset json --dry-run --to-time" + time)) {
      assertThat(run(command + " --source events")).contains(note).doesNotContain("record time ");
      assertThat(run(command + " --source kafka")).doesNotContain("event time");
    }
    assertThat(run("resolve json --time earliest-local --source events"))
        .contains("use a source without event-time");
    assertThat(run("topics")).containsOnlyOnce("by event time " + JSON_SPEC);
  }

  @Test
  @Order(7)
  void describeCommand_reportsRecordsWithEventTimeOneDayBeforeRecordTimestamp() {
    EventTopic devices = new EventTopic(broker, random, "devices", Map.of());
    try (var producer = devices.producer(Map.of())) {
      for (int i = 0; i < 4_000; i++) {
        long ms = System.currentTimeMillis() - (i % 10 == 0 ? TimeUnit.DAYS.toMillis(1) : 0);
        String value = "{\"at\":" + (i % 20 == 1 ? ms / 1_000 : ms) + "}";
        producer.send(new ProducerRecord<>(devices.name, 0, null, value.getBytes(ISO_8859_1)));
      }
    }
    String command = "describe devices --timestamps --event-time value:/at --source kafka";
    Nodes.await("the topic is sampled")
        .untilAsserted(
            () ->
                assertThat(run(command))
                    .contains("a sample of 1600 records", "80 without a usable time", "add ,unit=")
                    .containsPattern("\\+1d +160 +10% +partition 0, offset \\d*0\n"));
    assertThat(run(command + " --format json")).contains("\"sampledCount\": 1600");
  }

  private static String run(String command) {
    StringWriter output = new StringWriter();
    Invocation.run("127.0.0.1:" + nodes.get(0).port(), output, output, command.split(" ", -1));
    return output.toString();
  }

  @Test
  @Order(8)
  void compactedAvroTopic_eventTimeLookupsMatchBruteForce() {
    awaitIndexed(avro);
    long indexedEnd = avro.byRecordTime(0).bounds(IsolationLevel.READ_UNCOMMITTED).endOffset();
    avro.write(1_000);
    awaitIndexed(avro);
    Nodes.await("the cleaner has removed indexed records")
        .ignoreExceptions()
        .until(
            () -> {
              avro.write(80);
              return avro.stored(0).stream().filter(r -> r.offset() < indexedEnd).count() < 20;
            });
    awaitCompactedEventTime();
  }

  @Test
  @Order(9)
  void schemaRegistryOutageAndNodeKill_pauseIndexingAndLoseNoEventTimes() {
    // Placement depends on the random topic ID, so a given node may have no Avro partition.
    Path segment = segments(avro.name).get(0);
    Node host = nodes.get(segment.startsWith(nodes.get(0).replicaDirectory().getParent()) ? 0 : 1);
    registry.failure = 503;
    useSchema(9_002);
    avro.write(400);
    json.write(400);
    Nodes.await("the Avro topic is paused")
        .untilAsserted(
            () ->
                assertThat(nodes.all().stream().flatMap(node -> errors(node, avro).stream()))
                    .doesNotContain(PartitionError.getDefaultInstance())
                    .anyMatch(
                        error ->
                            error.getReason() == ErrorReason.ERROR_REASON_REGISTRY_UNAVAILABLE));
    assertEventTime(json, JSON_SPEC, 0);

    host.process().kill();
    host.restart();
    Nodes.await("the restarted node explains why it has no result")
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(errors(host, avro))
                    .allMatch(error -> error.getReason() != ErrorReason.ERROR_REASON_UNSPECIFIED)
                    .anyMatch(error -> error.getMessage().contains("cannot search by event time")));

    registry.failure = 0;
    awaitIndexed(json);
    awaitCompactedEventTime();
    assertEventTime(json, JSON_SPEC, 0);
  }

  @Test
  @Order(10)
  void eventTimeConfigChanged_logsConflictOnOneNodeAndReindexesAfterAllNodesRestart()
      throws IOException {
    List<Path> markerFiles = new ArrayList<>();
    for (Path segment : List.of(segments(json.name).get(0), segments(avro.name).get(0))) {
      markerFiles.add(Files.createFile(segment.resolveSibling("mark")));
    }
    configure("header:at");
    Node second = nodes.get(1);
    second.process().kill();
    second.restart();
    Nodes.await("the conflict is reported")
        .untilAsserted(
            () -> assertThat(second.process().log()).contains("settings conflict", "header:at"));

    nodes.all().forEach(node -> node.process().kill());
    nodes.all().forEach(Node::restart);
    awaitIndexed(json);
    assertEventTime(json, "header:at", EventTopic.HEADER_SHIFT_MS);
    assertThat(markerFiles.get(0)).doesNotExist();
    assertThat(markerFiles.get(1)).exists();
  }

  /**
   * Returns the event-time segment files of a topic on both nodes. The node that joins first opens
   * every partition, so this waits until it has deleted the replicas that it handed over.
   */
  private static List<Path> segments(String topic) {
    return Nodes.await("each partition of " + topic + " has one replica")
        .ignoreException(UncheckedIOException.class)
        .until(
            () -> listSegments(topic),
            files -> files.stream().map(Path::getParent).distinct().count() == PARTITIONS);
  }

  private static List<Path> listSegments(String topic) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Node node : nodes.all()) {
      try (Stream<Path> files = Files.walk(node.replicaDirectory().getParent())) {
        files
            .filter(file -> file.toString().matches(".*/event-time/.*/" + topic + "-\\d/\\d+.log"))
            .forEach(found::add);
      }
    }
    return found;
  }

  private static List<PartitionError> errors(Node node, EventTopic topic) {
    var request = ResolveWindowRequest.newBuilder().setSource(EVENTS);
    request.addQueriesBuilder().setTopic(topic.name).setFrom(at(START_MS)).setTo(at(startedMs));
    return node.resolver().resolveWindow(request.build()).getResults(0).getAnswersList().stream()
        .map(WindowAnswer::getError)
        .toList();
  }

  private static void awaitIndexed(EventTopic topic) {
    for (Node node : nodes.all()) {
      Nodes.await(node + " serves " + topic.name)
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(errors(node, topic))
                      .hasSize(PARTITIONS)
                      .containsOnly(PartitionError.getDefaultInstance()));
    }
  }

  /**
   * Retries the comparison, because the broker's log cleaner is still running and the index detects
   * compaction with a delay.
   */
  private static void awaitCompactedEventTime() {
    Nodes.await("the index equals the compacted log")
        .ignoreExceptions()
        .untilAsserted(() -> assertEventTime(avro, AVRO_SPEC, 0));
  }

  private static void assertEventTime(EventTopic topic, String spec, long shiftMs) {
    long marginMs = SPAN_MS / 20;
    assertExact(
        EVENTS,
        topic,
        spec,
        p -> topic.byEventTime(p, shiftMs),
        START_MS + shiftMs - marginMs,
        START_MS + shiftMs + SPAN_MS + marginMs);
  }

  private static void assertExact(
      String source,
      EventTopic topic,
      String spec,
      IntFunction<BruteForce> oracle,
      long fromMs,
      long toMs) {
    List<BruteForce> logs = IntStream.range(0, PARTITIONS).mapToObj(oracle).toList();
    for (int round = 0; round < ROUNDS; round++) {
      for (IsolationLevel isolation : IsolationLevel.values()) {
        new EventTimeQueries(nodes.get(round), source, topic.name, spec, logs, isolation)
            .assertAll(random, fromMs, toMs);
      }
    }
  }
}
