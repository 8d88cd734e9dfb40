/**
 * The commands that select and print records.
 *
 * <p>Entry point: {@link io.whence.cli.export.ExportCommand}.
 */
@NullMarked
package io.whence.cli.export;

import org.jspecify.annotations.NullMarked;
