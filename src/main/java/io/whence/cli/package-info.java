/**
 * The command line, with its topic and lookup commands.
 *
 * <p>Entry point: {@link io.whence.cli.Whence}.
 */
@NullMarked
package io.whence.cli;

import org.jspecify.annotations.NullMarked;
