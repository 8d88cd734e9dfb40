/**
 * Builds, stores and caches segment indexes.
 *
 * <p>Entry point: {@link io.whence.log.index.SegmentIndex}.
 */
@NullMarked
package io.whence.log.index;

import org.jspecify.annotations.NullMarked;
