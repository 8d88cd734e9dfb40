package io.whence.decode;

import org.jspecify.annotations.Nullable;

/**
 * The result of decoding a key or value that has a schema ID. Either {@code json} is non-null or
 * {@code error} is non-empty, but not both. Immutable; callers must not modify the array.
 *
 * @param schema the schema ID, or null if the record header that contains the ID is malformed
 * @param json a compact UTF-8 document
 * @param error the reason why decoding failed, or an empty string if it succeeded
 */
@SuppressWarnings("ArrayRecordComponent")
public record Decoded(@Nullable SchemaId schema, byte @Nullable [] json, String error) {}
