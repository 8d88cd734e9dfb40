/**
 * The state of followed partitions, their start offsets and ListOffsets requests to leaders.
 *
 * <p>Entry point: {@link io.whence.source.kafka.replica.FollowedPartition}.
 */
@NullMarked
package io.whence.source.kafka.replica;

import org.jspecify.annotations.NullMarked;
