package io.whence.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.google.protobuf.ByteString;
import io.whence.cli.csv.CsvTable;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.DecodeSettings;
import io.whence.v1.DecodedData;
import io.whence.v1.ExportRange;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordHeader;
import io.whence.v1.RecordInfo;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Flushable;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.StringJoiner;

/** Writes records as JSON Lines, raw values or CSV. Not thread-safe. */
final class RecordPrinter implements RecordSink, Flushable {
  enum Format {
    jsonl,
    raw,
    csv
  }

  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  private static final JsonFactory JSON_FACTORY =
      JsonFactory.builder().disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM).build();

  private final DecodeFailures failures;
  private final OutputStream out;
  private final JsonGenerator jsonGenerator;
  private final Format format;
  private final RecordStyle style;
  private final boolean decodingEnabled;
  private final boolean taggedUnions;
  private final boolean printsEventTimes;
  private final TimeDisplay csvTimes;
  private final OutputOptions output;
  private byte[] scratch = new byte[0];

  RecordPrinter(
      OutputStream target,
      Format format,
      DecodeOptions decoding,
      boolean base64,
      boolean includeEventTimes,
      TimeDisplay csvTimes,
      OutputOptions output)
      throws IOException {
    OutputStream buffered = new BufferedOutputStream(target, 64 << 10);
    this.out =
        format == Format.jsonl && output.isTerminal() ? new TerminalJsonLines(buffered) : buffered;
    this.jsonGenerator = JSON_FACTORY.createGenerator(out).setRootValueSeparator(null);
    this.format = format;
    this.taggedUnions = decoding.settings().map(DecodeSettings::getTagUnions).orElse(false);
    this.failures = new DecodeFailures(decoding);
    this.decodingEnabled = decoding.decodes();
    this.style =
        new RecordStyle(decoding.keyFormat(), base64, format == Format.jsonl && !decodingEnabled);
    this.printsEventTimes = includeEventTimes;
    this.csvTimes = csvTimes;
    this.output = output;
    if (format == Format.csv) {
      writeLine(
          "topic,partition,offset,timestamp,time,key,key_encoding,value,value_encoding,headers"
              + (decodingEnabled ? ",key_schema_id,value_schema_id,error" : "")
              + (printsEventTimes ? ",event_timestamp,event_time,event_time_error" : ""));
    }
  }

  @Override
  public void accept(ExportRange range, ReadRecord record) throws IOException {
    failures.add(range.getTopic(), range.getPartition(), record);
    switch (format) {
      case jsonl -> writeJson(range, record);
      case csv -> writeCsv(range, record);
      case raw -> {
        if (isDecoded(record.getDecodedValue())) {
          record.getDecodedValue().getJsonBytes().writeTo(out);
        } else if (style.base64()) {
          out.write(ByteFormat.BASE64.format(record.getValue()).getBytes(UTF_8));
        } else {
          record.getValue().writeTo(out);
        }
        out.write('\n');
      }
    }
  }

  private static boolean isDecoded(DecodedData data) {
    return !data.getJsonBytes().isEmpty();
  }

  private void writeJson(ExportRange range, ReadRecord record) throws IOException {
    RecordInfo info = record.getInfo();
    jsonGenerator.writeStartObject();
    jsonGenerator.writeStringField("topic", range.getTopic());
    jsonGenerator.writeNumberField("partition", range.getPartition());
    jsonGenerator.writeNumberField("offset", info.getOffset());
    writeTime("timestamp", "time", info.hasTimestampMs(), info.getTimestampMs());
    if (printsEventTimes) {
      writeTime("eventTimestamp", "eventTime", record.hasEventTimeMs(), record.getEventTimeMs());
      if (!record.hasEventTimeMs()) {
        jsonGenerator.writeStringField("eventTimeError", record.getEventTimeProblem());
      }
    }
    writeData("key", record, record.hasKey(), record.getKey(), record.getDecodedKey());
    writeData("value", record, record.hasValue(), record.getValue(), record.getDecodedValue());
    jsonGenerator.writeFieldName("headers");
    writeHeaders(jsonGenerator, record);
    jsonGenerator.writeEndObject();
    jsonGenerator.writeRaw('\n');
  }

  private void writeTime(String numberField, String textField, boolean present, long epochMs)
      throws IOException {
    if (present) {
      jsonGenerator.writeNumberField(numberField, epochMs);
      jsonGenerator.writeStringField(textField, TIME.format(Instant.ofEpochMilli(epochMs)));
    } else {
      jsonGenerator.writeNullField(numberField);
      jsonGenerator.writeNullField(textField);
    }
  }

  private void writeData(
      String name, ReadRecord record, boolean present, ByteString bytes, DecodedData data)
      throws IOException {
    jsonGenerator.writeFieldName(name);
    if (isDecoded(data)) {
      // The decoded data is already UTF-8 JSON, so write it directly to the stream. The empty raw
      // value makes the generator write the colon after the field name.
      jsonGenerator.writeRawValue("");
      jsonGenerator.flush();
      data.getJsonBytes().writeTo(out);
    } else if (present) {
      writeBytes(jsonGenerator, bytes, name.equals("key") ? style.ofKey(bytes) : style.of(bytes));
    } else {
      jsonGenerator.writeNull();
    }
    if (data.getSchemaId() != 0) {
      jsonGenerator.writeNumberField(
          name.equals("key") ? "keySchemaId" : "valueSchemaId", data.getSchemaId());
    } else if (!data.getSchemaGuid().isEmpty()) {
      jsonGenerator.writeStringField(name + "SchemaGuid", data.getSchemaGuid());
    }
    if (isDecoded(data)) {
      FramingFields.write(jsonGenerator, name, record, taggedUnions);
    }
    if (!data.getError().isEmpty()) {
      jsonGenerator.writeStringField(name + "Error", data.getError());
    }
  }

  private void writeHeaders(JsonGenerator json, ReadRecord record) throws IOException {
    json.writeStartArray();
    for (RecordHeader header : record.getHeadersList()) {
      json.writeStartObject();
      json.writeFieldName("key");
      writeBytes(json, header.getKeyBytes(), ByteFormat.TEXT);
      json.writeFieldName("value");
      if (header.hasValue()) {
        writeBytes(json, header.getValue(), style.of(header.getValue()));
      } else {
        json.writeNull();
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void writeBytes(JsonGenerator json, ByteString bytes, ByteFormat encoding)
      throws IOException {
    if (scratch.length < bytes.size()) {
      scratch = new byte[bytes.size()];
    }
    bytes.copyTo(scratch, 0);
    if (encoding == ByteFormat.TEXT) {
      json.writeUTF8String(scratch, 0, bytes.size());
      return;
    }
    json.writeStartObject();
    if (encoding == ByteFormat.BASE64) {
      json.writeFieldName("base64");
      json.writeBinary(scratch, 0, bytes.size());
    } else {
      json.writeStringField(encoding.toString(), encoding.format(bytes));
    }
    json.writeEndObject();
  }

  private void writeCsv(ExportRange range, ReadRecord record) throws IOException {
    RecordInfo info = record.getInfo();
    StringJoiner row = new StringJoiner(",");
    row.add(cell(range.getTopic())).add(range.getPartition() + "," + info.getOffset());
    row.add(timeCells(info.hasTimestampMs(), info.getTimestampMs()));
    ByteString key = record.getKey();
    ByteString value = record.getValue();
    row.add(
        record.hasKey()
            ? dataAndEncodingCells(key, style.ofKey(key), record.getDecodedKey())
            : ",null");
    row.add(
        record.hasValue()
            ? dataAndEncodingCells(value, style.of(value), record.getDecodedValue())
            : ",null");
    ByteArrayOutputStream headers = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON_FACTORY.createGenerator(headers)) {
      writeHeaders(json, record);
    }
    row.add(cell(headers.toString(UTF_8)));
    if (decodingEnabled) {
      row.add(schema(record.getDecodedKey())).add(schema(record.getDecodedValue()));
      row.add(cell(DecodeFailures.errorMessage(record)));
    }
    if (printsEventTimes) {
      row.add(timeCells(record.hasEventTimeMs(), record.getEventTimeMs()));
      row.add(cell(record.getEventTimeProblem()));
    }
    writeLine(row.toString());
  }

  private String timeCells(boolean present, long epochMs) {
    return present ? epochMs + "," + cell(csvTimes.text(epochMs)) : ",";
  }

  /** Returns two CSV cells: the key or value, and the name of its encoding. */
  private String dataAndEncodingCells(ByteString bytes, ByteFormat encoding, DecodedData data) {
    return isDecoded(data)
        ? cell(data.getJson()) + ",json"
        : cell(encoding.format(bytes)) + "," + encoding;
  }

  private String schema(DecodedData data) {
    return data.getSchemaId() == 0 ? cell(data.getSchemaGuid()) : "" + data.getSchemaId();
  }

  private String cell(String text) {
    return CsvTable.textCell(output.isTerminal() ? DisplayText.printable(text) : text);
  }

  private void writeLine(String line) throws IOException {
    out.write(line.getBytes(UTF_8));
    out.write('\n');
  }

  @Override
  public void flush() throws IOException {
    jsonGenerator.flush();
    out.flush();
  }

  /** Flushes the output, and warns about records that could not be decoded. */
  void finish() throws IOException {
    flush();
    failures.report(output);
  }
}
