/**
 * Searches one partition by timestamp, window or offset.
 *
 * <p>Entry point: {@link io.whence.resolve.LogResolver}.
 */
@NullMarked
package io.whence.resolve;

import org.jspecify.annotations.NullMarked;
