package io.whence.cli.export;

import io.whence.cli.output.TimeDisplay;
import io.whence.text.NumericHeaders;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordHeader;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Formats headers for tables, with {@link NumericHeaders} as numbers. */
final class HeaderText {
  private HeaderText() {}

  static String value(RecordHeader header, RecordStyle style, TimeDisplay times) {
    OptionalLong number = style.base64() ? OptionalLong.empty() : number(header);
    if (number.isPresent()) {
      boolean isTime = header.getKey().endsWith("timestamp") && number.getAsLong() >= 0;
      return number.getAsLong() + (isTime ? " (" + times.text(number.getAsLong()) + ")" : "");
    }
    ByteFormat format = style.of(header.getValue());
    return (format == ByteFormat.TEXT || style.base64() ? "" : "base64 ")
        + format.format(header.getValue());
  }

  /** Returns where a Spring dead letter came from, such as {@code orders-3 offset 42}. */
  static Optional<String> origin(ReadRecord record) {
    for (String prefix : List.of("kafka_dlt-original-", "kafka_original-", "x-original-")) {
      Optional<String> topic = first(record, prefix + "topic");
      Optional<String> partition = first(record, prefix + "partition");
      Optional<String> offset = first(record, prefix + "offset");
      if (topic.isPresent() && offset.isPresent()) {
        return Optional.of(
            topic.get()
                + partition.map(number -> "-" + number).orElse("")
                + " offset "
                + offset.get());
      }
    }
    return Optional.empty();
  }

  /** Spring appends these headers each time that a record fails, so the first is the origin. */
  private static Optional<String> first(ReadRecord record, String name) {
    return record.getHeadersList().stream()
        .filter(header -> header.getKey().equals(name))
        .findFirst()
        .map(
            header -> {
              OptionalLong number = number(header);
              return number.isPresent()
                  ? Long.toString(number.getAsLong())
                  : header.getValue().toStringUtf8();
            });
  }

  static OptionalLong number(RecordHeader header) {
    return NumericHeaders.read(header.getKey(), header.getValue().toByteArray());
  }
}
