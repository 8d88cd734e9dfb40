/**
 * Reads and writes Kafka's record batch format, version 2.
 *
 * <p>Entry point: {@link io.whence.record.RecordBatch}.
 */
@NullMarked
package io.whence.record;

import org.jspecify.annotations.NullMarked;
