package io.whence.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.protobuf.StringValue;
import io.whence.decode.RegistryFixtures;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes the schemas and records that a baseline's {@link RecordsServer} decodes and indexes. */
final class RecordsWorkload {
  static final long START_MS = Instant.parse("2024-03-01T00:00:00Z").toEpochMilli();

  private static final int UNIONS_ID = 1001;
  private static final int EVENT_ID = 1002;

  private static final Map<Integer, String> AVRO_SCHEMAS =
      Map.of(
          UNIONS_ID,
          """
          {"type": "record", "name": "Change", "fields": [
            {"name": "event", "type": [
              {"type": "record", "name": "Frozen", "fields": [{"name": "account", "type": "string"}]},
              {"type": "record", "name": "Closed", "fields": [{"name": "account", "type": "string"}]}]},
            {"name": "amounts", "type": {"type": "array", "items": ["null", "long", "string"]}}]}
          """,
          EVENT_ID,
          """
          {"type": "record", "name": "Event", "fields": [
            {"name": "at", "type": ["null", {"type": "long", "logicalType": "timestamp-millis"}]}]}
          """);

  private static final List<String> UNIONS =
      List.of(
          "{'event': {'Frozen': {'account': 'a'}}, 'amounts': [null, {'long': 5}, {'string': '5'}]}",
          "{'event': {'Closed': {'account': 'a'}}, 'amounts': []}");

  private RecordsWorkload() {}

  /** Writes the file that {@link RecordedRegistry} serves. */
  static void writeSchemas(Path file) throws IOException {
    Map<String, JsonObject> responses = new TreeMap<>();
    for (Map.Entry<String, JsonObject> fixture : RegistryFixtures.ALL.schemas().entrySet()) {
      JsonObject response = fixture.getValue().deepCopy();
      if (String.valueOf(response.get("schemaType")).contains("PROTOBUF")) {
        // Of the two Protobuf fixtures, only shop.proto imports another.
        String name =
            response.getAsJsonArray("references").isEmpty() ? "customer.proto" : "shop.proto";
        response.add(RecordedRegistry.SERIALIZED, response.get("schema"));
        response.addProperty(
            "schema", Files.readString(Path.of("src/test/resources/registry", name)));
      }
      responses.put(fixture.getKey(), response);
    }
    AVRO_SCHEMAS.forEach(
        (id, schema) ->
            responses
                .computeIfAbsent("/schemas/ids/" + id, path -> new JsonObject())
                .addProperty("schema", schema));
    Files.writeString(
        file,
        new GsonBuilder().disableHtmlEscaping().setPrettyPrinting().create().toJson(responses)
            + "\n");
  }

  static void fillBroker(KafkaBroker broker) throws IOException {
    try (Admin admin = broker.admin();
        var producer = producer(broker)) {
      KafkaTopics.create(admin, "encoded", 1);
      KafkaTopics.create(admin, "plain", 1);
      RecordsServer.EVENT_TIME_SOURCES.forEach(name -> KafkaTopics.create(admin, "by-" + name, 2));
      for (RegistryFixtures.Sample sample : RegistryFixtures.ALL.records()) {
        byte[] key = sample.key() ? sample.bytes() : null;
        byte[] value = sample.key() ? null : sample.bytes();
        var record = new ProducerRecord<>("encoded", 0, START_MS, key, value);
        sample
            .recordHeaders()
            .forEach(header -> record.headers().add(header.key(), header.value()));
        producer.send(record);
      }
      for (String json : UNIONS) {
        producer.send(new ProducerRecord<>("encoded", 0, START_MS, null, avro(UNIONS_ID, json)));
      }
      producer.send(deadLetter("Ada", 41));
      producer.send(deadLetter("Grace", 42));
    }
  }

  /** Returns a Customer of {@code plain.proto} without a schema ID, and with binary headers. */
  private static ProducerRecord<byte[], byte[]> deadLetter(String name, long number) {
    // StringValue has the same encoding.
    byte[] value = StringValue.of(name).toByteArray();
    var record = new ProducerRecord<byte[], byte[]>("plain", 0, START_MS, null, value);
    record.headers().add("kafka_dlt-original-offset", Longs.toByteArray(number));
    record.headers().add("tenant", Longs.toByteArray(number));
    return record;
  }

  /**
   * Produces one event per second to each event-time topic, a day after it happened. Every seventh
   * is 90 s late, and a few have no event time.
   */
  static void produceEvents(KafkaBroker broker, int fromSecond, int toSecond) throws IOException {
    try (var producer = producer(broker)) {
      for (int second = fromSecond; second < toSecond; second++) {
        long at = START_MS + (second - (second % 7 == 3 ? 90 : 0)) * 1000L;
        boolean timed = second % 250 != 249;
        String json = timed ? "{\"at\": " + at + "}" : "{}";
        producer.send(event("by-json", second, json.getBytes(UTF_8)));
        String union = timed ? "{'long': " + at + "}" : "null";
        producer.send(event("by-avro", second, avro(EVENT_ID, "{'at': " + union + "}")));
        var withHeader = event("by-header", second, null);
        if (timed) {
          withHeader.headers().add("at", String.valueOf(at).getBytes(UTF_8));
        }
        producer.send(withHeader);
      }
    }
  }

  private static ProducerRecord<byte[], byte[]> event(String topic, int second, byte[] value) {
    return new ProducerRecord<>(
        topic, second % 2, START_MS + (86_400L + second) * 1000, null, value);
  }

  /** Converts Avro's JSON encoding, with single quotes, to the registry's wire format. */
  private static byte[] avro(int id, String json) throws IOException {
    Schema schema = new Schema.Parser().parse(AVRO_SCHEMAS.get(id));
    Object datum =
        new GenericDatumReader<>(schema)
            .read(null, DecoderFactory.get().jsonDecoder(schema, json.replace('\'', '"')));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(ByteBuffer.allocate(5).put((byte) 0).putInt(id).array());
    new GenericDatumWriter<>(schema)
        .write(datum, EncoderFactory.get().directBinaryEncoder(bytes, null));
    return bytes.toByteArray();
  }

  static KafkaProducer<byte[], byte[]> producer(KafkaBroker broker) {
    return KafkaProducers.create(
        Map.of("bootstrap.servers", broker.bootstrapServers(), "batch.size", 2048),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }
}
