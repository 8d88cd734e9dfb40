/**
 * The read side of a partition log: immutable snapshots, cursors and transaction state.
 *
 * <p>Entry point: {@link io.whence.log.LogSnapshot}.
 */
@NullMarked
package io.whence.log;

import org.jspecify.annotations.NullMarked;
