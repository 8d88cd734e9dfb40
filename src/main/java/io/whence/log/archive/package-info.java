/**
 * Loads a partition from a broker's log directory without modifying it.
 *
 * <p>Entry point: {@link io.whence.log.archive.ArchivedLog}.
 */
@NullMarked
package io.whence.log.archive;

import org.jspecify.annotations.NullMarked;
