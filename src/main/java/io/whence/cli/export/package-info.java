/**
 * The commands that print records and copy them to another topic.
 *
 * <p>Entry point: {@link io.whence.cli.export.ExportCommand}.
 */
@NullMarked
package io.whence.cli.export;

import org.jspecify.annotations.NullMarked;
