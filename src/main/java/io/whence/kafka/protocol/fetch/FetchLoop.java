package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.ProtocolVersions;
import io.whence.model.ErrorReason;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * The I/O thread of a fetcher: it assigns partitions to leaders, sends Fetch requests and passes
 * the responses to the worker thread. After an unexpected failure, the loop closes the network
 * client and creates a new one after a backoff. Other threads may call only {@link #stop}, {@link
 * #unsettle}, {@link #expedite} and {@link #fetchesByName}.
 */
final class FetchLoop implements Runnable {
  private final FetcherContext context;
  private final FetchAssignment assignment;
  private final Object signal = new Object();
  private final AtomicBoolean expediteRequested = new AtomicBoolean();
  private final Queue<FeedHandle> toUnsettle = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;
  private volatile boolean signalled;
  private volatile @Nullable BrokerClient client;
  private long resumeNanos;
  private int failures;
  private int loginFailures;
  private long rejectedCredentialsVersion;

  FetchLoop(FetcherContext context) {
    this.context = context;
    assignment = new FetchAssignment(context);
    resumeNanos = context.nanos();
    context.inbox().setWakeupAction(this::wakeup);
  }

  FetchAssignment assignment() {
    return assignment;
  }

  /** Returns whether any connected broker is too old to support topic IDs in Fetch requests. */
  boolean fetchesByName() {
    BrokerClient current = client;
    return current != null
        && current.metadata().fetch().nodes().stream()
            .flatMap(broker -> current.versions(broker).stream())
            .map(versions -> versions.apiVersion(ApiKeys.FETCH))
            .anyMatch(
                fetch -> fetch != null && fetch.maxVersion() == ProtocolVersions.FETCH_BY_NAME);
  }

  void stop() {
    stopped = true;
    wakeup();
  }

  /**
   * Wakes the I/O thread so that it immediately fetches any partition whose latest records are
   * needed by a client's offset lookup.
   */
  void expedite() {
    expediteRequested.set(true);
    wakeup();
  }

  /** Takes effect before the next Fetch, without waking the I/O thread. */
  void unsettle(FeedHandle feed) {
    toUnsettle.add(feed);
  }

  private void wakeup() {
    synchronized (signal) {
      signalled = true;
      signal.notifyAll();
    }
    BrokerClient current = client;
    if (current != null) {
      current.wakeup();
    }
  }

  @Override
  public void run() {
    try {
      while (!stopped && !Thread.currentThread().isInterrupted()) {
        runOnce();
      }
    } finally {
      context.inbox().close();
      shutDown();
    }
  }

  private void runOnce() {
    try {
      signalled = false;
      context.inbox().run();
      if (loginFailures > 0
          && rejectedCredentialsVersion != context.connector().credentialsVersion()) {
        loginFailures = 0;
        pause(0);
      }
      long pauseNanos = resumeNanos - context.nanos();
      BrokerClient current = client;
      if (pauseNanos > 0) {
        long pauseMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(pauseNanos));
        sleep(loginFailures > 0 ? Math.min(pauseMs, FetchBackoff.CREDENTIALS_POLL_MS) : pauseMs);
      } else if (current == null) {
        client = context.connector().open(() -> context.events().metadataRequested(context.name()));
      } else {
        fetch(current);
      }
    } catch (RuntimeException e) {
      restart(e);
    }
  }

  /** Waits without polling the client, because polling would immediately retry a rejected login. */
  private void sleep(long millis) {
    try {
      context
          .connector()
          .time()
          .waitObject(signal, () -> signalled || stopped, context.nowMs() + millis);
    } catch (TimeoutException elapsed) {
      // The pause is over.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void fetch(BrokerClient current) {
    long nowMs = context.nowMs();
    assignment.assign(current, nowMs);
    if (expediteRequested.getAndSet(false)) {
      assignment.requestImmediateFetch();
    }
    for (FeedHandle feed = toUnsettle.poll(); feed != null; feed = toUnsettle.poll()) {
      assignment.unsettle(feed);
    }
    current.poll(assignment.fetch(nowMs));
    Optional<AuthenticationException> rejection = current.getAndClearLoginFailure();
    if (assignment.hasRequestsInFlight()) {
      failures = 0;
      loginFailures = 0;
    } else if (rejection.isPresent()) {
      // Back off, because repeated login attempts can lock an account.
      pause(context.limits().backoff().loginMillis(++loginFailures));
      rejectedCredentialsVersion = current.credentialsVersion();
      String message = "authentication with the cluster failed: " + rejection.get().getMessage();
      assignment.report(new KafkaFault(ErrorReason.NOT_AUTHORIZED, message));
    }
  }

  private void pause(long millis) {
    resumeNanos = context.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void restart(RuntimeException failure) {
    context.events().fetcherFailed(context.name(), failure);
    pause(context.limits().backoff().millis(++failures));
    assignment.report(KafkaFault.unavailable("cannot connect: " + failure.getMessage()));
    assignment.unassignAll();
    closeClient();
  }

  private void shutDown() {
    BrokerClient current = client;
    try {
      if (current != null) {
        assignment.closeSessions(current);
      }
    } catch (RuntimeException e) {
      context.events().fetcherFailed(context.name(), e);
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
        context.events().fetcherFailed(context.name(), e);
      }
    }
  }
}
