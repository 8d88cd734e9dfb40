package io.whence.kafka.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.kafka.BackgroundTask;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFailureText;
import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * An I/O thread with its own broker connections. Callers submit work items of type {@code T}. The
 * thread passes them in submission order to a {@link Session}, which turns them into Kafka
 * requests. The thread starts on demand and exits when idle. If the whole client fails, for example
 * after a rejected login, all pending work fails and new work is rejected for a backoff period,
 * which new credentials end. Thread-safe.
 */
public final class NetworkLoop<T> implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(NetworkLoop.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
  private static final long FAILURE_BACKOFF_MS = 5_000;
  private static final KafkaFault CLOSED =
      new KafkaFault(ErrorReason.DRAINING, "the server is shutting down");

  private final Connector connector;
  private final int timeoutMs;
  private final ThreadFactory threads;
  private final Function<LeaderRouter, Session<T>> sessionFactory;
  private final BiConsumer<T, KafkaFault> reject;
  private final Queue<T> pendingWork = new ConcurrentLinkedQueue<>();

  /**
   * The I/O thread's client. While it is non-null, the I/O thread is guaranteed to drain the queue
   * again, so {@link #submit} needs no lock.
   */
  private volatile @Nullable BrokerClient client;

  private volatile boolean closed;

  @GuardedBy("this")
  private @Nullable BackgroundTask task;

  @GuardedBy("this")
  private KafkaFault lastFailure = CLOSED;

  @GuardedBy("this")
  private long rejectUntilMs;

  @GuardedBy("this")
  private long failedCredentialsVersion;

  /**
   * Turns work items into Kafka requests and tracks their progress. A new session is created each
   * time the I/O thread starts, and is confined to that thread.
   */
  public interface Session<T> {
    void add(T work);

    /**
     * Sends the requests that are ready, and returns the maximum number of milliseconds that the
     * loop may wait before calling this method again.
     */
    long send(long nowMs);

    /** Fails all work that is waiting or in flight. */
    void failAll(KafkaFault cause);
  }

  /**
   * Creates the loop without starting its thread.
   *
   * @param reject a callback that fails a work item that was never passed to a session; it can run
   *     on any thread and must not block
   */
  public NetworkLoop(
      Connector connector,
      Duration requestTimeout,
      ThreadFactory threads,
      Function<LeaderRouter, Session<T>> sessionFactory,
      BiConsumer<T, KafkaFault> reject) {
    this.connector = connector;
    this.timeoutMs = Math.toIntExact(requestTimeout.toMillis());
    this.threads = threads;
    this.sessionFactory = sessionFactory;
    this.reject = reject;
  }

  public long nowMs() {
    return connector.time().milliseconds();
  }

  /** Returns false while the thread is not running or is still creating its client. */
  public boolean isOpen() {
    return client != null;
  }

  /** Queues or rejects work. Does not block. */
  public void submit(T work) {
    pendingWork.add(work);
    BrokerClient current = client;
    if (current == null) {
      startOrReject();
    } else {
      current.wakeup();
    }
  }

  /** Starts the thread before the first work arrives, so that its client can connect. */
  public synchronized void start() {
    if (task == null && !closed) {
      task = new BackgroundTask(threads, this::run);
      task.start();
    }
  }

  private void startOrReject() {
    KafkaFault rejection;
    synchronized (this) {
      if (task != null || pendingWork.isEmpty()) {
        return;
      }
      if (!closed
          && (nowMs() >= rejectUntilMs
              || connector.credentialsVersion() != failedCredentialsVersion)) {
        start();
        return;
      }
      rejection = closed ? CLOSED : lastFailure;
    }
    drain(work -> reject.accept(work, rejection));
  }

  private void drain(Consumer<T> action) {
    for (T work = pendingWork.poll(); work != null; work = pendingWork.poll()) {
      action.accept(work);
    }
  }

  private void run() {
    Session<T> session = null;
    KafkaFault failure = null;
    long credentialsVersion = connector.credentialsVersion();
    try (BrokerClient brokerClient = connector.open()) {
      LeaderRouter router = new LeaderRouter(brokerClient, timeoutMs);
      session = sessionFactory.apply(router);
      client = brokerClient;
      while (!closed && !router.expireTopicsAndCheckIdle()) {
        drain(session::add);
        router.poll(session.send(brokerClient.nowMs()));
      }
    } catch (RuntimeException e) {
      LOG.debug("the Kafka client failed", e);
      failure = describe(e);
    }
    synchronized (this) {
      client = null;
      task = null;
      if (failure != null) {
        lastFailure = failure;
        failedCredentialsVersion = credentialsVersion;
        rejectUntilMs = nowMs() + FAILURE_BACKOFF_MS;
      }
    }
    if (session != null) {
      session.failAll(closed || failure == null ? CLOSED : failure);
    }
    startOrReject();
  }

  private static KafkaFault describe(RuntimeException failure) {
    return failure instanceof AuthenticationException
        ? new KafkaFault(
            ErrorReason.NOT_AUTHORIZED,
            "authentication with the cluster failed: " + failure.getMessage())
        : KafkaFault.unavailable("the connection failed: " + KafkaFailureText.of(failure));
  }

  /** Fails all pending work, and waits briefly for the I/O thread to exit. */
  @Override
  public void close() {
    BackgroundTask runningTask;
    synchronized (this) {
      closed = true;
      runningTask = task;
    }
    Optional.ofNullable(client).ifPresent(BrokerClient::wakeup);
    if (runningTask != null) {
      runningTask.awaitStop(Deadline.in(CLOSE_TIMEOUT));
    }
  }
}
