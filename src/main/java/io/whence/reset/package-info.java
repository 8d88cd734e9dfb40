/**
 * Plans and applies group offset resets.
 *
 * <p>Entry point: {@link io.whence.reset.ResetPlanner}.
 */
@NullMarked
package io.whence.reset;

import org.jspecify.annotations.NullMarked;
