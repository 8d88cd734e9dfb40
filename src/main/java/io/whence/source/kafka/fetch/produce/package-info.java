/**
 * Sends Produce requests over the fetcher's network layer.
 *
 * <p>Entry point: {@link io.whence.source.kafka.fetch.produce.BatchProducer}.
 */
@NullMarked
package io.whence.source.kafka.fetch.produce;

import org.jspecify.annotations.NullMarked;
