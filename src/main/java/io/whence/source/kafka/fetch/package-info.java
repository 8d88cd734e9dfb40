/**
 * Sends raw Fetch requests. This is the only package that uses kafka-clients internals.
 *
 * <p>Entry point: {@link io.whence.source.kafka.fetch.ReplicaFetcher}.
 */
@NullMarked
package io.whence.source.kafka.fetch;

import org.jspecify.annotations.NullMarked;
