package io.whence.lag;

import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Holds the {@link LagMonitor} of each source. Thread-safe. */
public final class LagMonitors {
  private final InstantSource clock;
  private final Map<String, AllowedDelays> delays;
  private final Predicate<String> isPolled;
  private final Map<String, LagMonitor> bySource = new ConcurrentHashMap<>();

  public LagMonitors(InstantSource clock) {
    this(clock, Map.of(), source -> true);
  }

  public LagMonitors(
      InstantSource clock, Map<String, AllowedDelays> delaysBySource, Predicate<String> isPolled) {
    this.isPolled = isPolled;
    this.clock = clock;
    delays = delaysBySource;
  }

  public LagMonitor of(String source) {
    return bySource.computeIfAbsent(
        source,
        name ->
            new LagMonitor(
                clock, delays.getOrDefault(name, AllowedDelays.DEFAULT), isPolled.test(name)));
  }
}
