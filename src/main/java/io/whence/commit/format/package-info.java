/**
 * Encodes and replays {@code __consumer_offsets} records.
 *
 * <p>Entry point: {@link io.whence.commit.format.OffsetsReplay}.
 */
@NullMarked
package io.whence.commit.format;

import org.jspecify.annotations.NullMarked;
