/** Measures a server whose index is larger than its heap. */
package io.whence.bench.scale;
