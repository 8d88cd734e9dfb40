/**
 * The read-only source over a broker's log directories.
 *
 * <p>Entry point: {@link io.whence.source.archive.ArchiveSource}.
 */
@NullMarked
package io.whence.source.archive;

import org.jspecify.annotations.NullMarked;
