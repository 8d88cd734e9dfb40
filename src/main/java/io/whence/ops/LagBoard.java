package io.whence.ops;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.whence.commit.lag.LagPollResult;
import io.whence.commit.lag.TopicLag;
import io.whence.model.UnreadRecords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Publishes one source's group lag as a bounded number of series. A group-topic pair keeps its
 * series while it exists, and pairs beyond the limit are aggregated under {@code _other}. Thread
 * safety: single-writer, except for {@link #close}; any thread may scrape.
 */
public final class LagBoard implements AutoCloseable {
  private static final String OTHER = "_other";
  private static final Series OVERFLOW = new Series(OTHER, OTHER);
  private static final double MS_PER_SECOND = 1_000;

  private final int maxSeries;
  private final MeterRegistry registry;
  private final MultiGauge offsets;
  private final MultiGauge messages;
  private final MultiGauge seconds;
  private final Timer polls;
  private final Counter failedPolls;
  private final List<Meter> meters;

  /** The published series, oldest first. */
  private Map<Series, Values> published = new LinkedHashMap<>();

  private volatile int folded;
  private volatile int unknownPartitions;
  private volatile int failedGroups;
  private boolean closed;

  private record Series(String group, String topic) {
    Tags tags() {
      return Tags.of("group", group, "topic", topic);
    }
  }

  /**
   * A series keeps one instance across polls, because a scrape could miss a re-registered gauge.
   */
  private static final class Values {
    private volatile double offsets;
    private volatile double messages;
    private volatile double seconds = Double.NaN;
  }

  LagBoard(String source, int maxSeries, MeterRegistry registry) {
    if (maxSeries < 1) {
      throw new IllegalArgumentException("maxSeries: " + maxSeries);
    }
    this.maxSeries = maxSeries;
    this.registry = registry;
    offsets = multiGauge(LagMetric.OFFSETS, source);
    messages = multiGauge(LagMetric.MESSAGES, source);
    seconds = multiGauge(LagMetric.SECONDS, source);
    polls = LagMetric.POLL.timer(registry, source);
    failedPolls = LagMetric.FAILED_POLLS.counter(registry, source);
    meters =
        List.of(
            polls,
            failedPolls,
            LagMetric.FOLDED.gauge(registry, () -> folded, source),
            LagMetric.UNKNOWN_PARTITIONS.gauge(registry, () -> unknownPartitions, source),
            LagMetric.FAILED_GROUPS.gauge(registry, () -> failedGroups, source));
  }

  /** Each row adds the group and topic labels. */
  private MultiGauge multiGauge(LagMetric metric, String source) {
    return MultiGauge.builder(metric.spec().name())
        .description(metric.spec().meaning())
        .tags(Tags.of("source", source))
        .register(registry);
  }

  /**
   * Publishes a poll's results and removes the series that it lacks.
   *
   * @param nanos the duration of the poll
   */
  public void show(LagPollResult findings, long nanos) {
    polls.record(nanos, TimeUnit.NANOSECONDS);
    unknownPartitions = findings.unknownPartitions();
    failedGroups = findings.failedGroups();
    show(findings.lags());
  }

  /** Counts a failed poll and removes all series, because their lag is now unknown. */
  public void failed() {
    failedPolls.increment();
    unknownPartitions = 0;
    failedGroups = 0;
    show(List.of());
  }

  private synchronized void show(List<TopicLag> lags) {
    if (closed) {
      return; // A poll outlasted the shutdown timeout.
    }
    Map<Series, TopicLag> now = new LinkedHashMap<>();
    lags.forEach(lag -> now.put(new Series(lag.group(), lag.topic()), lag));
    List<Series> named = named(now);
    Map<Series, Values> next = new LinkedHashMap<>();
    for (Series series : named) {
      TopicLag lag = now.remove(series);
      if (lag != null) {
        set(next, series, lag);
      }
    }
    folded = now.size();
    if (!now.isEmpty()) {
      set(next, OVERFLOW, sum(now.values()));
    }
    published = next;
    publish(offsets, values -> values.offsets);
    publish(messages, values -> values.messages);
    publish(seconds, values -> values.seconds);
  }

  /**
   * Returns the pairs that get their own series: existing ones first, then new ones up to the
   * limit.
   */
  private List<Series> named(Map<Series, TopicLag> now) {
    boolean fits = now.size() <= maxSeries && !now.containsKey(OVERFLOW);
    int capacity = fits ? maxSeries : maxSeries - 1;
    List<Series> named = new ArrayList<>();
    for (Series series : published.keySet()) {
      if (named.size() < capacity && now.containsKey(series) && !series.equals(OVERFLOW)) {
        named.add(series);
      }
    }
    for (Series series : now.keySet()) {
      if (named.size() < capacity && !published.containsKey(series) && !series.equals(OVERFLOW)) {
        named.add(series);
      }
    }
    return named;
  }

  private void set(Map<Series, Values> next, Series series, TopicLag lag) {
    Values values = published.getOrDefault(series, new Values());
    values.offsets = (double) lag.offsets();
    values.messages = lag.messages() < 0 ? Double.NaN : (double) lag.messages();
    values.seconds =
        lag.stalenessMs().isPresent() ? lag.stalenessMs().getAsLong() / MS_PER_SECOND : Double.NaN;
    next.put(series, values);
  }

  private static TopicLag sum(Iterable<TopicLag> lags) {
    long offsetCount = 0;
    long messageCount = 0;
    long waitingMs = -1;
    for (TopicLag lag : lags) {
      offsetCount = saturatedSum(offsetCount, lag.offsets());
      messageCount =
          messageCount < 0 || lag.messages() < 0
              ? UnreadRecords.UNCOUNTED
              : saturatedSum(messageCount, lag.messages());
      waitingMs = Math.max(waitingMs, lag.waitingMs());
    }
    return new TopicLag(OTHER, OTHER, offsetCount, messageCount, waitingMs);
  }

  private static long saturatedSum(long a, long b) {
    return a + b < 0 ? Long.MAX_VALUE : a + b;
  }

  /** Keeps existing rows registered and removes those without a value. */
  private void publish(MultiGauge gauge, ToDoubleFunction<Values> value) {
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    published.forEach(
        (series, values) -> {
          if (!Double.isNaN(value.applyAsDouble(values))) {
            rows.add(MultiGauge.Row.of(series.tags(), values, value));
          }
        });
    gauge.register(rows, false);
  }

  /** Removes all meters. */
  @Override
  public synchronized void close() {
    show(List.of());
    closed = true;
    meters.forEach(registry::remove);
  }
}
