package io.whence.bench.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.filter.FilteringParserDelegate;
import com.fasterxml.jackson.core.filter.JsonPointerBasedFilter;
import com.fasterxml.jackson.core.filter.TokenFilter;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.whence.source.kafka.KafkaSourceRig;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Compares indexing by event time with consumers that parse the same field, and then measures
 * lookups by event time and by record timestamp. The records are LZ4-compressed change events, of
 * which one in five is up to six hours late. Thread safety: single-writer.
 */
public final class EventTimeBenchmark {
  static final String SPEC = "value:/source/ts_ms";
  static final long START_MS = System.currentTimeMillis() - Duration.ofDays(3).toMillis();
  static final long SPAN_MS = Duration.ofDays(2).toMillis();

  private static final JsonPointer POINTER = JsonPointer.compile("/source/ts_ms");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int PARTITIONS = 16;
  private static final long MAX_LATENESS_MS = Duration.ofHours(6).toMillis();
  private static final String EVENT =
      """
      {"before":null,"after":{"id":%s,"customer":"customer-%s","status":"PAID","amount":%s},\
      "source":{"connector":"postgresql","db":"shop","table":"orders","ts_ms":%s,"lsn":%s},\
      "op":"c"}""";

  private final KafkaBroker broker;
  private final BenchTopic topic;
  private long eventTimeSum;

  private interface Field {
    long read(byte[] json) throws IOException;
  }

  private EventTimeBenchmark(KafkaBroker broker, int records) {
    this.broker = broker;
    this.topic = new BenchTopic("changes", PARTITIONS, "lz4", EVENT.length(), records);
  }

  /** Accepts {@code --quick}. */
  public static void main(String[] args) throws Exception {
    boolean quick = List.of(args).contains("--quick");
    int rounds = quick ? 1 : 5;
    try (KafkaBroker broker =
        KafkaBroker.start(Map.of(), List.of("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC"))) {
      EventTimeBenchmark benchmark = new EventTimeBenchmark(broker, quick ? 100_000 : 1_000_000);
      benchmark.fill();
      benchmark.measureIndexing(rounds);
      EventTimeLookups.measure(broker, benchmark.topic, rounds, quick ? 200 : 1_000);
    }
  }

  private void fill() {
    try (Admin admin = broker.admin()) {
      KafkaTopics.create(admin, topic.name(), PARTITIONS);
    }
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", broker.bootstrapServers(),
            "compression.type", topic.codec(),
            "linger.ms", 50);
    Random random = new Random(1);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < topic.records(); i++) {
        long recordMs = START_MS + SPAN_MS * i / topic.records();
        long eventMs = recordMs - random.nextLong(random.nextInt(5) == 0 ? MAX_LATENESS_MS : 500);
        eventTimeSum += eventMs;
        String event = EVENT.formatted(i, random.nextInt(9_999), random.nextInt(999), eventMs, i);
        producer.send(
            new ProducerRecord<>(
                topic.name(), i % PARTITIONS, recordMs, null, event.getBytes(UTF_8)));
      }
    }
  }

  private void measureIndexing(int rounds) throws Exception {
    Map<String, Reader> readers = new LinkedHashMap<>();
    readers.put(
        "consumer, readTree", t -> consume(json -> JSON.readTree(json).at(POINTER).asLong()));
    readers.put("consumer, streaming", t -> consume(EventTimeBenchmark::stream));
    readers.put("source, event time", t -> index());
    readers.put("source, record time", new SourceReader(broker, false));
    Map<String, long[]> nanos = new LinkedHashMap<>();
    for (int round = -1; round < rounds; round++) {
      for (Map.Entry<String, Reader> reader : readers.entrySet()) {
        // The first measured round overwrites the warm-up.
        nanos.computeIfAbsent(reader.getKey(), key -> new long[rounds])[Math.max(0, round)] =
            reader.getValue().read(topic);
      }
    }
    nanos.forEach(
        (reader, all) ->
            System.out.printf(
                "%-22s %5.2f million records/s%n", reader, 1e3 * topic.records() / median(all)));
  }

  static long median(long[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  /** Parses the JSON only up to the event-time field, as the Kafka source does. */
  private static long stream(byte[] json) throws IOException {
    try (JsonParser parser =
        new FilteringParserDelegate(
            JSON.createParser(json),
            new JsonPointerBasedFilter(POINTER),
            TokenFilter.Inclusion.ONLY_INCLUDE_ALL,
            false)) {
      parser.nextToken();
      return parser.getLongValue();
    }
  }

  private long consume(Field field) throws IOException {
    long startNanos = System.nanoTime();
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker.bootstrapServers(), "max.poll.records", 20_000);
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      List<TopicPartition> partitions =
          IntStream.range(0, PARTITIONS)
              .mapToObj(p -> new TopicPartition(topic.name(), p))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long sum = 0;
      for (long read = 0; read < topic.records(); ) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          sum += field.read(record.value());
          read++;
        }
      }
      if (sum != eventTimeSum) {
        throw new IllegalStateException("the consumer read other times than were written");
      }
      return System.nanoTime() - startNanos;
    }
  }

  private long index() throws IOException {
    Path directory = Directories.temporary("whence-bench");
    long startNanos = System.nanoTime();
    try (KafkaSourceRig rig =
        KafkaSourceRig.byEventTime(directory, broker.bootstrapServers(), topic.name(), SPEC)) {
      SourceReader.awaitReady(rig.source(), topic);
      return System.nanoTime() - startNanos;
    } finally {
      Directories.delete(directory);
    }
  }
}
