/**
 * Commit results and plans that the nodes of a cluster share, and commit forwarding.
 *
 * <p>Entry point: {@link io.whence.commit.kafka.cluster.StateTopic}.
 */
@NullMarked
package io.whence.commit.kafka.cluster;

import org.jspecify.annotations.NullMarked;
