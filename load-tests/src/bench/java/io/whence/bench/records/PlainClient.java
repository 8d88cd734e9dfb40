package io.whence.bench.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The baseline: a consumer that prints each Avro value as JSON, or produces each record to another
 * cluster. Arguments: {@code BROKER TOPIC COUNT [DESTINATION_BROKER DESTINATION_TOPIC]}.
 */
public final class PlainClient {
  private PlainClient() {}

  public static void main(String[] args) throws IOException {
    try (var consumer = consumer(args[0])) {
      consumer.assign(
          consumer.partitionsFor(args[1]).stream()
              .map(partition -> new TopicPartition(args[1], partition.partition()))
              .toList());
      if (args.length == 3) {
        decode(consumer, Long.parseLong(args[2]));
      } else {
        copy(consumer, Long.parseLong(args[2]), args[3], args[4]);
      }
    }
  }

  static KafkaConsumer<byte[], byte[]> consumer(String broker) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker,
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            10,
            "receive.buffer.bytes",
            -1);
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Uses large batches, like a replay, because Kafka's default would be much slower. */
  static KafkaProducer<byte[], byte[]> producer(String broker) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker, "batch.size", 512 << 10, "send.buffer.bytes", -1);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static void decode(KafkaConsumer<byte[], byte[]> consumer, long count)
      throws IOException {
    var reader = new GenericDatumReader<GenericRecord>(new Schema.Parser().parse(Orders.SCHEMA));
    BinaryDecoder decoder = null;
    try (OutputStream out =
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 64 << 10)) {
      for (long read = 0; read < count; ) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
          byte[] value = record.value();
          decoder = DecoderFactory.get().binaryDecoder(value, 5, value.length - 5, decoder);
          out.write(reader.read(null, decoder).toString().getBytes(UTF_8));
          out.write('\n');
          read++;
        }
      }
    }
  }

  private static void copy(
      KafkaConsumer<byte[], byte[]> consumer, long count, String broker, String topic) {
    try (var producer = producer(broker)) {
      for (long read = 0; read < count; ) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
          producer.send(
              new ProducerRecord<>(
                  topic,
                  record.partition(),
                  record.timestamp(),
                  record.key(),
                  record.value(),
                  record.headers()));
          read++;
        }
      }
    }
  }
}
