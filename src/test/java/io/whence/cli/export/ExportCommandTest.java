package io.whence.cli.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.okhttp.OkHttpServerBuilder;
import io.grpc.stub.StreamObserver;
import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.OutputOptions;
import io.whence.model.IsolationLevel;
import io.whence.testkit.Fixture;
import io.whence.testkit.Fixtures;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import io.whence.v1.ExportChunk;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordInfo;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports from broker directories, and from a scripted server. */
class ExportCommandTest {
  private static final String WINDOW = "export --topic t --from 1h --to now ";
  private final long seed = Seeds.seed();
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"disordered", "transactions", "compacted", "delete-records"})
  void exportOfRandomWindows_matchesBruteForce(String name) {
    Random random = new Random(seed);
    Path logs = Fixtures.unpack(name, directory);
    Fixture.Partition partition = Fixtures.load(name).partitions().get(0);
    for (IsolationLevel isolation : IsolationLevel.values()) {
      List<OracleRecord> visible =
          Fixtures.oracle(name, partition).visible(isolation).stream()
              .filter(OracleRecord::isTimed)
              .toList();
      long[] times = randomWindow(random, visible);
      List<OracleRecord> expected =
          visible.stream()
              .filter(r -> r.timestampMs() >= times[0] && r.timestampMs() < times[1])
              .toList();
      boolean heldBack = isHeldBack(name, partition, isolation, times);
      String export =
          "export --dir %s --topic %s:%s --from %s --to %s%s"
              .formatted(
                  logs,
                  partition.topicPartition().topic(),
                  partition.topicPartition().partition(),
                  Instant.ofEpochMilli(times[0]),
                  Instant.ofEpochMilli(times[1]),
                  isolation == IsolationLevel.READ_COMMITTED ? " --read-committed" : "");

      assertThat(CliRun.of(export).offsets(heldBack))
          .isEqualTo(expected.stream().map(OracleRecord::offset).toList());
      assertThat(CliRun.of(export + " --merge --limit 50").offsets(heldBack))
          .isEqualTo(
              expected.stream()
                  .sorted(Comparator.comparingLong(OracleRecord::timestampMs))
                  .limit(50)
                  .map(OracleRecord::offset)
                  .toList());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"disordered", "transactions", "compacted", "delete-records", "no-timestamp-mtime"})
  void exportByOffsetRangeOrLastN_matchesBruteForce(String name) {
    Random random = new Random(seed);
    Fixture.Partition partition = Fixtures.load(name).partitions().get(0);
    List<Long> visible =
        Fixtures.oracle(name, partition).visible(IsolationLevel.READ_COMMITTED).stream()
            .map(OracleRecord::offset)
            .toList();
    int first = random.nextInt(visible.size());
    int end = first + 1 + random.nextInt(visible.size() - first);
    int last = 1 + random.nextInt(end + 5);
    String export =
        "export --dir %s --topic %s:%s --read-committed --to-offset %s"
            .formatted(
                Fixtures.unpack(name, directory),
                partition.topicPartition().topic(),
                partition.topicPartition().partition(),
                visible.get(end - 1) + 1);

    assertThat(CliRun.of(export + " --from-offset " + visible.get(first)).offsets())
        .isEqualTo(visible.subList(first, end));
    assertThat(CliRun.of(export + " --last " + last).offsets())
        .isEqualTo(visible.subList(Math.max(0, end - last), end));
  }

  @Test
  void exportWithMergeAndLimit_reportsTheNumberOfPrintedRecords() {
    String topic = Fixtures.load("disordered").partitions().get(0).topicPartition().topic();
    Path logs = Fixtures.unpack("disordered", directory);

    CliRun run = CliRun.of("export " + topic + " --merge --limit 3 --dir " + logs);

    assertThat(run.lines()).hasSize(3);
    assertThat(run.err()).contains("exported 3 records");
  }

  @Test
  void oldServerThatIgnoresDecodeOrHeaderFilter_failsTheExport() {
    var request = ExportRecordsRequest.newBuilder().setDecode(true);
    assertThatThrownBy(() -> readWithFailures(Status.UNAVAILABLE, request.build()))
        .hasMessageContaining("too old for --decode");
    request.clearDecode().addHeadersBuilder().setKey("trace");
    assertThatThrownBy(() -> readWithFailures(Status.UNAVAILABLE, request.build()))
        .hasMessageContaining("too old for --header");
    request.clearHeaders().addWhereBuilder().setPointer("/a");
    assertThatThrownBy(() -> readWithFailures(Status.UNAVAILABLE, request.build()))
        .hasMessageContaining("too old for --where");
    request.clearWhere().setDecode(true).getDecodeSettingsBuilder().setTagUnions(true);
    assertThatThrownBy(() -> readWithFailures(Status.UNAVAILABLE, request.build()))
        .hasMessageContaining("too old for --tag-unions");
  }

  @ParameterizedTest
  @CsvSource({
    "--dir a --bootstrap-server b:1, cannot be combined",
    "--dir a --server b:1, cannot be combined",
    "--bootstrap-server localhost:1 --tls, configure TLS for Kafka",
    "--command-config a, requires --bootstrap-server",
    "--bootstrap-server a:port, is not HOST:PORT",
    "--bootstrap-server localhost:1 --command-config missing, does not exist",
    "--dir missing, missing",
    "--limit 0, at least 1",
    "--last 0, at least 1",
    "--from-offset 5 --to-offset 5, must be above 5",
    "--key x --key-format long, expected a 64-bit integer",
    "--key 123e4567-e89b-12d3-a456-42661417 --key-format uuid, expected a UUID",
    "--key abc --key-format hex, even number",
    "--header =x, expected NAME=VALUE",
    "--dir a --decode, add --schema-registry URL",
    "--dir a --decode --schema-registry registry:8081, URL is invalid",
    "--dir a --schema-registry http://127.0.0.1:1, requires --decode",
    "--decode --schema-registry http://127.0.0.1:1, requires --bootstrap-server or --dir"
  })
  void invalidExportOptions_exitWithUsageError(String options, String message) {
    CliRun.of(WINDOW + options).assertFailed(2, message);
  }

  @Test
  void sortThatSpillsToDisk_returnsRecordsInTimestampOrderUpToTheLimit() throws IOException {
    List<ReadRecord> records =
        LongStream.range(0, 500).mapToObj(i -> record(i, i * 37 % 101)).toList();
    List<ReadRecord> sorted = new ArrayList<>();
    try (TimestampSorter sorter = new TimestampSorter(10_000, 480)) {
      for (ReadRecord record : records) {
        sorter.accept(ExportRange.getDefaultInstance(), record);
      }
      sorter.drainTo((range, record) -> sorted.add(record));
    }
    assertThat(sorted)
        .isEqualTo(
            records.stream()
                .sorted(Comparator.comparingLong(r -> r.getInfo().getTimestampMs()))
                .limit(480)
                .toList());
  }

  @Test
  void interruptedExportStream_resumesWithoutGapsOrDuplicates() throws Exception {
    assertThat(readWithFailures(Status.UNAVAILABLE)).containsExactly(0L, 1L, 2L, 0L, 1L);
    assertThatThrownBy(() -> readWithFailures(Status.OUT_OF_RANGE))
        .isInstanceOf(CallFailedException.class);
  }

  /** Reads five of six records from a server that fails after each one. */
  private static List<Long> readWithFailures(Status failure) throws Exception {
    return readWithFailures(failure, ExportRecordsRequest.getDefaultInstance());
  }

  private static List<Long> readWithFailures(Status failure, ExportRecordsRequest filters)
      throws Exception {
    Server server =
        OkHttpServerBuilder.forPort(
                new InetSocketAddress("127.0.0.1", 0), InsecureServerCredentials.create())
            .addService(failingService(failure))
            .build()
            .start();
    List<Long> offsets = new ArrayList<>();
    try (Client client = Client.open("127.0.0.1:" + server.getPort(), Duration.ofMinutes(1))) {
      ExportRange.Builder range = ExportRange.newBuilder().setEndOffset(3);
      new ExportReader(
              client,
              (from, record) -> offsets.add(record.getInfo().getOffset()),
              () -> {},
              new ExportProgress(new OutputOptions()),
              5)
          .read(filters, List.of(range.build(), range.setPartition(1).build()));
    } finally {
      server.shutdownNow();
    }
    return offsets;
  }

  private static ExportServiceGrpc.ExportServiceImplBase failingService(Status failure) {
    return new ExportServiceGrpc.ExportServiceImplBase() {
      @Override
      public void exportRecords(
          ExportRecordsRequest request, StreamObserver<ExportRecordsResponse> responses) {
        long offset = request.getRanges(0).getStartOffset();
        if (offset > 0 && request.getRanges(0).getLastLeaderEpoch() != offset + 6) {
          responses.onError(Status.INTERNAL.withDescription("the epoch was lost").asException());
          return;
        }
        responses.onNext(
            ExportRecordsResponse.newBuilder()
                .addChunks(
                    ExportChunk.newBuilder()
                        .addRecords(record(offset, 0))
                        .setNextOffset(offset + 1)
                        .setLastLeaderEpoch((int) offset + 7))
                .build());
        responses.onError(failure.asException());
      }
    };
  }

  private static ReadRecord record(long offset, long timestampMs) {
    return ReadRecord.newBuilder()
        .setInfo(RecordInfo.newBuilder().setOffset(offset).setTimestampMs(timestampMs))
        .build();
  }

  private static long[] randomWindow(Random random, List<OracleRecord> visible) {
    return random
        .ints(2, 0, visible.size())
        .mapToLong(i -> visible.get(i).timestampMs())
        .sorted()
        .toArray();
  }

  private static boolean isHeldBack(
      String name, Fixture.Partition partition, IsolationLevel isolation, long[] times) {
    var oracle = Fixtures.oracle(name, partition);
    long end = oracle.bounds(isolation).endOffset();
    return oracle.visible(IsolationLevel.READ_UNCOMMITTED).stream()
        .anyMatch(
            r -> r.offset() >= end && r.timestampMs() >= times[0] && r.timestampMs() < times[1]);
  }
}
