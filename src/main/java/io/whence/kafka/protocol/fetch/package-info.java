/**
 * Replicates partitions with incremental Fetch sessions.
 *
 * <p>Entry point: {@link io.whence.kafka.protocol.fetch.ReplicaFetcher}.
 */
@NullMarked
package io.whence.kafka.protocol.fetch;

import org.jspecify.annotations.NullMarked;
