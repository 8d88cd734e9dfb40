/**
 * File access, checkpoint files and storage events.
 *
 * <p>Entry point: {@link io.whence.log.file.SegmentFile}.
 */
@NullMarked
package io.whence.log.file;

import org.jspecify.annotations.NullMarked;
