package io.whence.kafka;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;

/**
 * An admin client that is replaced when its requests get no response for a while.
 *
 * <p>Kafka's admin client can stay attached forever to a broker that accepts connections but never
 * responds, such as a paused process. It abandons that broker after {@code request.timeout.ms}, but
 * its Metadata call expires at about the same time, and the next call picks the broker that it is
 * already connecting to (4.4.0, {@code KafkaAdminClient}). A new client starts from any broker.
 *
 * <p>Invariant: calls on a replaced client keep their full timeout. Thread-safe; clients are never
 * created or closed under the lock.
 */
public final class RenewedAdmin implements AutoCloseable {
  private static final String RESPONSES_METRIC = "response-total";
  private static final String METRIC_GROUP = "admin-client-metrics";
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /** A replaced client's calls have expired. A timeout of 0 would wait for its thread forever. */
  private static final Duration CLOSE_IMMEDIATELY = Duration.ofMillis(1);

  private final Object lock = new Object();
  private final Supplier<Admin> clients;
  private final long silenceNanos;
  private final long requestTimeoutNanos;
  private final LongSupplier nanoTime;
  private final Deque<Replaced> replaced = new ArrayDeque<>();
  private Client current;
  private double responsesBefore;
  private long waitingSinceNanos;
  private boolean waiting;
  private boolean renewing;
  private boolean closed;

  private record Client(Admin admin, Metric responses) {
    static Client of(Admin admin) {
      Metric responses =
          admin.metrics().entrySet().stream()
              .filter(metric -> metric.getKey().group().equals(METRIC_GROUP))
              .filter(metric -> metric.getKey().name().equals(RESPONSES_METRIC))
              .<Metric>map(Map.Entry::getValue)
              .findAny()
              .orElseThrow(
                  () ->
                      new IllegalStateException(
                          "the AdminClient exposes no response count metric"));
      return new Client(admin, responses);
    }

    double responseCount() {
      return (double) responses.metricValue();
    }
  }

  private record Replaced(Admin admin, long atNanos) {}

  RenewedAdmin(
      Supplier<Admin> clients, Duration silence, Duration requestTimeout, LongSupplier nanoTime) {
    this.clients = clients;
    this.silenceNanos = silence.toNanos();
    this.requestTimeoutNanos = requestTimeout.toNanos();
    this.nanoTime = nanoTime;
    this.current = Client.of(clients.get());
    this.responsesBefore = current.responseCount();
  }

  /**
   * Creates a client, which connects on first use. Each replacement reads the settings again, so
   * that it can start from the known brokers.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public static RenewedAdmin create(
      Supplier<Map<String, Object>> settings, Duration requestTimeout) {
    try {
      return new RenewedAdmin(
          () -> Admin.create(settings.get()),
          ClientTimeouts.attempt(requestTimeout),
          requestTimeout,
          System::nanoTime);
    } catch (KafkaException e) {
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause(); // The outer exceptions say only that creation failed.
      }
      throw new IllegalArgumentException(cause.getMessage(), e);
    }
  }

  /** Returns the current client. The caller must use it for a call that needs a broker response. */
  public Admin client() {
    List<Admin> expired = new ArrayList<>();
    boolean renew;
    synchronized (lock) {
      long now = nanoTime.getAsLong();
      while (!replaced.isEmpty() && now - replaced.peek().atNanos() > requestTimeoutNanos) {
        expired.add(replaced.remove().admin());
      }
      renew = isSilent(now) && !renewing && !closed;
      renewing |= renew;
    }
    expired.forEach(admin -> admin.close(CLOSE_IMMEDIATELY));
    if (renew) {
      renew();
    }
    synchronized (lock) {
      return current.admin();
    }
  }

  private boolean isSilent(long now) {
    double responses = current.responseCount();
    if (!waiting || responses != responsesBefore) {
      responsesBefore = responses;
      waitingSinceNanos = now;
      waiting = true;
    }
    return now - waitingSinceNanos >= silenceNanos;
  }

  private void renew() {
    try {
      install(Client.of(clients.get()));
    } catch (KafkaException e) {
      // No broker name resolves at the moment. The next call tries again.
    } finally {
      synchronized (lock) {
        renewing = false;
      }
    }
  }

  private void install(Client fresh) {
    synchronized (lock) {
      if (!closed) {
        long now = nanoTime.getAsLong();
        replaced.add(new Replaced(current.admin(), now));
        current = fresh;
        responsesBefore = fresh.responseCount();
        waitingSinceNanos = now;
        return;
      }
    }
    fresh.admin().close(CLOSE_IMMEDIATELY);
  }

  /** Fails the pending calls. */
  @Override
  public void close() {
    List<Admin> expired = new ArrayList<>();
    synchronized (lock) {
      closed = true;
      replaced.forEach(each -> expired.add(each.admin()));
      replaced.clear();
    }
    expired.forEach(admin -> admin.close(CLOSE_IMMEDIATELY));
    current.admin().close(CLOSE_TIMEOUT);
  }
}
