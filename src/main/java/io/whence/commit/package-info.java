/**
 * The interface to committed group offsets, and its value types.
 *
 * <p>Entry point: {@link io.whence.commit.GroupOffsets}.
 */
@NullMarked
package io.whence.commit;

import org.jspecify.annotations.NullMarked;
