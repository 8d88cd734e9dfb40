package io.whence.decode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.google.gson.JsonParser;
import io.whence.model.HeapShare;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;

/** Collects the JSON of one payload, and what that JSON does not show. Not thread-safe. */
final class DocumentWriter extends JsonGeneratorDelegate {
  static final int MAX_DEPTH = 100;
  private static final long MAX_JSON_BYTES =
      Math.max(1 << 20, Math.min(16 << 20, HeapShare.RECORD.bytes()));
  private static final JsonFactory JSON_FACTORY =
      JsonFactory.builder()
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .build();

  private final BoundedBuffer buffer;
  private final boolean allowsLoss;
  private final BitSet typedStrings = new BitSet(0);

  private DocumentWriter(BoundedBuffer buffer, boolean allowsLoss) throws IOException {
    super(JSON_FACTORY.createGenerator(buffer));
    this.buffer = buffer;
    this.allowsLoss = allowsLoss;
  }

  static Decoded convert(
      PayloadReader reader, FramedPayload frame, boolean tagUnions, boolean allowsLoss)
      throws IOException {
    DocumentWriter json = new DocumentWriter(new BoundedBuffer(frame.payloadLength()), allowsLoss);
    try (json) {
      reader.read(frame, json, tagUnions);
    }
    byte[] bytes = json.buffer.bytes.toByteArray();
    return new Decoded(
        frame.schema(), bytes, "", frame.messageType(), frame.payloadOffset(), json.typedStrings);
  }

  /** Writes a number or a time as a string, which must be ASCII and need no escapes. */
  void writeTyped(String text) throws IOException {
    writeString(text);
    typedStrings.set(buffer.bytes.size() + getOutputBuffered() - text.length() - 2);
  }

  DocumentNode document() throws IOException {
    flush();
    var root = JsonParser.parseString(buffer.bytes.toString(StandardCharsets.UTF_8));
    return DocumentNode.root("value", root, new DocumentNode.Options(true, false));
  }

  /** Reports that encoding the document would not restore the payload's content. */
  void reportLoss(String cause) throws IOException {
    if (!allowsLoss) {
      throw new IOException(cause);
    }
  }

  /**
   * Limits the size of the JSON output, because a few bytes of Avro can encode billions of empty
   * array elements.
   */
  private static final class BoundedBuffer extends OutputStream {
    private final ByteArrayOutputStream bytes;

    BoundedBuffer(int expectedBytes) {
      bytes = new ByteArrayOutputStream(expectedBytes);
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      if ((long) bytes.size() + length > MAX_JSON_BYTES) {
        throw new IOException("the JSON document exceeds " + MAX_JSON_BYTES + " bytes");
      }
      bytes.write(source, offset, length);
    }
  }
}
