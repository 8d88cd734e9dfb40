/**
 * The blocking Kafka requests of offset commits and of the state topic.
 *
 * <p>Entry point: {@link io.whence.kafka.protocol.commit.ProtocolClient}.
 */
@NullMarked
package io.whence.kafka.protocol.commit;

import org.jspecify.annotations.NullMarked;
