/** Measures what queries download from a Kafka cluster that is not indexed. */
package io.whence.bench.ondemand;
