/**
 * Sends very many calls over many connections, and checks that each gets its own response exactly
 * once. Run it with {@code load-tests/replies}.
 */
@NullMarked
package io.whence.bench.replies;

import org.jspecify.annotations.NullMarked;
