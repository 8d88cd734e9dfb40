/**
 * The network layer for the Kafka protocol requests that Whence sends directly. Each kind of client
 * has its own connections, client ID and quota, so a long-polling Fetch cannot block a lookup.
 *
 * <p>Entry point: {@link io.whence.kafka.client.ClientFactory}.
 */
@NullMarked
package io.whence.kafka.client;

import org.jspecify.annotations.NullMarked;
