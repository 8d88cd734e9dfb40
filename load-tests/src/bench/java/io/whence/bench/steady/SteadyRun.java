package io.whence.bench.steady;

import io.whence.bench.Caller;
import io.whence.bench.Channels;
import io.whence.bench.Load;
import io.whence.bench.Machine;
import io.whence.bench.ProcessStats;
import io.whence.bench.Sample;
import io.whence.bench.ServerMemory;
import io.whence.bench.WhenceServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Applies a constant load and samples the server after each window. Thread safety: single-writer.
 */
record SteadyRun(
    WhenceServer server, Map<Kind, Double> ratesPerSecond, int windowCount, long windowNanos) {
  private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How often the callers are checked for failures. */
  private static final long POLL_NANOS = 200_000_000;

  private static final double NANOS_PER_SECOND = 1e9;
  private static final double NANOS_PER_MINUTE = 60e9;

  /** Runs the load and returns the measurements of each window. */
  List<Window> windows() throws Exception {
    int threadCount = Arrays.stream(Kind.values()).mapToInt(Kind::callers).sum();
    ExecutorService threads = Executors.newFixedThreadPool(threadCount);
    try (Channels channels = Channels.open(server.port(), threadCount)) {
      SteadyTopic.create(channels.of(0));
      Map<Kind, List<PacedCaller>> callers = paced(warmedUp(channels));
      List<Future<Void>> running = new ArrayList<>();
      callers.values().forEach(all -> all.forEach(caller -> running.add(threads.submit(caller))));
      List<Window> windows = new ArrayList<>();
      long startNanos = System.nanoTime();
      for (int i = 0; i < windowCount; i++) {
        waitUnlessCallerFails(running, startNanos + (i + 1) * windowNanos);
        windows.add(window(callers, startNanos));
      }
      return windows;
    } finally {
      threads.shutdownNow();
      threads.awaitTermination(30, TimeUnit.SECONDS);
    }
  }

  /** Creates the callers and runs them unthrottled for a while, to warm up the JIT compiler. */
  private Map<Kind, List<Caller>> warmedUp(Channels channels) throws Exception {
    Map<Kind, List<Caller>> callers = new EnumMap<>(Kind.class);
    List<Caller> all = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      for (int i = 0; i < kind.callers(); i++) {
        Caller caller = kind.caller(channels.of(all.size()), i);
        callers.computeIfAbsent(kind, k -> new ArrayList<>()).add(caller);
        all.add(caller);
      }
    }
    Load.run(all, Math.min(WARM_UP_NANOS, windowNanos));
    return callers;
  }

  private Map<Kind, List<PacedCaller>> paced(Map<Kind, List<Caller>> callers) {
    Map<Kind, List<PacedCaller>> paced = new EnumMap<>(Kind.class);
    callers.forEach(
        (kind, all) -> {
          long intervalNanos = (long) (all.size() * NANOS_PER_SECOND / ratesPerSecond.get(kind));
          long now = System.nanoTime();
          List<PacedCaller> ofKind = new ArrayList<>();
          for (Caller caller : all) {
            long start = now + intervalNanos * ofKind.size() / all.size();
            ofKind.add(new PacedCaller(caller, start, intervalNanos));
          }
          paced.put(kind, ofKind);
        });
    return paced;
  }

  /** Waits until {@code untilNanos}, but throws as soon as a caller fails. */
  private static void waitUnlessCallerFails(List<Future<Void>> running, long untilNanos)
      throws Exception {
    while (System.nanoTime() < untilNanos) {
      for (Future<Void> caller : running) {
        if (caller.isDone()) {
          try {
            caller.get();
          } catch (ExecutionException e) {
            throw new IllegalStateException("a call failed: " + e.getCause(), e.getCause());
          }
        }
      }
      if (Thread.interrupted()) {
        throw new InterruptedException("during the load test");
      }
      LockSupport.parkNanos(Math.min(untilNanos - System.nanoTime(), POLL_NANOS));
    }
  }

  private Window window(Map<Kind, List<PacedCaller>> callers, long startNanos) throws Exception {
    Map<Kind, Sample> calls = new EnumMap<>(Kind.class);
    callers.forEach(
        (kind, all) ->
            calls.put(
                kind,
                Sample.of(
                    all.stream().flatMapToLong(caller -> Arrays.stream(caller.take())).toArray(),
                    windowNanos)));
    ProcessStats stats = ProcessStats.of(server.pid());
    ServerMemory memory = ServerMemory.afterCollection(server);
    // Discard the calls that the forced GC delayed.
    callers.values().forEach(all -> all.forEach(PacedCaller::take));
    Window window =
        new Window(
            (System.nanoTime() - startNanos) / NANOS_PER_MINUTE,
            calls,
            memory.heapBytes(),
            stats.residentBytes(),
            openFiles(),
            stats.threads());
    Machine.progress(
        String.format(
            Locale.ROOT,
            "%.1f min: heap %.1f MB, resident %.1f MB, lookups p99 %.2f ms",
            window.minutes(),
            window.heapBytes() / 1e6,
            window.residentBytes() / 1e6,
            calls.get(Kind.LOOKUP).p99Ms()));
    return window;
  }

  private long openFiles() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("/proc", server.pid() + "", "fd"))) {
      return files.count();
    }
  }
}
