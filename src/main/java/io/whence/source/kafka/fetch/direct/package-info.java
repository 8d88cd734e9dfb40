/**
 * Sends ListOffsets and sessionless Fetch requests to partition leaders.
 *
 * <p>Entry point: {@link io.whence.source.kafka.fetch.direct.LeaderClient}.
 */
@NullMarked
package io.whence.source.kafka.fetch.direct;

import org.jspecify.annotations.NullMarked;
