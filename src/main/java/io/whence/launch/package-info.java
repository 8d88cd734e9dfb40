/**
 * Prepares the server process before Quarkus starts: command-line options and plugin jars.
 *
 * <p>Entry point: {@link io.whence.launch.ServerMain}.
 */
@NullMarked
package io.whence.launch;

import org.jspecify.annotations.NullMarked;
