/**
 * Benchmarks timestamp lookups against three baselines: a real broker with the same records, a
 * no-op method and a plain binary search. Run it with {@code load-tests/compare}.
 */
@NullMarked
package io.whence.bench.lookup;

import org.jspecify.annotations.NullMarked;
