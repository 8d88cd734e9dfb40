/**
 * Sets up the connections of all Kafka clients, with current credentials and a response size limit.
 *
 * <p>Entry point: {@link io.whence.kafka.connection.KafkaClients}.
 */
@NullMarked
package io.whence.kafka.connection;

import org.jspecify.annotations.NullMarked;
