package io.whence.server;

import static io.whence.server.GroupClient.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.testkit.Tmpfs;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.DropIndexRequest;
import io.whence.v1.ErrorReason;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupQuery;
import io.whence.v1.Origin;
import io.whence.v1.Position;
import io.whence.v1.ReadRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.SegmentDescription;
import io.whence.v1.StartIndexRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import io.whence.v1.WindowQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the brokers serve what a replica cannot. Record n has the timestamp START_MS + n, plus
 * jitter from offset 5,000, which makes the index larger.
 */
@Tag(Tags.SLOW)
@Tag(Tags.ROOT)
class ReplicaFallbackProcessIT {
  private static final long START_MS = System.currentTimeMillis() - 3_600_000;
  private static final Position LATEST =
      Position.newBuilder().setLatest(Position.getDefaultInstance().getLatest()).build();
  private static final Position FIFTH = Position.newBuilder().setAtOrAfter(time(5)).build();

  private final Path disk = Directories.temporary("whence-disk");
  private final String clientId = "fallback-" + UUID.randomUUID();
  private Tmpfs tmpfs;
  private KafkaBroker broker;
  private Admin admin;
  private ServerProcess server;
  private Client client;

  @BeforeEach
  void start() {
    tmpfs = Tmpfs.mount(disk, 8);
    broker = SharedBroker.borrow();
    admin = broker.admin();
    KafkaCoordinators.await(admin);
    KafkaTopics.create(admin, "orders", 1);
    send("orders", 0, 10);
  }

