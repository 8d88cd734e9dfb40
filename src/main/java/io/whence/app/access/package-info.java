/**
 * Loads and reloads the access policy, and connects the audit log to a file or the server log.
 *
 * <p>Entry point: {@link io.whence.app.access.AccessLifecycle}.
 */
@NullMarked
package io.whence.app.access;

import org.jspecify.annotations.NullMarked;
