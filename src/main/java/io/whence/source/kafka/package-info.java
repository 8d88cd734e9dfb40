/**
 * The source that follows a Kafka cluster: topic discovery, confirmations and health.
 *
 * <p>Entry point: {@link io.whence.source.kafka.KafkaSource}.
 */
@NullMarked
package io.whence.source.kafka;

import org.jspecify.annotations.NullMarked;
