/**
 * Group offsets stored in the embedded source or read from an archive.
 *
 * <p>Entry point: {@link io.whence.commit.local.EmbeddedGroupOffsets}.
 */
@NullMarked
package io.whence.commit.local;

import org.jspecify.annotations.NullMarked;
