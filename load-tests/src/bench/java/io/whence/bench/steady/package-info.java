/**
 * A soak test that applies constant lookups, appends and commits, and checks that neither memory
 * nor latency grows. Run it with {@code load-tests/steady}.
 */
@NullMarked
package io.whence.bench.steady;

import org.jspecify.annotations.NullMarked;
