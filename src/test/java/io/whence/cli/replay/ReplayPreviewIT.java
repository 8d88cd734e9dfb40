package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.cli.export.CliRun;
import io.whence.cli.export.RecordsCluster;
import io.whence.server.ServerProcess;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a preview predicts the outcome of --apply, with a server and without one. */
@Tag(Tags.SLOW)
class ReplayPreviewIT {
  private static final int MAX_REQUEST_BYTES = 1 << 20;

  @TempDir private static Path directory;
  private static RecordsCluster cluster;
  private static ServerProcess server;

  @BeforeAll
  static void start() {
    cluster = RecordsCluster.withAcls();
    fill("small", 300, new byte[10]);
    fill("zeros", 1, new byte[5000]);
    byte[] noise = new byte[5000];
    new Random(1).nextBytes(noise);
    fill("noise", 1, noise);
    server =
        ServerProcess.start(
            directory.resolve("data"),
            "whence.kafka.k.bootstrap=" + cluster.address(),
            "whence.kafka.k.start=never",
            "whence.kafka.k.writable=true",
            "whence.kafka.k.refresh=1h",
            "whence.grpc.max-inbound-message-size=" + MAX_REQUEST_BYTES,
            "whence.limits.records-per-append=100");
  }

  @AfterAll
  static void stop() {
    server.close();
    cluster.close();
  }

  @Test
  void newTopicAndLowRequestLimits_workThroughAServer() {
    fill("bulk", 300, new byte[20_000]);
    cluster.create("new", 1, Map.of());

    run("replay small --to-topic new --apply", true).lines();
    run("replay bulk --to-topic new --apply", true).lines();

    assertThat(cluster.read("new")).hasSize(600);
  }

  @Test
  void recordAboveTheServersRequestLimit_isRejectedOnlyThroughTheServer() {
    Map<String, String> config = Map.of("max.message.bytes", "3000000");
    cluster.create("huge", 1, config);
    cluster.create("roomy", 1, config);
    try (var producer = cluster.producer(Map.of("max.request.size", 3_000_000))) {
      producer.send(new ProducerRecord<>("huge", new byte[MAX_REQUEST_BYTES - 200]));
      producer.send(new ProducerRecord<>("huge", new byte[MAX_REQUEST_BYTES]));
    }
    String replay = "replay huge --to-topic roomy";

    run(replay, true).assertFailed(2, "huge:0:1", "max-inbound-message-size");
    run(replay + " --limit 1 --apply", true).lines();
    run(replay + " --apply", false).lines();

    assertThat(cluster.read("roomy")).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void compressedRecord_isCheckedByItsSizeAsSentAndAsStored(boolean served) {
    String tight = "tight-" + served;
    String plain = "plain-" + served;
    cluster.create(tight, 1, Map.of("max.message.bytes", "2000"));
    cluster.create(
        plain, 1, Map.of("max.message.bytes", "2000", "compression.type", "uncompressed"));
    String options = " --compression zstd --to-topic ";

    run("replay noise" + options + tight, served)
        .assertFailed(2, "noise:0:0", "max.message.bytes=2000");
    run("replay zeros" + options + plain, served)
        .assertFailed(2, "zeros:0:0", "max.message.bytes=2000");
    run("replay zeros" + options + tight, served).lines();
    run("replay zeros" + options + tight + " --apply", served).lines();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void missingAcls_rejectAnUnwritableTopicAndKeepMurmur2ForAnUnreadableOne(boolean served)
      throws Exception {
    String unwritable = "unwritable-" + served;
    String unreadable = "unreadable-" + served;
    cluster.create(unwritable, 1, Map.of());
    cluster.create(unreadable, 2, Map.of());
    cluster.send(List.of(new ProducerRecord<>(unreadable, new byte[1], new byte[1])));
    cluster.deny(unwritable, AclOperation.WRITE);
    cluster.deny(unreadable, AclOperation.READ);

    run("replay small --to-topic " + unwritable, served).assertFailed(2, "WRITE ACL");
    run("replay small --partition-by key --apply --to-topic " + unreadable, served)
        .assertFailed(0, "cannot be read", "assumes murmur2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void produceQuotaThatOutlastsTheTimeout_isNamedAndDoesNotFailTheReplay(boolean served)
      throws Exception {
    String origin = "heavy-" + served;
    String destination = "throttled-" + served;
    fill(origin, 2, new byte[900_000]);
    cluster.create(destination, 1, Map.of());
    // The first record uses 18 s of quota. Kafka's window covers 10 s, so the second waits for 8 s.
    setProduceQuota(50_000.0);
    try {
      run("replay %s --to-topic %s --apply --timeout 5s".formatted(origin, destination), served)
          .assertFailed(0, "produce quota");
    } finally {
      setProduceQuota(null);
    }
    assertThat(cluster.read(destination)).hasSize(2);
  }

  private static void setProduceQuota(Double bytesPerSecond) throws Exception {
    var everyClient =
        new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null));
    var change = new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond);
    cluster
        .admin
        .alterClientQuotas(List.of(new ClientQuotaAlteration(everyClient, List.of(change))))
        .all()
        .get();
    await()
        .until(
            () ->
                cluster
                        .admin
                        .describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get()
                        .isEmpty()
                    == (bytesPerSecond == null));
  }

  @Test
  void dropHeader_removesMatchesButKeepsSchemaHeadersAndTheOrigin() {
    cluster.create("dead", 1, Map.of());
    cluster.create("revived", 1, Map.of());
    ProducerRecord<byte[], byte[]> record = new ProducerRecord<>("dead", new byte[1]);
    List.of("kafka_dlt-exception", "trace", "a.b", "axb", "__value_schema_id", "whence.origin")
        .forEach(name -> record.headers().add(name, new byte[1]));
    cluster.send(List.of(record));
    String replay = "replay dead --to-topic revived";

    run(replay + " --dry-run --drop-header kafka_dtl-*", false)
        .assertFailed(0, "kafka_dtl-* removed no header");
    run(replay + " --dry-run --apply", false).assertFailed(2, "--dry-run");
    run(
            replay
                + " --apply --drop-header kafka_dlt-* --drop-header a.? --drop-header *_* --drop-header whence.*",
            false)
        .lines();

    assertThat(cluster.read("revived"))
        .singleElement()
        .satisfies(
            copy ->
                assertThat(copy.headers())
                    .extracting(Header::key)
                    .containsExactly("trace", "axb", "__value_schema_id", "whence.origin"));
  }

  private static void fill(String topic, int count, byte[] value) {
    cluster.create(topic, 1, Map.of());
    cluster.send(
        IntStream.range(0, count)
            .mapToObj(i -> new ProducerRecord<byte[], byte[]>(topic, value))
            .toList());
  }

  private static CliRun run(String command, boolean served) {
    return CliRun.of(
        command
            + (served
                ? " --source k --server 127.0.0.1:" + server.grpcPort()
                : " --bootstrap-server " + cluster.address()));
  }
}
