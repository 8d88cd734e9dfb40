/**
 * Shared benchmark code: load generation, the server process and latency statistics. Each benchmark
 * has its own subpackage.
 */
@NullMarked
package io.whence.bench;

import org.jspecify.annotations.NullMarked;
