/**
 * Loads timelines (the exact time indexes of segments) into memory, up to a memory limit.
 *
 * <p>Entry point: {@link io.whence.log.preload.Preload}.
 */
@NullMarked
package io.whence.log.preload;

import org.jspecify.annotations.NullMarked;
