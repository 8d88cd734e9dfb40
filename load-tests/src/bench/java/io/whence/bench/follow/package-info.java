/** Compares replication throughput with that of a Kafka consumer. */
@NullMarked
package io.whence.bench.follow;

import org.jspecify.annotations.NullMarked;
