package io.whence.multinode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.whence.testkit.BruteForce;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaRecords;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.OracleRecord.Kind;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.avro.io.BinaryData;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A LogAppendTime topic whose records have event times that are hours out of order. Expected
 * results are computed from the broker's log files and the event times that were produced,
 * independently of the server's event time extraction.
 */
final class EventTopic {
  static final int PARTITIONS = 8;
  static final long START_MS = 1_709_949_600_000L;
  static final long SPAN_MS = Duration.ofHours(12).toMillis();

  /** The time in the {@code at} header is this much later than the time in the record value. */
  static final long HEADER_SHIFT_MS = Duration.ofHours(1).toMillis();

  static final String SCHEMA =
      """
      {"type": "record", "name": "Event", "fields": [
        {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}}]}
      """;

  final String name;

  /** The Avro schema ID of new records, or 0 to write JSON. */
  int schemaId;

  private final KafkaBroker broker;
  private final Random random;
  private final Map<List<Long>, Long> eventTimeByOffset = new ConcurrentHashMap<>();

  EventTopic(KafkaBroker broker, Random random, String name, Map<String, String> settings) {
    this.broker = broker;
    this.random = random;
    this.name = name;
    Map<String, String> all = new HashMap<>(settings);
    all.put("message.timestamp.type", "LogAppendTime");
    try (Admin admin = broker.admin()) {
      KafkaTopics.create(admin, new NewTopic(name, PARTITIONS, (short) 1).configs(all));
    }
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", broker.bootstrapServers());
    return KafkaProducers.create(all, new ByteArraySerializer(), new ByteArraySerializer());
  }

  void write(int count) {
    try (var producer = producer(Map.of("compression.type", "lz4"))) {
      write(producer, count);
    }
  }

  /** Writes to all partitions round-robin. About one record in ten has no usable event time. */
  void write(KafkaProducer<byte[], byte[]> producer, int count) {
    for (int i = 0; i < count; i++) {
      long ms = random.nextInt(10) == 0 ? -1 : START_MS + random.nextLong(SPAN_MS);
      byte[] key = Ints.toByteArray(random.nextInt(40));
      var record = new ProducerRecord<>(name, i % PARTITIONS, key, value(ms));
      if (ms >= 0) {
        record.headers().add("at", Longs.toByteArray(ms + HEADER_SHIFT_MS));
      }
      producer.send(
          record,
          (metadata, failure) ->
              eventTimeByOffset.put(key(metadata.partition(), metadata.offset()), ms));
    }
    producer.flush();
  }

  /** Returns the first offset at or after {@code from} with an event time, or the log end. */
  long skipRecordsWithoutEventTime(int partition, long from) {
    long offset = from;
    while (eventTimeByOffset.getOrDefault(key(partition, offset), 0L) < 0) {
      offset++;
    }
    return offset;
  }

  private static List<Long> key(int partition, long offset) {
    return List.of((long) partition, offset);
  }

  private byte[] value(long ms) {
    if (ms < 0) {
      return List.of("{}", "{\"source\":{\"ts\":17}}", "<xml/>")
          .get(random.nextInt(3))
          .getBytes(UTF_8);
    } else if (schemaId == 0) {
      return "{\"card\":\"confidential\",\"source\":{\"ts\":%s}}".formatted(ms).getBytes(UTF_8);
    }
    byte[] micros = new byte[10];
    int length = BinaryData.encodeLong(ms * 1_000 + random.nextInt(1_000), micros, 0);
    return Bytes.concat(new byte[1], Ints.toByteArray(schemaId), Arrays.copyOf(micros, length));
  }

  /** Returns the broker's records with their record timestamps. */
  List<OracleRecord> stored(int partition) {
    return KafkaRecords.read(broker.logDir().resolve(name + "-" + partition));
  }

  BruteForce byRecordTime(int partition) {
    return oracle(stored(partition));
  }

  BruteForce byEventTime(int partition, long shiftMs) {
    return oracle(
        stored(partition).stream()
            .map(
                record -> {
                  long ms =
                      record.kind() == Kind.CONTROL
                          ? -1
                          : eventTimeByOffset.get(key(partition, record.offset()));
                  return new OracleRecord(
                      record.offset(),
                      ms < 0 ? -1 : ms + shiftMs,
                      record.leaderEpoch(),
                      record.kind());
                })
            .toList());
  }

  private static BruteForce oracle(List<OracleRecord> records) {
    long end = records.get(records.size() - 1).offset() + 1;
    long lastStableOffset =
        records.stream()
            .filter(record -> record.kind() == Kind.OPEN_TXN)
            .mapToLong(OracleRecord::offset)
            .findFirst()
            .orElse(end);
    return new BruteForce(records, 0, end, lastStableOffset);
  }
}