  private void startServer(String start) {
    server =
        ServerProcess.start(
            disk.resolve("data"),
            "whence.embedded.enabled=false",
            "whence.kafka.prod.start=" + start,
            "whence.preload.memory=64K",
            "whence.kafka.prod.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.prod.client.\"client.id\"=" + clientId,
            "whence.kafka.prod.max-staleness=3s",
            "whence.kafka.prod.request-timeout=10m");
    client = server.client();
    new GroupClient(client, "readers").commit(entry("orders", 0, 5));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : new AutoCloseable[] {client, server, admin, broker, tmpfs}) {
      if (each != null) {
        each.close();
      }
    }
    Directories.delete(disk);
  }

  @Test
  void fullDisk_leavesTheServerReadyAndTheBrokersServing() throws Exception {
    startServer("earliest");
    Path filler = disk.resolve("filler");
    assertThatThrownBy(() -> Files.write(filler, new byte[8 << 20]))
        .isInstanceOf(IOException.class);
    send("orders", 10, 5_000);
    await()
        .until(
            () -> lookUp("orders", LATEST, false),
            end -> end.getOffset() != 5_000 || end.getOrigin() == Origin.ORIGIN_BROKER);
    assertServed(5_000);

    await()
        .until(
            () ->
                lookUp("orders", FIFTH, true).getError().getReason()
                    == ErrorReason.ERROR_REASON_STORAGE_FULL);
    assertServed(5_000);
    assertThat(server.get("/q/health/ready").statusCode()).isEqualTo(200);
    assertThat(server.get("/q/health/ready").body()).contains("no space left");
    assertThat(describe().getPartitions(0).getIndex().getProblem()).contains("no space left");

    KafkaTopics.create(admin, "later", 1);
    send("later", 0, 5_000);
    await().ignoreExceptions().until(() -> lookUp("later", LATEST, false).getOffset() == 5_000);

    Files.delete(filler);
    await().until(() -> lookUp("orders", LATEST, true).getOffset() == 5_000);
  }

  @Test
  void stalledFetcher_leavesLookupsToTheBrokersAndEndsWaitsWhenTheTopicIsDeleted()
      throws Exception {
    startServer("earliest");
    var fetcher = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, clientId + "-prod-0"));
    var quota = new ClientQuotaAlteration.Op("consumer_byte_rate", 1.0);
    admin
        .alterClientQuotas(List.of(new ClientQuotaAlteration(fetcher, List.of(quota))))
        .all()
        .get();
    await().until(() -> lookUp("orders", FIFTH, true).hasError());
    send("orders", 10, 5_000);

    TimestampAnswer end = lookUp("orders", LATEST, false, 8);
    assertThat(end.getOffset()).as("%s", end).isEqualTo(5_000);
    assertThat(end.getOrigin()).isEqualTo(Origin.ORIGIN_BROKER);

    // This lookup would wait for minutes.
    var waiting = CompletableFuture.supplyAsync(() -> lookUp("orders", LATEST, false, 3_600));
    await().until(() -> server.metric("whence_calls_in_flight.*lookup.*}") == 1);
    admin.deleteTopics(List.of("orders")).all().get();
    assertThat(waiting.get(20, TimeUnit.SECONDS).getError().getReason())
        .isEqualTo(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC);
  }

  @Test
  void deletedTopic_failsLookupsAsUnknownAndItsSuccessorIsLogged() throws Exception {
    startServer("earliest");
    String oldId = describe().getTopic().getTopicId();
    admin.deleteTopics(List.of("orders")).all().get();
    TimestampAnswer failed =
        await()
            .pollDelay(Duration.ZERO)
            .atMost(Duration.ofSeconds(20))
            .until(() -> lookUp("orders", LATEST, false, 3_600), TimestampAnswer::hasError);
    assertThat(failed.getError().getReason())
        .as("%s", failed)
        .isEqualTo(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC);

    String ids = "old_id=" + oldId + " new_id=" + KafkaTopics.create(admin, "orders", 1);
    await().untilAsserted(() -> assertThat(server.log()).containsOnlyOnce(ids));
  }

  @Test
  void corruptSegment_leavesTheLookupThatFindsItToTheBrokers() throws Exception {
    startServer("earliest");
    send("orders", 10, 300_000);
    await().until(() -> lookUp("orders", LATEST, true).getOffset() == 300_000);
    // No earlier call may have read this record's page, because threads keep their last pages.
    Position position = Position.newBuilder().setAtOrAfter(time(100_000)).build();
    TopicPartition partition = new TopicPartition("orders", 0);
    long offset =
        admin
            .listOffsets(Map.of(partition, OffsetSpec.forTimestamp(START_MS + 100_000)))
            .partitionResult(partition)
            .get()
            .offset();
    long baseOffset =
        await().until(() -> segmentOf(offset), s -> !s.getPreloaded()).getBaseOffset();
    String segment =
        "data-kafka/prod/%s/orders-0/%020d"
            .formatted(describe().getTopic().getTopicId(), baseOffset);
    // The lookup reads the log only to replace a corrupt page.
    for (String suffix : List.of(".log", ".timeline")) {
      Path file = disk.resolve(segment + suffix);
      Files.write(file, new byte[(int) Files.size(file)], StandardOpenOption.WRITE);
    }

    TimestampAnswer answer = lookUp("orders", position, false);

    assertThat(answer.getOrigin()).as("%s", answer).isEqualTo(Origin.ORIGIN_BROKER);
    assertThat(answer.getOffset()).isEqualTo(offset);
  }

  private SegmentDescription segmentOf(long offset) {
    var request = DescribeTopicRequest.newBuilder().setTopic("orders").setIncludeSegments(true);
    return client.log.describeTopic(request.build()).getPartitions(0).getSegmentsList().stream()
        .filter(segment -> segment.getNextOffset() > offset)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void fullDisk_startsNoIndexButDropsOne() {
    KafkaTopics.create(admin, "later", 1);
    startServer("on-demand");
    client.log.startIndex(StartIndexRequest.newBuilder().setTopic("orders").build());
    await().until(() -> !lookUp("orders", FIFTH, true).hasError());
    assertThatThrownBy(() -> Files.write(disk.resolve("filler"), new byte[8 << 20]))
        .isInstanceOf(IOException.class);

    assertThatThrownBy(
            () -> client.log.startIndex(StartIndexRequest.newBuilder().setTopic("later").build()))
        .hasMessageContaining("no space left");
    client.log.dropIndex(DropIndexRequest.newBuilder().setTopic("orders").build());

    for (String topic : List.of("orders", "later")) {
      var request = DescribeTopicRequest.newBuilder().setTopic(topic).build();
      assertThat(client.log.describeTopic(request).getIndex().getStarted()).as(topic).isFalse();
    }
    assertServed(10);
  }

  private void assertServed(long end) {
    assertThat(lookUp("orders", LATEST, false).getOffset()).isEqualTo(end);
    assertThat(lookUp("orders", FIFTH, false).getOffset()).isEqualTo(5);
    var window =
        ResolveWindowRequest.newBuilder()
            .addQueries(
                WindowQuery.newBuilder().setTopic("orders").setFrom(time(5)).setTo(time(end)));
    assertThat(
            client
                .resolver
                .resolveWindow(window.build())
                .getResults(0)
                .getAnswers(0)
                .getRecordCount())
        .isEqualTo(end - 5);
    var lag =
        GetGroupLagRequest.newBuilder().addQueries(GroupQuery.newBuilder().setGroup("readers"));
    assertThat(client.groups.getGroupLag(lag.build()).getResults(0).getPartitions(0).getOffsetLag())
        .isEqualTo(end - 5);
    var read = ReadRequest.newBuilder().setTopic("orders").setOffset(end - 1);
    assertThat(client.log.read(read.build()).getRecordsCount()).isOne();
    assertThat(describe().getPartitions(0).getHighWatermark()).isEqualTo(end);
  }

  private DescribeTopicResponse describe() {
    return client.log.describeTopic(DescribeTopicRequest.newBuilder().setTopic("orders").build());
  }

  private TimestampAnswer lookUp(String topic, Position position, boolean localOnly) {
    return lookUp(topic, position, localOnly, 60);
  }

  private TimestampAnswer lookUp(String topic, Position position, boolean localOnly, int seconds) {
    var request =
        ResolveTimestampRequest.newBuilder()
            .setLocalOnly(localOnly)
            .addQueries(
                TimestampQuery.newBuilder().setTopic(topic).addPartitions(0).setPosition(position));
    return client
        .resolver
        .withDeadlineAfter(seconds, TimeUnit.SECONDS)
        .resolveTimestamp(request.build())
        .getResults(0)
        .getAnswers(0);
  }

  private static TimePoint time(long offset) {
    return TimePoint.newBuilder().setEpochMs(START_MS + offset).build();
  }

  private void send(String topic, int from, int to) {
    Random jitter = new Random(from);
    try (var producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int offset = from; offset < to; offset++) {
        producer.send(
            new ProducerRecord<>(
                topic,
                0,
                START_MS + offset + (offset < 5_000 ? 0 : jitter.nextInt(10_000)),
                null,
                "record"));
      }
    }
  }
}
