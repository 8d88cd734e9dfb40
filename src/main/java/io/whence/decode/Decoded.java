package io.whence.decode;

import org.jspecify.annotations.Nullable;

/**
 * The result of decoding a key or value that has a schema ID. Exactly one of {@code json} and
 * {@code error} is set. Immutable; callers must not modify the array.
 *
 * @param schema null if the schema header is malformed
 * @param json a compact UTF-8 document
 * @param error why the bytes cannot be decoded, or empty
 */
@SuppressWarnings("ArrayRecordComponent")
public record Decoded(@Nullable SchemaId schema, byte @Nullable [] json, String error) {}
