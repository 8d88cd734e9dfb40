package io.whence.cli.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.cli.options.Client;
import io.whence.cli.output.OutputOptions;
import io.whence.server.ServerProcess;
import io.whence.testkit.Command;
import io.whence.testkit.Tags;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads highly compressed topics that are larger than the reader's heap of 256 MB. */
@Tag(Tags.SLOW)
class ExportMemoryIT {
  private static final int MB = 1_000_000;

  /** The last Produce version that names topics. */
  private static final short PRODUCE_VERSION = 12;

  @TempDir private static Path directory;
  private static RecordsCluster cluster;
  private static ServerProcess server;

  @BeforeAll
  static void start() {
    cluster = new RecordsCluster();
    for (String topic : List.of("large-records", "large-batch", "oversized")) {
      cluster.create(topic, 1, Map.of());
    }
    for (int i = 0; i < 80; i++) {
      produceBatch("large-records", 1, 5 * MB);
    }
    produceBatch("large-batch", 300, MB);
    produceBatch("oversized", 1, 1);
    produceBatch("oversized", 1, 20 * MB);
    produceBatch("oversized", 1, 1);
    server =
        ServerProcess.launch(
            List.of("-Xmx256m"),
            directory.resolve("data"),
            "whence.embedded.enabled=false",
            "whence.kafka.prod.bootstrap=" + cluster.address(),
            "whence.kafka.prod.start=on-demand",
            "whence.kafka.prod.request-timeout=30s");
    await().atMost(Duration.ofMinutes(2)).until(() -> server.log().contains(" ready: "));
  }

  @AfterAll
  static void stop() {
    server.close();
    cluster.close();
  }

  @Test
  void largeRecords_areExportedByAServerThatKeepsServingOtherCalls() {
    CountingOutput out =
        new CountingOutput(
            () -> {
              assertThat(run("resolve large-records:0 --latest --format kafka").lines())
                  .containsExactly("large-records:0:80");
              assertThat(run("read large-records:0 --offset 70 --max 1000").out())
                  .contains("next offset 71");
            });
    CliRun run = CliRun.of("export large-records --format raw" + serverOptions(), out);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(out.bytes).isEqualTo(80 * (5L * MB + 1));
  }

  @Test
  void largeBatch_isStreamedByReadsAndRejectedByLookups() throws Exception {
    AtomicLong bytes = new AtomicLong();
    try (Client client = Client.open("127.0.0.1:" + server.grpcPort(), Duration.ofMinutes(2))) {
      RecordSink sink = (range, record) -> bytes.addAndGet(record.getValue().size());
      new ExportReader(client, sink, () -> {}, new ExportProgress(new OutputOptions()), 1_000)
          .read(
              ExportRecordsRequest.getDefaultInstance(),
              List.of(ExportRange.newBuilder().setTopic("large-batch").setEndOffset(300).build()));
    }

    assertThat(bytes).hasValue(300L * MB);
    run("export large-batch").assertFailed(1, "partition 0 of topic 'large-batch'", "-Xmx");
    assertThat(run("read large-batch:0 --offset 298 --max 1000").out()).contains("next offset 299");
  }

  @Test
  void largeRecords_areExportedWithoutAServer() {
    String script =
        "set -o pipefail; KAFKA_HEAP_OPTS=-Xmx256m WHENCE_SKIP_BUILD=1 %s export --topic large-records --timeout 2m --bootstrap-server %s | wc -l"
            .formatted(Path.of("whence").toAbsolutePath(), cluster.address());
    assertThat(Command.run(List.of("bash", "-c", script), directory, Duration.ofMinutes(4)).lines())
        .contains("80");
  }

  @Test
  void oversizedRecord_failsOnlyItsCallAndIsNamed() {
    CliRun export = run("export oversized");
    assertThat(export.exitCode()).isNotZero();
    assertThat(export.out().lines()).hasSize(1);
    assertThat(export.err()).contains("partition 0 of topic 'oversized'", "offset 1 ");
    assertThat(run("read oversized:0").out()).contains("next offset 1");
    assertThat(run("read oversized:0 --offset 1").err())
        .contains("partition 0 of topic 'oversized'");
    assertThat(run("export oversized --from-offset 2").offsets()).containsExactly(2L);
  }

  private static CliRun run(String command) {
    return CliRun.of(command + serverOptions());
  }

  private static String serverOptions() {
    return " --timeout 2m --server 127.0.0.1:" + server.grpcPort();
  }

  /** Appends one zstd batch. Kafka's producer would need a buffer of its uncompressed size. */
  private static void produceBatch(String topic, int records, int valueBytes) {
    MemoryRecordsBuilder batch =
        MemoryRecords.builder(
            ByteBuffer.allocate(MB), Compression.zstd().build(), TimestampType.CREATE_TIME, 0);
    byte[] value = new byte[valueBytes];
    Arrays.fill(value, (byte) 'x');
    for (int i = 0; i < records; i++) {
      batch.append(System.currentTimeMillis(), null, value);
    }
    ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
    data.topicData()
        .add(
            new TopicProduceData()
                .setName(topic)
                .setPartitionData(List.of(new PartitionProduceData().setRecords(batch.build()))));
    // A broker rejects writes to a new topic until it has created the log.
    await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(send(data).errorCounts()).containsOnlyKeys(Errors.NONE));
  }

  private static AbstractResponse send(ProduceRequestData data) throws IOException {
    RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, PRODUCE_VERSION, "test", 1);
    byte[] request =
        Utils.toArray(new ProduceRequest(data, PRODUCE_VERSION).serializeWithHeader(header));
    try (Socket socket = new Socket("127.0.0.1", Utils.getPort(cluster.address()))) {
      socket
          .getOutputStream()
          .write(
              ByteBuffer.allocate(Integer.BYTES + request.length)
                  .putInt(request.length)
                  .put(request)
                  .array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }
  }

  /** Discards its input, and runs an action when the first bytes arrive. */
  private static final class CountingOutput extends OutputStream {
    private final Runnable onStart;
    long bytes;

    CountingOutput(Runnable onStart) {
      this.onStart = onStart;
    }

    @Override
    public void write(int ignored) {
      write(new byte[1], 0, 1);
    }

    @Override
    public void write(byte[] ignored, int offset, int length) {
      if (bytes == 0) {
        onStart.run();
      }
      bytes += length;
    }
  }
}
