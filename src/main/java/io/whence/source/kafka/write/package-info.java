/**
 * Creates, appends to, trims and deletes the topics of a writable Kafka source.
 *
 * <p>Entry point: {@link io.whence.source.kafka.write.KafkaWriter}.
 */
@NullMarked
package io.whence.source.kafka.write;

import org.jspecify.annotations.NullMarked;
