package io.whence.ops;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.whence.service.peer.PeerListener;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the metrics of requests to other Whence nodes. These metrics exist only for sources that
 * run in cluster mode. Thread-safe.
 */
@Singleton
public class PeerMetrics implements PeerListener {
  private final MeterRegistry registry;
  private final Map<String, Meters> bySource = new ConcurrentHashMap<>();

  /**
   * The meters of one source.
   *
   * @param requests the request timers, keyed by result
   * @param hedges counts slow requests that were also sent to other nodes (hedged requests)
   * @param unserved counts partitions that no other node could serve
   * @param unreachable the number of nodes that are currently unreachable
   */
  private record Meters(
      Map<String, Timer> requests, Counter hedges, Counter unserved, AtomicInteger unreachable) {}

  public PeerMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  private Meters meters(String source) {
    return bySource.computeIfAbsent(source, this::register);
  }

  private Meters register(String source) {
    AtomicInteger unreachable = new AtomicInteger();
    PeerMetric.UNREACHABLE.gauge(registry, unreachable::get, source);
    return new Meters(
        Stream.of("ok", "rejected", "unreachable")
            .collect(
                Collectors.toMap(
                    result -> result,
                    result -> PeerMetric.REQUESTS.timer(registry, source, result))),
        PeerMetric.HEDGES.counter(registry, source),
        PeerMetric.UNSERVED.counter(registry, source),
        unreachable);
  }

  @Override
  public void onRequest(String source, String result, long nanos) {
    Objects.requireNonNull(meters(source).requests().get(result))
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void onHedge(String source) {
    meters(source).hedges().increment();
  }

  @Override
  public void onUnservedPartitions(String source, int partitions) {
    meters(source).unserved().increment(partitions);
  }

  @Override
  public void onUnreachable(String source, int members) {
    meters(source).unreachable().set(members);
  }
}
