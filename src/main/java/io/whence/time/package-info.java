/**
 * Parses times, durations and time zones as people type and paste them. Uses only the JDK.
 *
 * <p>Entry point: {@link io.whence.time.TimeParser}.
 */
@NullMarked
package io.whence.time;

import org.jspecify.annotations.NullMarked;
