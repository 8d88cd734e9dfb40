/**
 * The local replica of a Kafka partition, stored without keys and values.
 *
 * <p>Entry point: {@link io.whence.log.follower.FollowedLog}.
 */
@NullMarked
package io.whence.log.follower;

import org.jspecify.annotations.NullMarked;
