/**
 * The Kafka requests of a commit, sent through Kafka's NetworkClient.
 *
 * <p>Entry point: {@link io.whence.commit.kafka.protocol.ProtocolClient}.
 */
@NullMarked
package io.whence.commit.kafka.protocol;

import org.jspecify.annotations.NullMarked;
