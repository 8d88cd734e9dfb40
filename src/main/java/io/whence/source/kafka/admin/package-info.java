/**
 * Reads a cluster's topics, configurations and offsets with the admin client.
 *
 * <p>Entry point: {@link io.whence.source.kafka.admin.KafkaAdmin}.
 */
@NullMarked
package io.whence.source.kafka.admin;

import org.jspecify.annotations.NullMarked;
