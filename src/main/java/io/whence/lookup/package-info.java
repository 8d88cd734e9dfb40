/**
 * Decides where each partition's result comes from, and whether it is fresh enough to serve.
 *
 * <p>Entry point: {@link io.whence.lookup.PartitionLookups}.
 */
@NullMarked
package io.whence.lookup;

import org.jspecify.annotations.NullMarked;
