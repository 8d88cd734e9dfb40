package io.whence.cli.export;

import com.google.protobuf.ByteString;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.v1.ReadRecord;

/** Counts printed records that could not be decoded, or had no schema. Not thread-safe. */
final class DecodeFailures {
  /** Apicurio's prefix: the magic byte, and the high half of an eight-byte ID. */
  private static final ByteString LONG_ID_PREFIX = ByteString.copyFrom(new byte[5]);

  private final boolean decodes;
  private long count;
  private String firstFailure = "";
  private long withoutSchemaCount;
  private boolean resemblesApicurio = true;

  DecodeFailures(DecodeOptions options) {
    this.decodes = options.decodes();
  }

  /**
   * Returns the error from decoding the record's value or key, or an empty string if neither
   * failed. If both failed, returns the value's error.
   */
  static String errorMessage(ReadRecord record) {
    String value = record.getDecodedValue().getError();
    String key = record.getDecodedKey().getError();
    if (!value.isEmpty()) {
      return "value: " + value;
    }
    return key.isEmpty() ? "" : "key: " + key;
  }

  void add(String topic, int partition, ReadRecord record) {
    if (decodes && !record.hasDecodedValue() && isBinary(record.getValue())) {
      withoutSchemaCount++;
      resemblesApicurio &= record.getValue().startsWith(LONG_ID_PREFIX);
    }
    String error = errorMessage(record);
    if (!error.isEmpty() && count++ == 0) {
      firstFailure =
          "%s partition %s offset %s, %s%s"
              .formatted(
                  topic,
                  partition,
                  record.getInfo().getOffset(),
                  error,
                  error.startsWith("key") ? "; for plain binary keys, set --key-format" : "");
    }
  }

  private static boolean isBinary(ByteString value) {
    for (ByteString.ByteIterator bytes = value.iterator(); bytes.hasNext(); ) {
      byte next = bytes.nextByte();
      if (next >= 0 && next < ' ' && next != '\t' && next != '\n' && next != '\r') {
        return true;
      }
    }
    return !value.isValidUtf8();
  }

  void report(OutputOptions output) {
    if (withoutSchemaCount > 0) {
      output.warn(
          "did not decode %s without a schema ID; %s"
              .formatted(
                  Plurals.count(withoutSchemaCount, "binary value"),
                  resemblesApicurio
                      ? "for Apicurio's 8-byte IDs, use a registry URL that ends in /apis/ccompat/v7"
                      : "for plain Avro or Protobuf, add --schema FILE"));
    }
    if (count > 0) {
      output.warn(
          "could not decode "
              + Plurals.count(count, "record")
              + " and printed the bytes instead; the first is "
              + firstFailure);
    }
  }
}
