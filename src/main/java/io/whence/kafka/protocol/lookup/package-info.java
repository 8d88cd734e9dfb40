/**
 * Sends ListOffsets and sessionless Fetch requests to partition leaders.
 *
 * <p>Entry point: {@link io.whence.kafka.protocol.lookup.LeaderClient}.
 */
@NullMarked
package io.whence.kafka.protocol.lookup;

import org.jspecify.annotations.NullMarked;
