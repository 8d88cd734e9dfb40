/** Compares offset commits with a real broker. Run it with {@code load-tests/commits}. */
@NullMarked
package io.whence.bench.commit;

import org.jspecify.annotations.NullMarked;
