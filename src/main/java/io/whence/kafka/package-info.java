/**
 * Kafka client setup and error handling shared by replication and group offsets.
 *
 * <p>Entry point: {@link io.whence.kafka.ReconnectingAdmin}.
 */
@NullMarked
package io.whence.kafka;

import org.jspecify.annotations.NullMarked;
