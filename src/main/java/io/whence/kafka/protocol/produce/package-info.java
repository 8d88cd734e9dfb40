/**
 * Appends whole record batches with idempotent Produce requests.
 *
 * <p>Entry point: {@link io.whence.kafka.protocol.produce.BatchProducer}.
 */
@NullMarked
package io.whence.kafka.protocol.produce;

import org.jspecify.annotations.NullMarked;
