/**
 * Turns Schema Registry keys and values (Avro, Protobuf and JSON Schema) into JSON, and reads the
 * event time inside a record.
 *
 * <p>Entry point: {@link io.whence.decode.RecordDecoder}.
 */
@NullMarked
package io.whence.decode;

import org.jspecify.annotations.NullMarked;
