/**
 * Authenticates callers and defines the access policy, independently of the transport.
 *
 * <p>Entry point: {@link io.whence.auth.Authenticator}.
 */
@NullMarked
package io.whence.auth;

import org.jspecify.annotations.NullMarked;
