package io.whence.ops;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Defines a metric's name, labels and description in one place, from which docs/metrics.md is
 * generated. Implementations are immutable.
 */
interface Metric {
  /**
   * Histogram buckets for latencies, in seconds. They range from the duration of an in-memory
   * lookup to the default request deadline.
   */
  double[] LATENCY_BUCKETS_SECONDS = {
    0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30
  };

  /** Histogram buckets for counts, up to the default limit of partitions per call. */
  double[] COUNT_BUCKETS = {
    1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000
  };

  Spec spec();

  /** The Prometheus metric type. */
  enum Kind {
    /** Exposed with the suffix {@code _total}. */
    COUNTER("counter", "_total"),
    GAUGE("gauge", ""),
    /** A histogram of durations, exposed with the suffix {@code _seconds}. */
    TIMER("histogram, seconds", "_seconds"),
    SUMMARY("histogram", "");

    private final String title;
    private final String suffix;

    Kind(String title, String suffix) {
      this.title = title;
      this.suffix = suffix;
    }

    String title() {
      return title;
    }
  }

  /**
   * A metric's definition.
   *
   * @param name the Micrometer name, with dots
   * @param description a one-line description
   */
  record Spec(String name, Kind kind, String description, List<String> labels) {
    /**
     * Returns the Prometheus name, without the suffixes of a histogram's series, such as {@code
     * _bucket}.
     */
    String exposedName() {
      return name.replace('.', '_') + kind.suffix;
    }

    /** Pairs the labels with {@code labelValues}, in order. */
    Tags tags(String... labelValues) {
      if (labelValues.length != labels.size()) {
        throw new IllegalArgumentException(
            name
                + ": expected one value for each of the labels "
                + labels
                + ", but got "
                + labelValues.length);
      }
      List<String> pairs = new ArrayList<>(2 * labelValues.length);
      for (int i = 0; i < labelValues.length; i++) {
        pairs.add(labels.get(i));
        pairs.add(labelValues[i]);
      }
      return Tags.of(pairs.toArray(String[]::new));
    }

    private void require(Kind expected) {
      if (kind != expected) {
        throw new IllegalStateException(name + " is a " + kind + ", not a " + expected);
      }
    }
  }

  /** Returns the counter with these label values, registering it if needed. */
  default Counter counter(MeterRegistry registry, String... labelValues) {
    spec().require(Kind.COUNTER);
    return Counter.builder(spec().name())
        .description(spec().description())
        .tags(spec().tags(labelValues))
        .register(registry);
  }

  /** Returns the timer with these label values, registering it if needed. */
  default Timer timer(MeterRegistry registry, String... labelValues) {
    spec().require(Kind.TIMER);
    return Timer.builder(spec().name())
        .description(spec().description())
        .serviceLevelObjectives(
            DoubleStream.of(LATENCY_BUCKETS_SECONDS)
                .mapToObj(seconds -> Duration.ofNanos(Math.round(seconds * 1e9)))
                .toArray(Duration[]::new))
        .tags(spec().tags(labelValues))
        .register(registry);
  }

  /** Returns the summary with these label values, registering it if needed. */
  default DistributionSummary summary(MeterRegistry registry, String... labelValues) {
    spec().require(Kind.SUMMARY);
    return DistributionSummary.builder(spec().name())
        .description(spec().description())
        .serviceLevelObjectives(COUNT_BUCKETS)
        .tags(spec().tags(labelValues))
        .register(registry);
  }

  /** Registers a gauge that reads {@code value} at each scrape. */
  default Gauge gauge(MeterRegistry registry, DoubleSupplier value, String... labelValues) {
    spec().require(Kind.GAUGE);
    return Gauge.builder(spec().name(), value::getAsDouble)
        .description(spec().description())
        .tags(spec().tags(labelValues))
        .strongReference(true)
        .register(registry);
  }

  /** Returns all metrics, in the order of docs/metrics.md. */
  static List<Metric> all() {
    return Stream.<Metric[]>of(
            CallMetric.values(),
            LogMetric.values(),
            PreloadMetric.values(),
            GroupMetric.values(),
            KafkaMetric.values(),
            LagMetric.values(),
            PeerMetric.values(),
            TlsMetric.values(),
            AccessMetric.values())
        .flatMap(Stream::of)
        .toList();
  }
}
