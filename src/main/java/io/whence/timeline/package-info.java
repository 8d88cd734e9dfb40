/**
 * The compressed time index of a segment, in memory or in a file.
 *
 * <p>Entry point: {@link io.whence.timeline.SegmentTimeline}.
 */
@NullMarked
package io.whence.timeline;

import org.jspecify.annotations.NullMarked;
