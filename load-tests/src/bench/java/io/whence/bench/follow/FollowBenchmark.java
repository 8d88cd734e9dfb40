package io.whence.bench.follow;

import io.whence.testkit.KafkaBroker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the read throughput of a Kafka source, a replica fetcher alone and a Kafka consumer in
 * interleaved rounds, and prints the medians. Thread safety: single-writer.
 */
public final class FollowBenchmark {
  private static final int ROUNDS = 5;
  private static final List<BenchTopic> CASES =
      List.of(
          new BenchTopic("plain-100", 4, "none", 100, 4_000_000),
          new BenchTopic("lz4-100", 4, "lz4", 100, 4_000_000),
          new BenchTopic("plain-1k", 4, "none", 1_000, 800_000),
          new BenchTopic("wide", 1_000, "none", 100, 1_000_000));

  private FollowBenchmark() {}

  /**
   * Runs the benchmark.
   *
   * @param args the topics to read, and "lookups" to measure lookups during replication; without
   *     arguments, everything is measured
   */
  public static void main(String[] args) throws Exception {
    try (KafkaBroker broker =
        KafkaBroker.start(Map.of(), List.of("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC"))) {
      List<String> selected = Arrays.asList(args);
      boolean lookups = args.length == 0 || selected.contains("lookups");
      for (BenchTopic topic : CASES) {
        boolean measured = args.length == 0 || selected.contains(topic.name());
        if (measured || (lookups && CASES.indexOf(topic) < 2)) {
          topic.fill(broker);
        }
        if (measured) {
          measure(broker, topic);
        }
      }
      if (lookups) {
        LookupsWhileFollowing.measure(broker, CASES.get(0), CASES.get(1));
      }
    }
  }

  private static void measure(KafkaBroker broker, BenchTopic topic) throws Exception {
    Map<String, Reader> readers = new LinkedHashMap<>();
    readers.put("consumer", new ConsumerReader(broker.bootstrapServers()));
    readers.put("fetcher, headers", new FetcherReader(broker, false));
    readers.put("fetcher, records", new FetcherReader(broker, true));
    readers.put("source, first start", new SourceReader(broker, false));
    readers.put("source, restart", new SourceReader(broker, true));
    Map<String, List<Long>> times = new LinkedHashMap<>();
    for (int round = 0; round <= ROUNDS; round++) {
      for (Map.Entry<String, Reader> reader : readers.entrySet()) {
        long nanos = reader.getValue().read(topic);
        // The first round is the warm-up.
        if (round > 0) {
          times.computeIfAbsent(reader.getKey(), k -> new ArrayList<>()).add(nanos);
        }
      }
    }
    times.forEach((reader, roundNanos) -> print(topic, reader, roundNanos));
  }

  private static void print(BenchTopic topic, String reader, List<Long> roundNanos) {
    long[] nanos = roundNanos.stream().mapToLong(Long::longValue).sorted().toArray();
    System.out.printf(
        "%-10s %-22s %6.2f million records/s (%.2f to %.2f), all in %.0f ms%n",
        topic.name(),
        reader,
        1e3 * topic.records() / nanos[ROUNDS / 2],
        1e3 * topic.records() / nanos[ROUNDS - 1],
        1e3 * topic.records() / nanos[0],
        nanos[ROUNDS / 2] / 1e6);
  }
}
