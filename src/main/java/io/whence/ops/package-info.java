/**
 * Metrics and readiness checks.
 *
 * <p>Entry point: {@link io.whence.ops.Metric}.
 */
@NullMarked
package io.whence.ops;

import org.jspecify.annotations.NullMarked;
