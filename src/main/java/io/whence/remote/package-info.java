/**
 * Searches unindexed offsets on the brokers, within a byte budget.
 *
 * <p>Entry point: {@link io.whence.remote.RemoteReads}.
 */
@NullMarked
package io.whence.remote;

import org.jspecify.annotations.NullMarked;
