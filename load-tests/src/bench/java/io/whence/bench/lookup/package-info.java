/** Compares timestamp lookups with a real broker. Run it with {@code load-tests/compare}. */
@NullMarked
package io.whence.bench.lookup;

import org.jspecify.annotations.NullMarked;
