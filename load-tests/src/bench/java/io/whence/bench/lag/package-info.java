/** Compares the cost and correctness of lag polling with klag-exporter. */
package io.whence.bench.lag;
