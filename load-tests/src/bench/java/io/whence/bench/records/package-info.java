/** Measures decoded export and replay, and kills a replay. Run it with load-tests/records. */
package io.whence.bench.records;
