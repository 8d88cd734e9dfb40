/**
 * Writable segments with their recovery and compaction, shared by leader and follower logs.
 *
 * <p>Entry point: {@link io.whence.log.segment.LogSegment}.
 */
@NullMarked
package io.whence.log.segment;

import org.jspecify.annotations.NullMarked;
