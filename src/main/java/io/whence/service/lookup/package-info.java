/**
 * Timestamp, window and offset lookups.
 *
 * <p>Entry point: {@link io.whence.service.lookup.TimestampLookup}.
 */
@NullMarked
package io.whence.service.lookup;

import org.jspecify.annotations.NullMarked;
