/**
 * Computes consumer lag in records and in time, and its trend.
 *
 * <p>Entry point: {@link io.whence.lag.LagMonitor}.
 */
@NullMarked
package io.whence.lag;

import org.jspecify.annotations.NullMarked;
