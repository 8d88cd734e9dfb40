/**
 * Enforces the access policy and writes the audit log. Handlers reach sources and group offsets
 * only through this package's per-call views.
 *
 * <p>Entry point: {@link io.whence.service.access.AccessControl}.
 */
@NullMarked
package io.whence.service.access;

import org.jspecify.annotations.NullMarked;
