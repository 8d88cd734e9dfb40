package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import io.whence.record.SourceRecord.Header;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The inverse of {@link RecordDecoder}, for the keys or values that have one schema and one
 * framing. Thread-safe.
 */
public final class RecordEncoder {
  private static final int ID_PREFIX_BYTES = 5;

  private final SchemaText schema;
  private final Framing framing;
  private final PayloadReader reader;
  private final Function<DocumentNode, byte[]> writer;

  /**
   * The parts of a record that identify the schema of its key or value.
   *
   * @param prefix the bytes before the payload
   * @param apicurio whether the registry resolves the ID as an {@link SchemaId.Apicurio} ID
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record Framing(byte[] prefix, List<Header> headers, boolean isKey, boolean apicurio) {
    private FramedPayload parse(byte[] data) throws IOException {
      return FramedPayload.of(
              data, headers, isKey, apicurio ? ApicurioIds.GLOBAL : ApicurioIds.NONE)
          .orElseThrow(() -> new IOException("the record has no schema ID"));
    }
  }

  /**
   * Parses a schema.
   *
   * @throws IOException if the schema or the framing is invalid
   */
  public RecordEncoder(SchemaText schema, Framing framing) throws IOException {
    this.schema = schema;
    this.framing = framing;
    reader = schema.reader();
    FramedPayload frame = framing.parse(framing.prefix());
    Function<DocumentNode, byte[]> payloads =
        switch (schema.type()) {
          case SchemaText.AVRO -> avro(schema.avro(), frame);
          case SchemaText.PROTOBUF -> protobuf(schema.protobuf(), frame);
          default -> new JsonSchemaValidator(schema.text(), schema.references())::write;
        };
    writer = payloads.andThen(payload -> Bytes.concat(framing.prefix(), payload));
  }

  private static Function<DocumentNode, byte[]> avro(Schema type, FramedPayload frame)
      throws IOException {
    if (frame.isAvroJson()) {
      throw new IOException(
          "Avro's JSON encoding is not supported; export without --decode and edit the text");
    }
    return document -> AvroWriter.write(type, document, frame.omitsByteArrayLength());
  }

  private static Function<DocumentNode, byte[]> protobuf(ProtobufFiles files, FramedPayload frame)
      throws IOException {
    ProtobufWriter messages = new ProtobufWriter(files);
    if (frame.data().length != ID_PREFIX_BYTES) {
      Descriptor type = frame.readMessageType(files);
      return document -> messages.write(type, document);
    }
    // Older releases do not export the message indexes.
    return document -> {
      Alternatives types = new Alternatives(document);
      attemptEach(
          files.topLevelMessages(),
          types,
          type -> Bytes.concat(indexes(type), messages.write(type, document)));
      return types.only(
          "export the records again with this release, which records the message type");
    };
  }

  private static void attemptEach(
      List<Descriptor> types, Alternatives alternatives, Function<Descriptor, byte[]> encoder) {
    for (Descriptor type : types) {
      if (!type.getOptions().getMapEntry()) {
        alternatives.attempt(type.getFullName(), () -> encoder.apply(type));
        attemptEach(type.getNestedTypes(), alternatives, encoder);
      }
    }
  }

  /** Returns Confluent's message indexes, which are encoded like Avro integers. */
  private static byte[] indexes(Descriptor type) {
    List<Integer> indexes = new ArrayList<>();
    for (Descriptor level = type; level != null; level = level.getContainingType()) {
      indexes.add(0, level.getIndex());
    }
    if (!indexes.equals(List.of(0))) {
      indexes.add(0, indexes.size());
    }
    return AvroWriter.integers(indexes);
  }

  /**
   * Returns the framed bytes of a document.
   *
   * @param original the bytes from which the document was decoded, if they are known. They are
   *     returned if the document is unchanged.
   * @throws EncodingException if the document does not fit the schema, or fits in several ways
   */
  public byte[] encode(DocumentNode document, byte @Nullable [] original) {
    if (original != null && isEncodingOf(document, original)) {
      return original;
    } else if (original == null
        && framing.isKey()
        && schema.type().equals(SchemaText.JSON)
        && !hasOneSpelling(document)) {
      throw document.ambiguous(
          "the spaces and escapes of this JSON key are unknown, and other bytes would be another"
              + " key; export the records again with this release, or with --key-format base64");
    }
    return writer.apply(document);
  }

  private static boolean hasOneSpelling(DocumentNode json) {
    return json.json().toString().matches("\"?[\\w .:@-]*\"?");
  }

  private boolean isEncodingOf(DocumentNode document, byte[] data) {
    int length = framing.prefix().length;
    if (data.length < length || !Arrays.equals(data, 0, length, framing.prefix(), 0, length)) {
      return false;
    }
    for (boolean tagUnions : new boolean[] {false, true}) {
      byte[] decoded;
      try {
        decoded = DocumentWriter.convert(reader, framing.parse(data), tagUnions, true).json();
      } catch (IOException | RuntimeException corrupt) {
        return false;
      }
      if (document.isSameAs(JsonParser.parseString(new String(decoded, UTF_8)))) {
        return true;
      }
    }
    return false;
  }
}
