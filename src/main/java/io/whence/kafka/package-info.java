/**
 * Kafka client setup and error handling shared by replication and group offsets.
 *
 * <p>Entry point: {@link io.whence.kafka.RetryPolicy}.
 */
@NullMarked
package io.whence.kafka;

import org.jspecify.annotations.NullMarked;
