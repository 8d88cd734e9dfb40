package io.whence.bench.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/** Writes the source topic, with Avro values of about 1 KiB, and compares a copy with it. */
final class Orders {
  static final String TOPIC = "orders";
  static final int PARTITIONS = 4;
  static final int SCHEMA_ID = 100;
  static final String SCHEMA =
      """
      {"type": "record", "name": "Order", "fields": [
        {"name": "id", "type": "long"},
        {"name": "placed", "type": {"type": "long", "logicalType": "timestamp-millis"}},
        {"name": "note", "type": ["null", "string"]},
        {"name": "lines", "type": {"type": "array", "items": {"type": "record", "name": "Line", "fields": [
          {"name": "description", "type": "string"},
          {"name": "count", "type": "int"},
          {"name": "price", "type": "double"}]}}}]}
      """;

  private static final long START_MS = 1_709_949_600_000L;
  private static final int LINES = 8;

  private Orders() {}

  /** Returns the total size of the values. Every tenth record is late. */
  static long write(String broker, int count) throws IOException {
    Random random = new Random(1);
    long bytes = 0;
    try (var producer = PlainClient.producer(broker)) {
      for (int id = 0; id < count; id++) {
        long time = START_MS + id - (id % 10 == 0 ? random.nextInt(60_000) : 0);
        byte[] value = value(id, time, random);
        var record =
            new ProducerRecord<>(TOPIC, id % PARTITIONS, time, ("k" + id).getBytes(UTF_8), value);
        record.headers().add("trace", Long.toHexString(random.nextLong()).getBytes(UTF_8));
        producer.send(record);
        bytes += value.length;
      }
    }
    return bytes;
  }

  private static byte[] value(int id, long time, Random random) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(1200);
    bytes.write(new byte[] {0, 0, 0, 0, SCHEMA_ID});
    BinaryEncoder avro = EncoderFactory.get().directBinaryEncoder(bytes, null);
    avro.writeLong(id);
    avro.writeLong(time);
    avro.writeIndex(1);
    avro.writeString(text(200, random));
    avro.setItemCount(LINES);
    for (int line = 0; line < LINES; line++) {
      avro.writeString(text(98, random));
      avro.writeInt(random.nextInt(20));
      avro.writeDouble(random.nextInt(100_000) / 100.0);
    }
    avro.writeArrayEnd();
    return bytes.toByteArray();
  }

  private static String text(int length, Random random) {
    return Long.toString(random.nextLong(1L << 60, Long.MAX_VALUE), 36)
        .repeat(20)
        .substring(0, length);
  }

  /**
   * Checks that each record's first copy is identical and in order, and that any further copy has
   * the origin header of an earlier one. Returns the number of those duplicates.
   */
  static long compare(String source, String destination, String topic) {
    long duplicates = 0;
    for (int partition = 0; partition < PARTITIONS; partition++) {
      try (Cursor originals = new Cursor(source, new TopicPartition(TOPIC, partition));
          Cursor copies = new Cursor(destination, new TopicPartition(topic, partition))) {
        long next = 0;
        while (copies.hasNext()) {
          ConsumerRecord<byte[], byte[]> copy = copies.next();
          String origin = new String(copy.headers().lastHeader("whence.origin").value(), UTF_8);
          long offset = Long.parseLong(origin.substring((TOPIC + ":" + partition + ":").length()));
          if (offset < next) {
            duplicates++;
          } else if (offset > next++ || !originals.hasNext() || !isCopy(copy, originals.next())) {
            throw new AssertionError("a gap or a difference at " + origin);
          }
        }
        if (originals.hasNext()) {
          throw new AssertionError("partition " + partition + " ends at " + next);
        }
      }
    }
    return duplicates;
  }

  private static boolean isCopy(
      ConsumerRecord<byte[], byte[]> copy, ConsumerRecord<byte[], byte[]> original) {
    Header[] headers = copy.headers().toArray();
    return copy.timestamp() == original.timestamp()
        && Arrays.equals(copy.key(), original.key())
        && Arrays.equals(copy.value(), original.value())
        && Arrays.equals(Arrays.copyOf(headers, headers.length - 1), original.headers().toArray());
  }

  /** Reads a partition without transactions or compaction to its end. */
  private static final class Cursor implements AutoCloseable {
    private final KafkaConsumer<byte[], byte[]> consumer;
    private long remaining;
    private Iterator<ConsumerRecord<byte[], byte[]>> polled = Collections.emptyIterator();

    Cursor(String broker, TopicPartition partition) {
      consumer = PlainClient.consumer(broker);
      consumer.assign(List.of(partition));
      remaining = consumer.endOffsets(List.of(partition)).get(partition);
    }

    boolean hasNext() {
      return remaining > 0;
    }

    ConsumerRecord<byte[], byte[]> next() {
      while (!polled.hasNext()) {
        polled = consumer.poll(Duration.ofSeconds(1)).iterator();
      }
      remaining--;
      return polled.next();
    }

    @Override
    public void close() {
      consumer.close();
    }
  }
}
