package io.whence.ops;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The meters of one RPC. They are cached, so recording takes no lock and allocates nothing.
 * Thread-safe.
 */
final class RpcMeters {
  private final MeterRegistry registry;
  private final String rpc;
  private final DistributionSummary partitions;
  private final Counter overloads;
  private final Counter abandoned;
  private final Counter internalErrors;
  private final Map<String, Timer> calls = new ConcurrentHashMap<>();
  private final Map<String, Counter> lookups = new ConcurrentHashMap<>();

  /** Result counters, keyed by position kind (such as {@code at_or_after}) and then by outcome. */
  private final Map<String, Map<String, Counter>> results = new ConcurrentHashMap<>();

  /**
   * Registers the meters whose labels are known in advance. If they were registered on first use,
   * Prometheus alerts would miss the first event.
   */
  RpcMeters(MeterRegistry registry, String rpc) {
    this.registry = registry;
    this.rpc = rpc;
    partitions = CallMetric.PARTITIONS_PER_CALL.summary(registry, rpc);
    overloads = CallMetric.OVERLOADS.counter(registry, rpc);
    abandoned = CallMetric.ABANDONED_CALLS.counter(registry, rpc);
    internalErrors = CallMetric.FAULTS.counter(registry, rpc);
  }

  void recordCompletedCall(String status, long nanos) {
    Timer cached = calls.get(status);
    Timer timer = cached == null ? calls.computeIfAbsent(status, this::timer) : cached;
    timer.record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(String status) {
    return CallMetric.CALLS.timer(registry, rpc, status);
  }

  /** Counts lookup results by position kind and outcome. */
  void results(String position, String outcome, long count) {
    Map<String, Counter> cached = results.get(position);
    Map<String, Counter> byOutcome =
        cached == null
            ? results.computeIfAbsent(position, unused -> new ConcurrentHashMap<>())
            : cached;
    Counter counter = byOutcome.get(outcome);
    if (counter == null) {
      counter =
          byOutcome.computeIfAbsent(
              outcome, unused -> CallMetric.ANSWERS.counter(registry, rpc, position, outcome));
    }
    counter.increment((double) count);
  }

  /** Counts lookups by how they were served, such as {@code memory} or {@code broker}. */
  void lookups(String path, long count) {
    Counter cached = lookups.get(path);
    Counter counter = cached == null ? lookups.computeIfAbsent(path, this::lookups) : cached;
    counter.increment((double) count);
  }

  private Counter lookups(String path) {
    return CallMetric.LOOKUPS.counter(registry, rpc, path);
  }

  /** Records the number of partitions in a call. */
  void partitions(int count) {
    partitions.record(count);
  }

  void recordOverload() {
    overloads.increment();
  }

  /** Counts a call that was cancelled or timed out before its response was sent. */
  void abandoned() {
    abandoned.increment();
  }

  void recordInternalError() {
    internalErrors.increment();
  }
}
