/**
 * Commit results and plans that the nodes of a cluster share, and commit forwarding.
 *
 * <p>Entry point: {@link io.whence.commit.kafka.shared.StateTopic}.
 */
@NullMarked
package io.whence.commit.kafka.shared;

import org.jspecify.annotations.NullMarked;
