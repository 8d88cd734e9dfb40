package io.whence.bench.release;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.whence.bench.Channels;
import io.whence.bench.Machine;
import io.whence.bench.Sample;
import io.whence.bench.WhenceServer;
import io.whence.testkit.BytesMarshaller;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Release;
import io.whence.testkit.TextCalls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs this build and the previous release side by side in front of one broker, and alternates
 * between them call by call. Each run starts new servers, because JIT compilation varies between
 * JVMs.
 */
public final class ReleaseBenchmark {
  private static final String TOPIC = "orders";
  private static final long START_MS = 1_709_949_600_000L;
  private static final int RECORDS = 500;
  private static final int STEP_MS = 10;
  private static final int JITTER_MS = 100;
  private static final int VARIANTS = 16;
  private static final double MAX_LATENCY_RATIO = 1.05;

  private final int partitions;
  private final long rowNanos;
  private final Map<String, List<double[]>> medians = new LinkedHashMap<>();

  /**
   * One measured RPC. {@code request} is a text-format template whose arguments are a timestamp, an
   * offset and a group name.
   */
  private record Row(String name, String rpc, String request) {
    byte[] encode(int variant, String group) {
      return TextCalls.encode(
          rpc, request.formatted(START_MS + 1000 + 150L * variant, RECORDS, group));
    }
  }

  private ReleaseBenchmark(int partitions, int rowSeconds) {
    this.partitions = partitions;
    this.rowNanos = TimeUnit.SECONDS.toNanos(rowSeconds);
  }

  /** Takes the number of partitions, of runs and of seconds per row. */
  public static void main(String[] args) throws Exception {
    ReleaseBenchmark benchmark =
        new ReleaseBenchmark(Integer.parseInt(args[0]), Integer.parseInt(args[2]));
    List<Path> jars = List.of(Release.previousJar(), Path.of(System.getProperty("whence.jar")));
    try (KafkaBroker broker = KafkaBroker.start(Map.of(), Machine.SERVER_OPTIONS)) {
      benchmark.fill(broker);
      for (int run = 0; run < Integer.parseInt(args[1]); run++) {
        benchmark.run(broker, jars, run);
      }
    }
    System.exit(benchmark.report() ? 0 : 1);
  }

  private List<Row> rows() {
    String lookup = "queries {topic: 'orders' position {%s {epoch_ms: %%1$d}}}";
    String entry = " entries {topic: 'orders' partition: %d next_offset: %%2$d}";
    String all =
        IntStream.range(0, partitions).mapToObj(entry::formatted).collect(Collectors.joining());
    return List.of(
        new Row("`at_or_after`", "ResolveTimestamp", lookup.formatted("at_or_after")),
        new Row("`at_or_before`", "ResolveTimestamp", lookup.formatted("at_or_before")),
        new Row(
            "Window",
            "ResolveWindow",
            "queries {topic: 'orders' from {epoch_ms: %1$d} to {epoch_ms: "
                + (START_MS + 4000)
                + "}}"),
        new Row(
            "Guarded commit, one partition", "CommitOffset", "group: '%3$s'" + entry.formatted(0)),
        new Row("Guarded commit, all partitions", "CommitOffset", "group: '%3$s'" + all));
  }

  private void fill(KafkaBroker broker) {
    Random random = new Random(1);
    try (Admin admin = broker.admin();
        KafkaProducer<String, String> producer =
            KafkaProducers.create(
                Map.of("bootstrap.servers", broker.bootstrapServers(), "linger.ms", "50"),
                new StringSerializer(),
                new StringSerializer())) {
      KafkaTopics.create(admin, TOPIC, partitions);
      for (int partition = 0; partition < partitions; partition++) {
        for (int i = 0; i < RECORDS; i++) {
          long timestampMs = START_MS + (long) i * STEP_MS + random.nextInt(JITTER_MS);
          var unused =
              producer.send(new ProducerRecord<>(TOPIC, partition, timestampMs, null, "v"));
        }
      }
    }
  }

