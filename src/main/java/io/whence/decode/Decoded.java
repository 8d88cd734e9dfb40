package io.whence.decode;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The result of decoding a key or value that has a schema. Either {@code json} is non-null or
 * {@code error} is non-empty, but not both. Immutable; callers must not modify the array or the
 * set.
 *
 * @param schema the schema ID, or null if the data has none that can be read
 * @param json a compact UTF-8 document
 * @param error the reason why decoding failed, or an empty string if it succeeded
 * @param messageType the full name of the Protobuf message type, or an empty string
 * @param prefixLength the number of bytes before the payload, or 0 if decoding failed
 * @param typedStrings the offsets in {@code json} of the strings that the schema defines as numbers
 *     or times
 */
@SuppressWarnings("ArrayRecordComponent")
public record Decoded(
    @Nullable SchemaId schema,
    byte @Nullable [] json,
    String error,
    String messageType,
    int prefixLength,
    BitSet typedStrings) {
  static Decoded failure(@Nullable SchemaId schema, String error) {
    return new Decoded(schema, null, error, "", 0, new BitSet(0));
  }
}
