/**
 * The nodes that share a Kafka source, and the placement of partitions on them.
 *
 * <p>Entry point: {@link io.whence.cluster.Cluster}.
 */
@NullMarked
package io.whence.cluster;

import org.jspecify.annotations.NullMarked;
