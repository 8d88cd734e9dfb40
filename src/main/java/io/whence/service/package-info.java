/**
 * The operations behind all RPCs, independent of gRPC and Quarkus. Requests and responses are
 * protobuf messages.
 *
 * <p>Entry point: {@link io.whence.service.Operations}.
 */
@NullMarked
package io.whence.service;

import org.jspecify.annotations.NullMarked;
