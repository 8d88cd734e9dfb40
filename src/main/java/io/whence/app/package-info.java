/**
 * Wires the server together, and opens and closes its sources.
 *
 * <p>Entry point: {@link io.whence.app.ServerLifecycle}.
 */
@NullMarked
package io.whence.app;

import org.jspecify.annotations.NullMarked;
