/**
 * The compressed in-memory time index of a segment.
 *
 * <p>Entry point: {@link io.whence.timeline.SegmentTimeline}.
 */
@NullMarked
package io.whence.timeline;

import org.jspecify.annotations.NullMarked;
