/**
 * Sends requests to the other nodes of a Whence cluster.
 *
 * <p>Entry point: {@link io.whence.service.peer.Peers}.
 */
@NullMarked
package io.whence.service.peer;

import org.jspecify.annotations.NullMarked;
