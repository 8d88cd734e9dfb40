/** Measures what queries download from a cluster that is not indexed. */
package io.whence.bench.ondemand;
