/**
 * Computes consumer lag in records and in time, and its trend.
 *
 * <p>Entry point: {@link io.whence.commit.lag.LagMonitor}.
 */
@NullMarked
package io.whence.commit.lag;

import org.jspecify.annotations.NullMarked;
