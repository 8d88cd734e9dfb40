/**
 * Terminal output, error messages and exit codes.
 *
 * <p>Entry point: {@link io.whence.cli.output.OutputOptions}.
 */
@NullMarked
package io.whence.cli.output;

import org.jspecify.annotations.NullMarked;
