/**
 * Serves the public API over the Connect protocol, and the web console's files.
 *
 * <p>Entry point: {@link io.whence.http.HttpApi}.
 */
@NullMarked
package io.whence.http;

import org.jspecify.annotations.NullMarked;
