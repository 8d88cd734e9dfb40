/**
 * Consumer group commands.
 *
 * <p>Entry point: {@link io.whence.cli.group.ResetCommand}.
 */
@NullMarked
package io.whence.cli.group;

import org.jspecify.annotations.NullMarked;
