package io.whence.ops;

import java.util.stream.Stream;

/** Exposes the metric catalog to the compatibility tests. */
public final class MetricNames {
  private MetricNames() {}

  /** Returns one entry per Prometheus name, and one per name and label. */
  public static Stream<String> withLabels() {
    return Metric.all().stream()
        .map(Metric::spec)
        .flatMap(
            spec ->
                Stream.concat(
                    Stream.of(spec.exposedName()),
                    spec.labels().stream().map(label -> spec.exposedName() + " " + label)));
  }
}
