package io.whence.client;

import io.whence.v1.ReadRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A record of a window. As in Kafka's clients, a key, value or header value may be null.
 *
 * @param decodedKey with {@link Filter#decode}, the JSON of a key that has a schema
 * @param decodeError why the key or value could not be decoded
 */
public record LogRecord(
    String topic,
    int partition,
    long offset,
    Optional<Instant> time,
    Optional<Instant> eventTime,
    byte[] key,
    byte[] value,
    List<Header> headers,
    Optional<String> decodedKey,
    Optional<String> decodedValue,
    Optional<String> decodeError) {
  /** A record header. */
  public record Header(String key, byte[] value) {}

  static LogRecord of(String topic, int partition, ReadRecord record) {
    return new LogRecord(
        topic,
        partition,
        record.getInfo().getOffset(),
        Fields.time(record.getInfo()),
        Fields.time(record.hasEventTimeMs(), record.getEventTimeMs()),
        record.hasKey() ? record.getKey().toByteArray() : null,
        record.hasValue() ? record.getValue().toByteArray() : null,
        record.getHeadersList().stream()
            .map(
                each ->
                    new Header(
                        each.getKey(), each.hasValue() ? each.getValue().toByteArray() : null))
            .toList(),
        text(record.getDecodedKey().getJson()),
        text(record.getDecodedValue().getJson()),
        text(record.getDecodedValue().getError())
            .or(() -> text(record.getDecodedKey().getError())));
  }

  private static Optional<String> text(String field) {
    return field.isEmpty() ? Optional.empty() : Optional.of(field);
  }
}
