/**
 * Request validation, time parsing and protobuf conversions shared by operations.
 *
 * <p>Entry point: {@link io.whence.service.request.QueryChecks}.
 */
@NullMarked
package io.whence.service.request;

import org.jspecify.annotations.NullMarked;
