/**
 * Group offsets stored in a Kafka cluster.
 *
 * <p>Entry point: {@link io.whence.commit.kafka.KafkaGroupOffsets}.
 */
@NullMarked
package io.whence.commit.kafka;

import org.jspecify.annotations.NullMarked;
