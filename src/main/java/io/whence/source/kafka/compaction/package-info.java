/**
 * Detects compaction on the brokers and applies it to the replicas.
 *
 * <p>Entry point: {@link io.whence.source.kafka.compaction.CompactionChecks}.
 */
@NullMarked
package io.whence.source.kafka.compaction;

import org.jspecify.annotations.NullMarked;
