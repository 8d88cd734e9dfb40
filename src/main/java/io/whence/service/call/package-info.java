/**
 * Admits requests, schedules them on event loops and workers, and enforces deadlines.
 *
 * <p>Entry point: {@link io.whence.service.call.Dispatcher}.
 */
@NullMarked
package io.whence.service.call;

import org.jspecify.annotations.NullMarked;
