/** The Kafka cluster for the server restart test, {@code load-tests/restarts}. */
@NullMarked
package io.whence.bench.restarts;

import org.jspecify.annotations.NullMarked;
