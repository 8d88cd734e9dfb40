/** Quickly generates logs of any size whose correct lookup results are known. */
@NullMarked
package io.whence.bench.data;

import org.jspecify.annotations.NullMarked;
