/**
 * Loads timelines into memory within a budget.
 *
 * <p>Entry point: {@link io.whence.log.preload.Preload}.
 */
@NullMarked
package io.whence.log.preload;

import org.jspecify.annotations.NullMarked;
