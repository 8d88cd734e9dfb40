/**
 * The Netty gRPC server with its health status, tracing and drain.
 *
 * <p>Entry point: {@link io.whence.app.server.WhenceServerProvider}.
 */
@NullMarked
package io.whence.app.server;

import org.jspecify.annotations.NullMarked;
