package io.whence.bench.steady;

import io.whence.bench.Sample;
import java.util.Map;

/**
 * The measurements of one time window. Process statistics are taken at its end. Thread safety:
 * immutable.
 *
 * @param minutes the window's end, relative to the start of the load
 * @param calls the latencies by kind of call
 * @param heapBytes the heap in use after a full GC
 * @param openFiles the open file descriptors, including sockets
 */
record Window(
    double minutes,
    Map<Kind, Sample> calls,
    long heapBytes,
    long residentBytes,
    long openFiles,
    long threads) {
  Window {
    calls = Map.copyOf(calls);
  }
}
