package io.whence.bench.scale;

import io.whence.bench.Machine;
import io.whence.bench.WhenceServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;

/**
 * A server process. Every wait samples its metrics and fails if it exits. Thread safety:
 * single-writer.
 */
final class MonitoredServer implements AutoCloseable {
  private static final Duration WAIT_LIMIT = Duration.ofMinutes(30);
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(500);
  private static final int SAMPLES_PER_MESSAGE = 30;
  private static final int POLL_MS = 100;

  private final WhenceServer process;
  private final ServerMetrics metrics;
  private long sampledNanos = System.nanoTime();
  private int samples;

  MonitoredServer(WhenceServer process, ServerMetrics metrics) {
    this.process = process;
    this.metrics = metrics;
  }

  WhenceServer process() {
    return process;
  }

  void await(String description, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - start > WAIT_LIMIT.toNanos()) {
        throw new IllegalStateException("timed out waiting for " + description);
      }
      sampleIfDue();
      Thread.sleep(POLL_MS);
    }
  }

  /** Runs on the caller's thread, so that a scrape never overlaps a timed lookup. */
  void sampleIfDue() throws IOException, InterruptedException {
    process.requireAlive();
    if (System.nanoTime() - sampledNanos > SAMPLE_INTERVAL.toNanos() && process.isListening()) {
      metrics.sample(process);
      sampledNanos = System.nanoTime();
      if (++samples % SAMPLES_PER_MESSAGE == 0) {
        Machine.progress(metrics.progress());
      }
    }
  }

  double cpuSeconds() {
    return ProcessHandle.of(process.pid())
            .flatMap(handle -> handle.info().totalCpuDuration())
            .orElseThrow()
            .toMillis()
        / 1e3;
  }

  /** Kills the server with SIGKILL, unless it has stopped. */
  @Override
  public void close() {
    process.close();
  }
}
