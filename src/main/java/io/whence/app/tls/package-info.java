/**
 * Loads, validates and reloads the server's TLS certificates.
 *
 * <p>Entry point: {@link io.whence.app.tls.ServerCredentials}.
 */
@NullMarked
package io.whence.app.tls;

import org.jspecify.annotations.NullMarked;
