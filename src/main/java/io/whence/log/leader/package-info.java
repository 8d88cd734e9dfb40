/**
 * The durable log that this server owns. Appends are fsynced before they become visible.
 *
 * <p>Entry point: {@link io.whence.log.leader.PartitionLog}.
 */
@NullMarked
package io.whence.log.leader;

import org.jspecify.annotations.NullMarked;
