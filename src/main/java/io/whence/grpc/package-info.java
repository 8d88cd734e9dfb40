/**
 * The gRPC transport: service stubs, status mapping and flow control.
 *
 * <p>Entry point: {@link io.whence.grpc.ResolverGrpcService}.
 */
@NullMarked
package io.whence.grpc;

import org.jspecify.annotations.NullMarked;
