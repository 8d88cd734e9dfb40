/**
 * Benchmarks offset commits against three baselines: one fsync, a no-op call and a real broker. Run
 * it with {@code load-tests/commits}.
 */
@NullMarked
package io.whence.bench.commit;

import org.jspecify.annotations.NullMarked;
