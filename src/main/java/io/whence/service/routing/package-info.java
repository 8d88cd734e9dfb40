/**
 * Runs the searches of a log view on the Whence node that hosts the partition.
 *
 * <p>Entry point: {@link io.whence.service.routing.PeerReplicas}.
 */
@NullMarked
package io.whence.service.routing;

import org.jspecify.annotations.NullMarked;
