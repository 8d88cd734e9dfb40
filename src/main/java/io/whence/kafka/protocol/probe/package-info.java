/**
 * Diagnoses a bootstrap address that a Kafka client could not use.
 *
 * <p>Entry point: {@link io.whence.kafka.protocol.probe.BootstrapProbe}.
 */
@NullMarked
package io.whence.kafka.protocol.probe;

import org.jspecify.annotations.NullMarked;
