package io.whence.cli.export;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.whence.v1.ExportRange;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordHeader;
import io.whence.v1.RecordInfo;
import java.io.BufferedOutputStream;
import java.io.Flushable;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/** Writes records as JSON Lines or raw values. Thread safety: single-writer. */
final class RecordPrinter implements RecordSink, Flushable {
  enum Format {
    jsonl,
    raw
  }

  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  private final OutputStream out;
  private final JsonGenerator json;
  private final Format format;
  private byte[] scratch = new byte[0];

  RecordPrinter(OutputStream target, Format format) throws IOException {
    this.out = new BufferedOutputStream(target, 64 << 10);
    this.json = new JsonFactory().setRootValueSeparator(null).createGenerator(out);
    this.format = format;
  }

  @Override
  public void accept(ExportRange range, ReadRecord record) throws IOException {
    if (format == Format.raw) {
      record.getValue().writeTo(out);
      out.write('\n');
      return;
    }
    RecordInfo info = record.getInfo();
    json.writeStartObject();
    json.writeStringField("topic", range.getTopic());
    json.writeNumberField("partition", range.getPartition());
    json.writeNumberField("offset", info.getOffset());
    json.writeNumberField("timestamp", info.getTimestampMs());
    json.writeStringField("time", TIME.format(Instant.ofEpochMilli(info.getTimestampMs())));
    writeBytes("key", record.hasKey(), record.getKey());
    writeBytes("value", record.hasValue(), record.getValue());
    json.writeArrayFieldStart("headers");
    for (RecordHeader header : record.getHeadersList()) {
      json.writeStartObject();
      writeBytes("key", true, header.getKeyBytes());
      writeBytes("value", header.hasValue(), header.getValue());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
    json.writeRaw('\n');
  }

  private void writeBytes(String name, boolean present, ByteString bytes) throws IOException {
    json.writeFieldName(name);
    if (scratch.length < bytes.size()) {
      scratch = new byte[bytes.size()];
    }
    bytes.copyTo(scratch, 0);
    if (!present) {
      json.writeNull();
    } else if (bytes.isValidUtf8()) {
      json.writeUTF8String(scratch, 0, bytes.size());
    } else {
      json.writeStartObject();
      json.writeFieldName("base64");
      json.writeBinary(scratch, 0, bytes.size());
      json.writeEndObject();
    }
  }

  @Override
  public void flush() throws IOException {
    json.flush();
  }
}
