package io.whence.ops;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.whence.lag.LagForecast;
import io.whence.lag.LagPollResult;
import io.whence.lag.LagRule;
import io.whence.lag.LagTrend;
import io.whence.lag.TopicLag;
import io.whence.lag.Verdict;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongBinaryOperator;
import java.util.function.ToDoubleFunction;

/**
 * Publishes one source's consumer lag as gauges, with a bounded number of series. Each group-topic
 * pair has its own series, which it keeps for as long as it exists. Pairs beyond the limit are
 * aggregated ("folded") under the label value {@code _other}. Only one thread may update the
 * gauges, but any thread may scrape them or call {@link #close}.
 */
public final class LagGauges implements AutoCloseable {
  private static final String OTHER = "_other";
  private static final Series OVERFLOW = new Series(OTHER, OTHER);
  private static final double MS_PER_SECOND = 1_000;

  /**
   * For each gauge with group and topic labels, the function that computes its value. A series is
   * removed if its value is NaN.
   */
  private static final Map<LagMetric, ToDoubleFunction<TopicLag>> VALUE_FUNCTIONS =
      Map.of(
          LagMetric.OFFSETS, lag -> valueOrNaN(lag.offsetLag()),
          LagMetric.MESSAGES, lag -> valueOrNaN(lag.recordLag()),
          LagMetric.SECONDS, lag -> seconds(lag.timeLagMs()),
          LagMetric.EVENT_SECONDS, lag -> seconds(lag.timeLagMs()),
          LagMetric.TREND, lag -> trend(lag.forecast().trend()),
          LagMetric.CATCH_UP, lag -> seconds(lag.forecast().catchUpMs()),
          LagMetric.RETENTION_MARGIN, lag -> seconds(lag.forecast().retentionMarginMs()),
          LagMetric.ASSIGNED_PARTITIONS, lag -> valueOrNaN(lag.assignment().partitions()),
          LagMetric.UNCOMMITTED_PARTITIONS,
              lag -> valueIfAnyPartitionUncommitted(lag, lag.assignment().uncommittedPartitions()),
          LagMetric.UNCOMMITTED_OFFSETS,
              lag -> valueIfAnyPartitionUncommitted(lag, lag.assignment().uncommittedBacklog()));

  private final int maxSeries;
  private final MeterRegistry registry;
  private final List<Column> columns = new ArrayList<>();
  private final Timer polls;
  private final Counter failedPolls;
  private final List<Meter> meters;

  /** The published series, oldest first. */
  private Map<Series, LagHolder> published = new LinkedHashMap<>();

  private volatile int aggregatedPairs;
  private volatile int unknownPartitions;
  private volatile int unreadablePartitions;
  private volatile int failedGroups;
  private boolean closed;

  /** Selects which of the gauges with group and topic labels a source publishes. */
  public enum Selection {
    /** Publishes all gauges, with the time lag based on record timestamps. */
    RECORD_TIME,
    /** Publishes all gauges, with the time lag based on event time (a time inside the record). */
    EVENT_TIME,
    /**
     * Publishes only the event time lag. This is used if another source already publishes the other
     * lag gauges for the same Kafka cluster.
     */
    ONLY_EVENT_TIME;

    private boolean includes(LagMetric metric) {
      return switch (this) {
        case RECORD_TIME -> metric != LagMetric.EVENT_SECONDS;
        case EVENT_TIME -> metric != LagMetric.SECONDS;
        case ONLY_EVENT_TIME -> metric == LagMetric.EVENT_SECONDS;
      };
    }
  }

  /** A gauge, and the rows that are registered in it. */
  private record Column(MultiGauge gauge, ToDoubleFunction<TopicLag> value, List<Series> rows) {}

  private record Series(String group, String topic) {
    Tags tags() {
      return Tags.of("group", group, "topic", topic);
    }
  }

  /**
   * Holds the latest lag of a series. The holder is reused across polls, because a scrape could
   * miss a gauge while it is being registered again.
   */
  private static final class LagHolder {
    private volatile TopicLag lag;

    LagHolder(TopicLag lag) {
      this.lag = lag;
    }
  }

  LagGauges(String source, int maxSeries, MeterRegistry registry) {
    this(source, maxSeries, Selection.RECORD_TIME, registry);
  }

