package io.whence.ops;

import static java.util.stream.Collectors.toUnmodifiableMap;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whence.service.call.CallListener;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** Records the metrics of RPCs, which docs/metrics.md lists. Thread-safe. */
@Singleton
public class CallMetrics implements CallListener {
  /**
   * The {@code rpc} label of every method that is not in {@link #RPCS}. Clients can send arbitrary
   * method names, so using those names as labels would create an unbounded number of time series.
   */
  static final String OTHER = "other";

  static final List<String> RPCS =
      List.of(
          "ResolveTimestamp",
          "StreamResolveTimestamp",
          "WatchTimestamp",
          "ExportRecords",
          "GetSchema",
          "ResolveWindow",
          "ResolveOffset",
          "ListNodes",
          "GetHistogram",
          "CreateTopic",
          "DeleteTopic",
          "ListTopics",
          "DescribeTopic",
          "Append",
          "Read",
          "TrimLog",
          "StartIndex",
          "DropIndex",
          "CommitOffset",
          "FetchOffset",
          "ListGroups",
          "DeleteOffset",
          "DeleteGroup",
          "GetGroupLag",
          "PlanReset",
          "ApplyReset");

  /**
   * The commit results whose counters are registered at startup. Others are registered on first
   * use.
   */
  static final List<String> COMMIT_RESULTS =
      List.of(
          "committed",
          "unchanged",
          "not_applied",
          "replayed",
          "regression",
          "conflict",
          "fenced",
          "offset_out_of_range",
          "metadata_too_large",
          "stale_topic",
          "unknown_topic",
          "unknown_partition",
          "storage_error",
          "storage_full");

  /**
   * The append results whose counters are registered at startup. Others are registered on first
   * use.
   */
  static final List<String> APPEND_RESULTS =
      List.of(
          "appended",
          "unknown_topic",
          "unknown_partition",
          "internal_topic",
          "invalid_timestamp",
          "record_too_large",
          "draining",
          "storage_error",
          "storage_full");

  private final MeterRegistry registry;
  private final Map<String, RpcMeters> byRpc;
  private final RpcMeters otherRpcs;
  private final Map<String, Counter> commits = new ConcurrentHashMap<>();
  private final Map<String, Counter> appends = new ConcurrentHashMap<>();

  public CallMetrics(MeterRegistry registry) {
    this.registry = registry;
    // Register the meters now. Otherwise, Prometheus alerts that use increase() would miss the
    // first event.
    byRpc =
        RPCS.stream().collect(toUnmodifiableMap(rpc -> rpc, rpc -> new RpcMeters(registry, rpc)));
    otherRpcs = new RpcMeters(registry, OTHER);
    COMMIT_RESULTS.forEach(result -> commits.put(result, commitCounter(result)));
    APPEND_RESULTS.forEach(result -> appends.put(result, appendCounter(result)));
  }

  /** Returns metrics that are recorded but never published. */
  public static CallMetrics unpublished() {
    return new CallMetrics(new CompositeMeterRegistry().add(new SimpleMeterRegistry()));
  }

  private RpcMeters meters(String rpc) {
    return byRpc.getOrDefault(rpc, otherRpcs);
  }

  private Counter commitCounter(String result) {
    return CallMetric.COMMITS.counter(registry, result);
  }

  private Counter appendCounter(String result) {
    return CallMetric.APPENDS.counter(registry, result);
  }

  /** Records a finished call with the status that its client received. */
  public void recordCompletedCall(String rpc, String status, long nanos) {
    meters(rpc).recordCompletedCall(status, nanos);
  }

  @Override
  public void onResults(String rpc, String positionKind, String outcome, long count) {
    meters(rpc).results(positionKind, outcome, count);
  }

  @Override
  public void onLookups(String rpc, String servedBy, long count) {
    meters(rpc).lookups(servedBy, count);
  }

  @Override
  public void onPartitions(String rpc, int count) {
    meters(rpc).partitions(count);
  }

  @Override
  public void onCommits(String result, int count) {
    commits.computeIfAbsent(result, this::commitCounter).increment(count);
  }

  @Override
  public void onAppends(String result, int count) {
    appends.computeIfAbsent(result, this::appendCounter).increment(count);
  }

  @Override
  public void onOverload(String rpc) {
    meters(rpc).recordOverload();
  }

  @Override
  public void onAbandoned(String rpc) {
    meters(rpc).abandoned();
  }

  @Override
  public void onInternalError(String rpc) {
    meters(rpc).recordInternalError();
  }

  /** Registers a worker pool's gauges. The pool's name is the value of their {@code lane} label. */
  public void registerWorkerGauges(
      String pool, IntSupplier queueDepth, IntSupplier busy, IntSupplier callsInFlight) {
    CallMetric.WORKERS_QUEUE_DEPTH.gauge(registry, queueDepth::getAsInt, pool);
    CallMetric.WORKERS_BUSY.gauge(registry, busy::getAsInt, pool);
    CallMetric.CALLS_IN_FLIGHT.gauge(registry, callsInFlight::getAsInt, pool);
  }

  public void registerStreamGauge(IntSupplier streams) {
    CallMetric.STREAMS.gauge(registry, streams::getAsInt);
  }

  public void registerMemoryGauge(LongSupplier bytes) {
    CallMetric.MEMORY.gauge(registry, bytes::getAsLong);
  }

  public void registerWatchGauges(IntSupplier watches, IntSupplier partitions) {
    CallMetric.WATCHES.gauge(registry, watches::getAsInt);
    CallMetric.WATCHED_PARTITIONS.gauge(registry, partitions::getAsInt);
  }
}
