/**
 * The Whence nodes that share a Kafka source, and the assignment of partitions to those nodes.
 *
 * <p>Entry point: {@link io.whence.cluster.Cluster}.
 */
@NullMarked
package io.whence.cluster;

import org.jspecify.annotations.NullMarked;
