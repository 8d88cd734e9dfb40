/**
 * JMH benchmarks of the work within a call. Only the Maven profile {@code bench} builds them. Run
 * them with {@code load-tests/jmh}.
 */
@NullMarked
package io.whence.jmh;

import org.jspecify.annotations.NullMarked;
