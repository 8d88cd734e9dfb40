package io.whence.kafka.protocol.logend;

import io.whence.kafka.protocol.fetch.BrokerClient;
import io.whence.kafka.protocol.fetch.ClientSettings;
import io.whence.kafka.protocol.fetch.FetchLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Lists log ends without the admin client's per-call overhead, on connections that no fetch can
 * block. It serves only known leaders that respond promptly and without an error. It declines
 * everything else, so retries and error reporting stay with each batch's fallback. The I/O thread
 * starts on demand and ends when idle. Thread safety: thread-safe.
 */
public final class LogEndClient implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(LogEndClient.class);
  private static final long CLOSE_WAIT_MS = 1_000;

  /** Repeated login attempts can lock an account. */
  private static final long FAILURE_BACKOFF_MS = 30_000;

  private final AbstractConfig config;
  private final FetchLimits limits;
  private final int timeoutMs;
  private final ThreadFactory threads;
  private final Queue<List<LogEndBatch>> queued = new ConcurrentLinkedQueue<>();
  private volatile @Nullable BrokerClient client;
  private volatile boolean closed;

  // Guarded by this.
  private @Nullable Thread thread;
  private long notBeforeMs;

  public LogEndClient(Map<String, ?> settings, Duration requestTimeout, ThreadFactory threads) {
    this.limits = FetchLimits.configured(settings, requestTimeout);
    this.config = ClientSettings.of("log-ends", settings, limits);
    this.timeoutMs = Math.toIntExact(requestTimeout.toMillis());
    this.threads = threads;
  }

  /** Completes or declines every entry of a call's batches. Does not block. */
  public void submit(List<LogEndBatch> batches) {
    queued.add(batches);
    BrokerClient current = client;
    if (current == null) {
      drain(LogEndBatch::decline);
      start();
    } else {
      current.wakeup();
    }
  }

  private void drain(Consumer<LogEndBatch> action) {
    for (var batches = queued.poll(); batches != null; batches = queued.poll()) {
      batches.forEach(action);
    }
  }

  private synchronized void start() {
    if (thread == null && !closed && BrokerClient.nowMs() >= notBeforeMs) {
      thread = threads.newThread(this::run);
      thread.start();
    }
  }

  private void run() {
    long backoffMs = 0;
    try (BrokerClient opened = BrokerClient.open(config, limits, () -> {})) {
      serve(opened);
    } catch (RuntimeException e) {
      LOG.debug("listing log ends failed; using the admin client", e);
      backoffMs = FAILURE_BACKOFF_MS;
    }
    synchronized (this) {
      thread = null;
      notBeforeMs = BrokerClient.nowMs() + backoffMs;
    }
  }

  private void serve(BrokerClient opened) {
    LogEndSession session = new LogEndSession(opened, timeoutMs);
    client = opened;
    try {
      while (!closed && !session.isIdle()) {
        drain(session::add);
        session.poll();
      }
    } finally {
      client = null;
      drain(LogEndBatch::decline);
      session.declineAll();
    }
  }

  @Override
  public void close() {
    Thread running;
    synchronized (this) {
      closed = true;
      running = thread;
    }
    Optional.ofNullable(client).ifPresent(BrokerClient::wakeup);
    if (running != null) {
      try {
        running.join(CLOSE_WAIT_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
