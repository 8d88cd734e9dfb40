/**
 * Reads whole records for exports. Unlike Kafka's consumer, it limits the bytes that it
 * decompresses at a time, and checks a record's size before allocating it.
 *
 * <p>Entry point: {@link io.whence.kafka.protocol.read.RangeFetcher}.
 */
@NullMarked
package io.whence.kafka.protocol.read;

import org.jspecify.annotations.NullMarked;
