/**
 * The network layer under every raw Kafka request. Clients share this code but not their
 * connections, so a long poll cannot block a lookup and each keeps its own client ID and quota.
 *
 * <p>Entry point: {@link io.whence.kafka.client.ClientFactory}.
 */
@NullMarked
package io.whence.kafka.client;

import org.jspecify.annotations.NullMarked;
