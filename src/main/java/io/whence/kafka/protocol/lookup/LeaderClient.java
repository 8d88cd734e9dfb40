package io.whence.kafka.protocol.lookup;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.KafkaText;
import io.whence.kafka.protocol.fetch.BrokerClient;
import io.whence.kafka.protocol.fetch.ClientSettings;
import io.whence.kafka.protocol.fetch.FetchLimits;
import io.whence.model.ErrorReason;
import io.whence.remote.Brokers;
import io.whence.remote.FetchedBatches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * Reads from partition leaders on behalf of requests. It has its own connections, because a
 * fetcher's are blocked by long polls. The I/O thread starts on demand and ends when idle. Thread
 * safety: thread-safe.
 */
public final class LeaderClient implements Brokers, AutoCloseable {
  private static final long IDLE_MS = TimeUnit.MINUTES.toMillis(5);
  private static final int MAX_BYTES_IN_FLIGHT = 64 << 20;
  private static final long CLOSE_WAIT_MS = 1_000;

  /** Repeated login attempts can lock an account. */
  private static final long FAILURE_BACKOFF_MS = 5_000;

  private static final KafkaFault CLOSED =
      new KafkaFault(ErrorReason.DRAINING, "the server is shutting down");

  private final AbstractConfig config;
  private final FetchLimits fetchLimits;
  private final Limits limits;
  private final ThreadFactory threads;
  private final LongConsumer onBytes;

  // Guarded by this.
  private final List<PartitionRequest> queued = new ArrayList<>();
  private int flushed;
  private @Nullable Thread thread;
  private KafkaFault rejection = CLOSED;
  private long rejectUntilMs;

  private volatile @Nullable BrokerClient client;
  private volatile boolean closed;

  /** {@code onBytes} receives the record bytes of each response. */
  public LeaderClient(
      Map<String, ?> settings,
      Duration requestTimeout,
      long scanBytes,
      ThreadFactory threads,
      LongConsumer onBytes) {
    this.fetchLimits = FetchLimits.configured(settings, requestTimeout);
    this.config = ClientSettings.of("lookups", settings, fetchLimits);
    this.limits = new Limits(requestTimeout, scanBytes, new Semaphore(MAX_BYTES_IN_FLIGHT));
    this.threads = threads;
    this.onBytes = onBytes;
  }

  @Override
  public Limits limits() {
    return limits;
  }

  @Override
  public CompletableFuture<Listed> listOffset(
      Brokers.Target target, long timestampMs, Duration timeout) {
    PartitionRequest.Api api =
        timestampMs <= MAX_TIMESTAMP
            ? PartitionRequest.Api.SPECIAL_TIMESTAMP
            : PartitionRequest.Api.LIST_OFFSETS;
    return queue(new PartitionRequest(target, api, timestampMs, 0, timeout)).listed();
  }

  @Override
  public CompletableFuture<FetchedBatches> fetch(
      Brokers.Target target, long offset, int maxBytes, Duration timeout) {
    return queue(
            new PartitionRequest(target, PartitionRequest.Api.FETCH, offset, maxBytes, timeout))
        .fetched();
  }

  private synchronized PartitionRequest queue(PartitionRequest request) {
    if (closed || BrokerClient.nowMs() < rejectUntilMs) {
      request.fail(closed ? CLOSED : rejection);
    } else {
      queued.add(request);
    }
    return request;
  }

  @Override
  public synchronized void flush() {
    flushed = queued.size();
    if (thread == null && flushed > 0) {
      thread = threads.newThread(this::run);
      thread.start();
    }
    BrokerClient current = client;
    if (current != null) {
      current.wakeup();
    }
  }

  private synchronized List<PartitionRequest> take() {
    List<PartitionRequest> taken = List.copyOf(queued.subList(0, flushed));
    queued.subList(0, flushed).clear();
    flushed = 0;
    return taken;
  }

  private void run() {
    LeaderSession session = null;
    KafkaFault fault = null;
    try (BrokerClient opened = BrokerClient.open(config, fetchLimits, () -> {})) {
      client = opened;
      session =
          new LeaderSession(opened, Math.toIntExact(limits.requestTimeout().toMillis()), onBytes);
      long idleMs = IDLE_MS + limits.requestTimeout().toMillis();
      for (long activeMs = BrokerClient.nowMs();
          !closed && BrokerClient.nowMs() - activeMs < idleMs; ) {
        List<PartitionRequest> requests = take();
        activeMs = requests.isEmpty() ? activeMs : BrokerClient.nowMs();
        session.add(requests);
        session.poll();
      }
    } catch (AuthenticationException e) {
      fault =
          new KafkaFault(
              ErrorReason.NOT_AUTHORIZED,
              "authentication with the cluster failed: " + e.getMessage());
    } catch (RuntimeException e) {
      fault =
          new KafkaFault(
              ErrorReason.LEADER_UNAVAILABLE, "the connection failed: " + KafkaText.of(e));
    }
    ended(closed ? CLOSED : fault, session);
  }

  private void ended(@Nullable KafkaFault fault, @Nullable LeaderSession session) {
    List<PartitionRequest> rejected = List.of();
    synchronized (this) {
      client = null;
      thread = null;
      if (fault != null) {
        rejection = fault;
        rejectUntilMs = BrokerClient.nowMs() + FAILURE_BACKOFF_MS;
        flushed = queued.size();
        rejected = take();
      }
      flush();
    }
    if (fault != null) {
      rejected.forEach(request -> request.fail(fault));
      if (session != null) {
        session.failAll(fault);
      }
    }
  }

  @Override
  public void close() {
    Thread running;
    synchronized (this) {
      closed = true;
      flush();
      running = thread;
    }
    if (running != null) {
      try {
        running.join(CLOSE_WAIT_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