  LagGauges(String source, int maxSeries, Selection selected, MeterRegistry registry) {
    if (maxSeries < 1) {
      throw new IllegalArgumentException("maxSeries must be at least 1, but was " + maxSeries);
    }
    this.maxSeries = maxSeries;
    this.registry = registry;
    Tags tags = Tags.of("source", source);
    VALUE_FUNCTIONS.forEach((metric, value) -> addColumn(selected, metric, tags, value));
    for (LagRule rule : LagRule.values()) {
      Tags ruleTags = tags.and("rule", rule.name().toLowerCase(Locale.ROOT));
      addColumn(selected, LagMetric.VIOLATED, ruleTags, lag -> verdict(lag.verdict(rule)));
    }
    polls = LagMetric.POLL.timer(registry, source);
    failedPolls = LagMetric.FAILED_POLLS.counter(registry, source);
    meters =
        List.of(
            polls,
            failedPolls,
            LagMetric.FOLDED.gauge(registry, () -> aggregatedPairs, source),
            LagMetric.UNKNOWN_PARTITIONS.gauge(registry, () -> unknownPartitions, source),
            LagMetric.UNREADABLE_PARTITIONS.gauge(registry, () -> unreadablePartitions, source),
            LagMetric.FAILED_GROUPS.gauge(registry, () -> failedGroups, source));
  }

  /** Creates a gauge if it is selected. Each of its rows adds the group and topic labels. */
  private void addColumn(
      Selection selected, LagMetric metric, Tags tags, ToDoubleFunction<TopicLag> value) {
    if (selected.includes(metric)) {
      var gauge = MultiGauge.builder(metric.spec().name()).description(metric.spec().description());
      columns.add(new Column(gauge.tags(tags).register(registry), value, new ArrayList<>()));
    }
  }

  /**
   * Publishes a poll's results and removes the series that are no longer in them.
   *
   * @param nanos the duration of the poll
   */
  public void update(LagPollResult result, long nanos) {
    polls.record(nanos, TimeUnit.NANOSECONDS);
    unknownPartitions = result.unknownPartitions();
    unreadablePartitions = result.unreadablePartitions();
    failedGroups = result.failedGroups();
    update(result.lags());
  }

  /** Counts a failed poll and removes all series, because their lag is now unknown. */
  public void recordFailedPoll() {
    failedPolls.increment();
    unknownPartitions = 0;
    unreadablePartitions = 0;
    failedGroups = 0;
    update(List.of());
  }

  private synchronized void update(List<TopicLag> lags) {
    if (closed) {
      return; // A slow poll finished after shutdown had closed the gauges.
    }
    Map<Series, TopicLag> current = new LinkedHashMap<>();
    lags.forEach(lag -> current.put(new Series(lag.group(), lag.topic()), lag));
    List<Series> individualSeries = individualSeries(current);
    Map<Series, LagHolder> next = new LinkedHashMap<>();
    for (Series series : individualSeries) {
      TopicLag lag = current.remove(series);
      if (lag != null) {
        putSeries(next, series, lag);
      }
    }
    aggregatedPairs = current.size();
    if (!current.isEmpty()) {
      putSeries(next, OVERFLOW, current.values().stream().reduce(LagGauges::sum).orElseThrow());
    }
    published = next;
    columns.forEach(this::publish);
  }

  /**
   * Returns the pairs that get their own series: existing ones first, then new ones up to the
   * limit.
   */
  private List<Series> individualSeries(Map<Series, TopicLag> current) {
    boolean allPairsFit = current.size() <= maxSeries && !current.containsKey(OVERFLOW);
    int capacity = allPairsFit ? maxSeries : maxSeries - 1;
    List<Series> individualSeries = new ArrayList<>();
    for (Series series : published.keySet()) {
      if (individualSeries.size() < capacity
          && current.containsKey(series)
          && !series.equals(OVERFLOW)) {
        individualSeries.add(series);
      }
    }
    for (Series series : current.keySet()) {
      if (individualSeries.size() < capacity
          && !published.containsKey(series)
          && !series.equals(OVERFLOW)) {
        individualSeries.add(series);
      }
    }
    return individualSeries;
  }

  private void putSeries(Map<Series, LagHolder> next, Series series, TopicLag lag) {
    LagHolder holder = published.getOrDefault(series, new LagHolder(lag));
    holder.lag = lag;
    next.put(series, holder);
  }

  private static double valueOrNaN(OptionalLong value) {
    return value.isPresent() ? (double) value.getAsLong() : Double.NaN;
  }

