/**
 * The command that prints the records of a time window.
 *
 * <p>Entry point: {@link io.whence.cli.export.ExportCommand}.
 */
@NullMarked
package io.whence.cli.export;

import org.jspecify.annotations.NullMarked;
