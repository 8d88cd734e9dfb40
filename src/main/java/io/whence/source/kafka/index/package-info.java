/**
 * Decides which part of a Kafka cluster is indexed: on-demand topics, backfill and index retention.
 *
 * <p>Entry point: {@link io.whence.source.kafka.index.Indexer}.
 */
@NullMarked
package io.whence.source.kafka.index;

import org.jspecify.annotations.NullMarked;
