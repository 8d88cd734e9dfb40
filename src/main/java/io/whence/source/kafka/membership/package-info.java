/**
 * Discovers the nodes of a Whence cluster through a Kafka consumer group without partitions.
 *
 * <p>Entry point: {@link io.whence.source.kafka.membership.ClusterMembership}.
 */
@NullMarked
package io.whence.source.kafka.membership;

import org.jspecify.annotations.NullMarked;