  private static double verdict(Verdict verdict) {
    return switch (verdict) {
      case SATISFIED -> 0;
      case VIOLATED -> 1;
      case UNKNOWN, UNDECIDABLE -> Double.NaN;
    };
  }

  private static double seconds(OptionalLong ms) {
    return ms.isPresent() ? (double) ms.getAsLong() / MS_PER_SECOND : Double.NaN;
  }

  /** Maps a trend to its number in the API's {@code LagTrend} enum. */
  private static double trend(LagTrend trend) {
    return switch (trend) {
      case UNKNOWN -> Double.NaN;
      case CATCHING_UP -> 1;
      case STEADY -> 2;
      case FALLING_BEHIND -> 3;
      case STALLED -> 4;
    };
  }

  private static double valueIfAnyPartitionUncommitted(TopicLag lag, long value) {
    return lag.assignment().uncommittedPartitions() == 0 ? Double.NaN : (double) value;
  }

  /**
   * Aggregates two group-topic pairs. A pair without any committed offset contributes only its
   * partition assignment. If such a pair has unread records, its forecast is treated as unknown
   * when the forecasts are combined.
   */
  private static TopicLag sum(TopicLag a, TopicLag b) {
    TopicLag.Assignment assignment =
        new TopicLag.Assignment(
            sumIfKnown(a.assignment().partitions(), b.assignment().partitions()),
            a.assignment().uncommittedPartitions() + b.assignment().uncommittedPartitions(),
            LongMath.saturatedAdd(
                a.assignment().uncommittedBacklog(), b.assignment().uncommittedBacklog()));
    if (a.offsetLag().isEmpty() || b.offsetLag().isEmpty()) {
      TopicLag lag = a.offsetLag().isEmpty() ? b : a;
      LagForecast forecast =
          assignment.uncommittedBacklog() > 0
              ? lag.forecast().worst(LagForecast.UNKNOWN)
              : lag.forecast();
      return new TopicLag(
          OTHER,
          OTHER,
          lag.offsetLag(),
          lag.recordLag(),
          lag.timeLagMs(),
          forecast,
          assignment,
          verdicts(a, b));
    }
    return new TopicLag(
        OTHER,
        OTHER,
        sumIfKnown(a.offsetLag(), b.offsetLag()),
        sumIfKnown(a.recordLag(), b.recordLag()),
        ifKnown(a.timeLagMs(), b.timeLagMs(), Math::max),
        a.forecast().worst(b.forecast()),
        assignment,
        verdicts(a, b));
  }

  /** A rule is violated if either pair violates it, and otherwise unknown if either verdict is. */
  private static Map<LagRule, Verdict> verdicts(TopicLag a, TopicLag b) {
    Map<LagRule, Verdict> verdicts = new EnumMap<>(LagRule.class);
    for (LagRule rule : LagRule.values()) {
      Verdict worst = a.verdict(rule).worst(b.verdict(rule));
      // One undecidable pair must not keep the alert of all others from ending.
      verdicts.put(rule, worst == Verdict.UNDECIDABLE ? Verdict.SATISFIED : worst);
    }
    return verdicts;
  }

  /** Saturates instead of overflowing. */
  private static OptionalLong sumIfKnown(OptionalLong a, OptionalLong b) {
    return ifKnown(a, b, LongMath::saturatedAdd);
  }

  private static OptionalLong ifKnown(OptionalLong a, OptionalLong b, LongBinaryOperator combine) {
    return a.isPresent() && b.isPresent()
        ? OptionalLong.of(combine.applyAsLong(a.getAsLong(), b.getAsLong()))
        : OptionalLong.empty();
  }

  /** Keeps existing rows registered and removes those without a value. */
  private void publish(Column column) {
    ToDoubleFunction<LagHolder> value = holder -> column.value.applyAsDouble(holder.lag);
    Map<Series, LagHolder> known =
        Maps.filterValues(published, holder -> !Double.isNaN(value.applyAsDouble(holder)));
    if (!Iterables.elementsEqual(known.keySet(), column.rows)) {
      column.rows.clear();
      column.rows.addAll(known.keySet());
      List<MultiGauge.Row<?>> rows = new ArrayList<>();
      known.forEach((series, holder) -> rows.add(MultiGauge.Row.of(series.tags(), holder, value)));
      column.gauge.register(rows, false);
    }
  }

  /** Removes all meters. */
  @Override
  public synchronized void close() {
    update(List.of());
    closed = true;
    meters.forEach(registry::remove);
  }
}
