/**
 * The command that copies exported records to a topic.
 *
 * <p>Entry point: {@link io.whence.cli.replay.ReplayCommand}.
 */
@NullMarked
package io.whence.cli.replay;

import org.jspecify.annotations.NullMarked;
