package io.whence.bench.steady;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The linear trend of a metric over a run. Thread safety: immutable.
 *
 * @param metric the metric and its unit
 * @param first the fitted value at the start
 * @param growth the fitted increase from start to end
 * @param bound the allowed increase
 */
record Trend(String metric, double first, double growth, double bound) {
  /**
   * Fits a line whose slope is the median of all pairwise slopes (Theil-Sen), so that one outlier
   * cannot move it.
   *
   * @param allowedFraction the allowed growth, as a fraction of the median value
   * @param allowedAbsolute the absolute growth that is always allowed
   */
  static Trend of(
      String metric,
      List<Window> windows,
      ToDoubleFunction<Window> figure,
      double allowedFraction,
      double allowedAbsolute) {
    int count = windows.size();
    if (count < 2) {
      throw new IllegalArgumentException("a trend needs at least two windows");
    }
    double[] slopes = new double[count * (count - 1) / 2];
    int next = 0;
    for (int i = 0; i < count; i++) {
      for (int j = i + 1; j < count; j++) {
        double rise = figure.applyAsDouble(windows.get(j)) - figure.applyAsDouble(windows.get(i));
        slopes[next++] = rise / (windows.get(j).minutes() - windows.get(i).minutes());
      }
    }
    double minutes = windows.get(count - 1).minutes() - windows.get(0).minutes();
    double growth = median(slopes) * minutes;
    double middle = median(windows.stream().mapToDouble(figure).toArray());
    return new Trend(
        metric, middle - growth / 2, growth, Math.max(allowedFraction * middle, allowedAbsolute));
  }

  private static double median(double[] figures) {
    double[] sorted = figures.clone();
    Arrays.sort(sorted);
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  /** Returns whether the growth is within the bound. */
  boolean isFlat() {
    return growth <= bound;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%s: %s: from %.2f by %+.2f after warm-up; limit %+.2f",
        isFlat() ? "flat" : "GROWS",
        metric,
        first,
        growth,
        bound);
  }
}
