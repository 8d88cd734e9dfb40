/**
 * Computes consumer lag in records and in time.
 *
 * <p>Entry point: {@link io.whence.commit.lag.LagReader}.
 */
@NullMarked
package io.whence.commit.lag;

import org.jspecify.annotations.NullMarked;
