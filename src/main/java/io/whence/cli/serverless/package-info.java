/**
 * Runs the service layer inside the CLI, for commands without a server.
 *
 * <p>Entry point: {@link io.whence.cli.serverless.LocalChannel}.
 */
@NullMarked
package io.whence.cli.serverless;

import org.jspecify.annotations.NullMarked;