  private void run(KafkaBroker broker, List<Path> jars, int run) {
    Path home = Directories.temporary("whence-release");
    String source = "whence.kafka.prod.bootstrap=" + broker.bootstrapServers();
    try (WhenceServer previous =
            WhenceServer.startJar(
                jars.get(0), home.resolve("previous"), source, "whence.embedded.enabled=false");
        WhenceServer current =
            WhenceServer.startJar(
                jars.get(1), home.resolve("current"), source, "whence.embedded.enabled=false");
        Channels toPrevious = Channels.open(previous.port(), 1);
        Channels toCurrent = Channels.open(current.port(), 1)) {
      List<Channel> servers = List.of(toPrevious.of(0), toCurrent.of(0));
      for (Row row : rows()) {
        alternate(row, servers, "warm-up-" + run, 2 * rowNanos);
        medians
            .computeIfAbsent(row.name(), name -> new ArrayList<>())
            .add(alternate(row, servers, "run-" + run, rowNanos));
      }
    } finally {
      Directories.delete(home);
    }
  }

  /** Returns each server's median in milliseconds. */
  private static double[] alternate(Row row, List<Channel> servers, String group, long nanos) {
    var rpc = TextCalls.rpc(row.rpc());
    MethodDescriptor<byte[], byte[]> method =
        MethodDescriptor.newBuilder(new BytesMarshaller(), new BytesMarshaller())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(rpc.getService().getFullName() + "/" + row.rpc())
            .build();
    List<List<byte[]>> requests = new ArrayList<>();
    for (int side = 0; side < 2; side++) {
      String name = group + "-" + side;
      requests.add(IntStream.range(0, VARIANTS).mapToObj(i -> row.encode(i, name)).toList());
    }
    List<LongStream.Builder> times = List.of(LongStream.builder(), LongStream.builder());
    Random order = new Random(1);
    long end = System.nanoTime() + nanos;
    for (int call = 0; System.nanoTime() - end < 0; call++) {
      int first = order.nextInt(2);
      for (int side : new int[] {first, 1 - first}) {
        byte[] request = requests.get(side).get(call % VARIANTS);
        long start = System.nanoTime();
        var unused =
            ClientCalls.blockingUnaryCall(servers.get(side), method, CallOptions.DEFAULT, request);
        times.get(side).add(System.nanoTime() - start);
      }
    }
    requireSameResults(row, servers, requests);
    return times.stream()
        .mapToDouble(each -> Sample.of(each.build().toArray(), nanos).p50Ms())
        .toArray();
  }

  private static void requireSameResults(
      Row row, List<Channel> servers, List<List<byte[]>> requests) {
    List<List<String>> results = new ArrayList<>();
    for (int side = 0; side < 2; side++) {
      String response =
          new TextCalls(servers.get(side), "").open(row.rpc(), requests.get(side).get(0)).finish();
      if (!response.startsWith("OK") || response.contains("ERROR_REASON")) {
        throw new IllegalStateException(row.name() + " failed: " + response);
      }
      results.add(
          Pattern.compile("\\b(\\w*offset|record_count|outcome): \\w+")
              .matcher(response)
              .results()
              .map(MatchResult::group)
              .toList());
    }
    if (results.get(0).isEmpty() || !results.get(0).equals(results.get(1))) {
      throw new IllegalStateException("the builds return different results for " + row.name());
    }
  }

  /** Prints the table, and returns whether no row is more than 5% slower. */
  private boolean report() {
    System.out.println("| request | " + Release.PREVIOUS + " ms | this build ms | ratio | range |");
    System.out.println("| :-- | --: | --: | --: | --: |");
    boolean passed = true;
    for (var row : medians.entrySet()) {
      double[] ratios = sorted(row.getValue(), pair -> pair[1] / pair[0]);
      int middle = ratios.length / 2;
      System.out.printf(
          Locale.ROOT,
          "| %s | %.3f | %.3f | %.2f | %.2f to %.2f |%n",
          row.getKey(),
          sorted(row.getValue(), pair -> pair[0])[middle],
          sorted(row.getValue(), pair -> pair[1])[middle],
          ratios[middle],
          ratios[0],
          ratios[ratios.length - 1]);
      passed &= ratios[middle] <= MAX_LATENCY_RATIO;
    }
    return passed;
  }

  private static double[] sorted(List<double[]> runs, ToDoubleFunction<double[]> figure) {
    return runs.stream().mapToDouble(figure).sorted().toArray();
  }
}
