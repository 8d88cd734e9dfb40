package io.whence.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.ReadRecord;
import io.whence.v1.ReadRequest;
import io.whence.v1.TopicSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Helps the user correct a wrong field name in --event-time by listing the fields of one record in
 * the syntax of that option.
 */
final class RecordFields {
  private static final int MAX_FIELDS = 20;
  private static final int MAX_DEPTH = 4;
  private static final int MAX_FIELD_WIDTH = 80;

  private RecordFields() {}

  /** Prints the fields of one record if no sampled record has a usable event time. */
  static void printHint(
      Client client, TopicSummary topic, EventTimeReport report, OutputOptions output) {
    List<EventTimeSample> samples = report.samples();
    // A sample has one difference (timestamp minus event time) per record with a usable event time.
    if (samples.isEmpty() || samples.stream().anyMatch(sample -> !sample.differences().isEmpty())) {
      return;
    }
    ReadRequest firstRecordRequest =
        ReadRequest.newBuilder()
            .setSource(topic.getSource())
            .setTopic(topic.getTopic())
            .setPartition(samples.get(0).partition())
            .setMaxRecords(1)
            .build();
    List<String> fields = list(client, firstRecordRequest, report.spec());
    if (!fields.isEmpty()) {
      output.note("the first record's fields include " + String.join(", ", fields));
    }
  }

  /**
   * Reads a record and lists its headers, key fields or value fields, according to the prefix of
   * {@code spec}. The list is empty if the record cannot be read as JSON.
   */
  private static List<String> list(Client client, ReadRequest request, String spec) {
    String prefix = spec.strip().replaceFirst("(?s):.*", ":");
    List<String> fields = new ArrayList<>();
    read(client, request).ifPresent(record -> addFields(record, prefix, fields));
    if (fields.isEmpty() && !prefix.equals("header:")) {
      ReadRequest decodeRequest =
          request.toBuilder().setDecode(true).setKeepRawKeys(!prefix.equals("key:")).build();
      read(client, decodeRequest).ifPresent(record -> addFields(record, prefix, fields));
    }
    return fields.stream()
        .distinct()
        .limit(MAX_FIELDS)
        .map(field -> DisplayText.truncate(field, MAX_FIELD_WIDTH))
        .toList();
  }

  private static Optional<ReadRecord> read(Client client, ReadRequest request) {
    try {
      return client.log(log -> log.read(request)).getRecordsList().stream().findFirst();
    } catch (CallFailedException e) {
      // Decoding fails if no schema registry is configured. Ignore the failure, because the field
      // list is only a hint.
      return Optional.empty();
    }
  }

  private static void addFields(ReadRecord record, String prefix, List<String> fields) {
    if (prefix.equals("header:")) {
      record.getHeadersList().forEach(header -> fields.add(prefix + header.getKey()));
      return;
    }
    boolean inKey = prefix.equals("key:");
    String decoded = (inKey ? record.getDecodedKey() : record.getDecodedValue()).getJson();
    String json =
        decoded.isEmpty() ? (inKey ? record.getKey() : record.getValue()).toStringUtf8() : decoded;
    try {
      if (JsonParser.parseString(json) instanceof JsonObject document) {
        addPointers(document, prefix, 0, fields);
      }
    } catch (JsonParseException e) {
      // Data that is not JSON has no fields.
    }
  }

  /** Adds the JSON Pointer of each string or number in {@code element} to {@code fields}. */
  private static void addPointers(
      JsonElement element, String pointer, int depth, List<String> fields) {
    if (element instanceof JsonObject object && depth < MAX_DEPTH) {
      for (String name : object.keySet()) {
        String segment = name.replace("~", "~0").replace("/", "~1");
        addPointers(object.get(name), pointer + "/" + segment, depth + 1, fields);
      }
    } else if (element.isJsonPrimitive() && !element.getAsJsonPrimitive().isBoolean()) {
      fields.add(pointer);
    }
  }
}
