/**
 * Shares commit results and reset plans among Whence nodes, and forwards commits between them.
 *
 * <p>Entry point: {@link io.whence.commit.kafka.cluster.StateTopic}.
 */
@NullMarked
package io.whence.commit.kafka.cluster;

import org.jspecify.annotations.NullMarked;
