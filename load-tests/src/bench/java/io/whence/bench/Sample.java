package io.whence.bench;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Latency percentiles and throughput. Thread safety: immutable.
 *
 * @param callsPerSecond the total across all callers
 */
public record Sample(double p50Ms, double p99Ms, double callsPerSecond) {
  private static final double NANOS_PER_MS = 1e6;
  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * Summarizes a run.
   *
   * @param nanos the latency of each call
   * @param elapsedNanos from the start of the first call to the end of the last one
   */
  public static Sample of(long[] nanos, long elapsedNanos) {
    if (nanos.length == 0) {
      throw new IllegalArgumentException("nothing was measured");
    }
    long[] sorted = nanos.clone();
    Arrays.sort(sorted);
    return new Sample(
        percentile(sorted, 50) / NANOS_PER_MS,
        percentile(sorted, 99) / NANOS_PER_MS,
        sorted.length * NANOS_PER_SECOND / elapsedNanos);
  }

  /** Uses the nearest-rank method. */
  private static long percentile(long[] sorted, int percent) {
    long rank = ((long) sorted.length * percent + 99) / 100;
    return sorted[(int) Math.max(rank, 1) - 1];
  }

  /** Returns the median of each metric separately. */
  public static Sample median(List<Sample> rounds) {
    return new Sample(
        median(rounds, Sample::p50Ms),
        median(rounds, Sample::p99Ms),
        median(rounds, Sample::callsPerSecond));
  }

  private static double median(List<Sample> rounds, ToDoubleFunction<Sample> figure) {
    double[] sorted = rounds.stream().mapToDouble(figure).sorted().toArray();
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }
}
