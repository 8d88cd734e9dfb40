package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * What the I/O thread of a lane does: find out who leads, ask, wait, hand over. Whatever goes wrong
 * with the connections as a whole ends them, and new ones are made after a while. Thread safety:
 * single-writer; {@link #stop} is for any thread.
 */
final class FetchLoop implements Runnable {
  private static final long NANOS_PER_MS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int NO_SALT = 0;

  private final FetcherContext parts;
  private final AbstractConfig config;
  private final FetchAssignment roster;
  private volatile boolean stopped;
  private volatile @Nullable BrokerClient client;
  private volatile @Nullable Thread thread;
  private long holdUntilNanos = System.nanoTime();
  private int failures;
  private int refusals;

  FetchLoop(FetcherContext parts, AbstractConfig config) {
    this.parts = parts;
    this.config = config;
    roster = new FetchAssignment(parts);
    parts.inbox().onTask(this::wakeup);
  }

  FetchAssignment roster() {
    return roster;
  }

  boolean fetchesByName() {
    BrokerClient current = client;
    return current != null && current.fetchesByName();
  }

  void stop() {
    stopped = true;
    wakeup();
  }

  private void wakeup() {
    BrokerClient current = client;
    if (current != null) {
      current.wakeup();
    }
    LockSupport.unpark(thread);
  }

  @Override
  public void run() {
    thread = Thread.currentThread();
    try {
      while (isRunning()) {
        turn();
      }
    } finally {
      parts.inbox().close();
      end();
    }
  }

  private boolean isRunning() {
    return !stopped && !Thread.currentThread().isInterrupted();
  }

  private void turn() {
    try {
      parts.inbox().run();
      long held = holdUntilNanos - System.nanoTime();
      BrokerClient current = client;
      if (held > 0) {
        LockSupport.parkNanos(held);
      } else if (current == null) {
        client = BrokerClient.open(config, parts.limits(), this::metadataRequested);
      } else {
        fetch(current);
      }
    } catch (RuntimeException e) {
      restart(e);
    }
  }

  private void fetch(BrokerClient current) {
    long nowMs = BrokerClient.nowMs();
    roster.place(current, nowMs);
    long waitMs = roster.fetch(nowMs);
    current.poll(waitMs);
    Optional<AuthenticationException> refusal = current.refusal();
    if (roster.isWorking()) {
      failures = 0;
      refusals = 0;
    } else {
      refusal.ifPresent(this::hold);
    }
  }

  /** Too many attempts lock accounts. */
  private void hold(AuthenticationException refusal) {
    long millis = parts.limits().backoff().accessMillis(++refusals);
    holdUntilNanos = System.nanoTime() + millis * NANOS_PER_MS;
    roster.report(
        new KafkaFault(
            ErrorReason.NOT_AUTHORIZED,
            "authentication with the cluster failed: " + refusal.getMessage()));
  }

  private void restart(RuntimeException failure) {
    parts.events().fetcherFailed(parts.name(), failure);
    long millis = parts.limits().backoff().millis(++failures, NO_SALT);
    holdUntilNanos = System.nanoTime() + millis * NANOS_PER_MS;
    roster.report(
        new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "cannot connect: " + failure.getMessage()));
    roster.leaveAll();
    closeClient();
  }

  private void end() {
    BrokerClient current = client;
    try {
      if (current != null) {
        roster.closeSessions(current);
      }
    } catch (RuntimeException e) {
      parts.events().fetcherFailed(parts.name(), e);
    } finally {
      closeClient();
    }
  }

  private void closeClient() {
    BrokerClient current = client;
    client = null;
    if (current != null) {
      try {
        current.close();
      } catch (RuntimeException e) {
        parts.events().fetcherFailed(parts.name(), e);
      }
    }
  }

  private void metadataRequested() {
    parts.events().metadataRequested(parts.name());
  }
}
