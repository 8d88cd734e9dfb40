/**
 * Plans and applies group offset resets.
 *
 * <p>Entry point: {@link io.whence.commit.reset.ResetPlanner}.
 */
@NullMarked
package io.whence.commit.reset;

import org.jspecify.annotations.NullMarked;
