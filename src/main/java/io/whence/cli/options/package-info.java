/**
 * Options shared by commands, and the gRPC client they configure.
 *
 * <p>Entry point: {@link io.whence.cli.options.ServerOptions}.
 */
@NullMarked
package io.whence.cli.options;

import org.jspecify.annotations.NullMarked;
