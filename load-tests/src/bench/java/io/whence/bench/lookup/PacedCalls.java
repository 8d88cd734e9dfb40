package io.whence.bench.lookup;

import io.whence.bench.Sample;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * One caller that rotates through several calls, each of which returns its latency in nanoseconds.
 */
record PacedCalls(Map<String, Callable<Long>> calls) {
  private static final long PAUSE_MS = 10;

  PacedCalls and(Map<String, Callable<Long>> more) {
    Map<String, Callable<Long>> all = new LinkedHashMap<>(calls);
    all.putAll(more);
    return new PacedCalls(all);
  }

  /** Makes each call once. */
  Map<String, Sample> once() throws Exception {
    return measure(Duration.ZERO);
  }

  /** Pauses for 10 ms after each call. */
  Map<String, Sample> measure(Duration duration) throws Exception {
    return run(duration, PAUSE_MS);
  }

  void warmUp(Duration duration) throws Exception {
    run(duration, 0);
  }

  private Map<String, Sample> run(Duration duration, long pauseMs) throws Exception {
    Map<String, LongStream.Builder> latencies = new LinkedHashMap<>();
    long startNanos = System.nanoTime();
    do {
      for (Map.Entry<String, Callable<Long>> call : calls.entrySet()) {
        long nanos = call.getValue().call();
        latencies.computeIfAbsent(call.getKey(), name -> LongStream.builder()).add(nanos);
        TimeUnit.MILLISECONDS.sleep(pauseMs);
      }
    } while (System.nanoTime() - startNanos < duration.toNanos());
    long elapsedNanos = System.nanoTime() - startNanos;
    Map<String, Sample> samples = new LinkedHashMap<>();
    latencies.forEach(
        (name, nanos) -> samples.put(name, Sample.of(nanos.build().toArray(), elapsedNanos)));
    return samples;
  }
}
