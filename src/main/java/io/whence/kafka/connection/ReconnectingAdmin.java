package io.whence.kafka.connection;

import io.whence.kafka.ClientTimeouts;
import io.whence.kafka.RetryPolicy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;

/**
 * Holds an admin client, and replaces it when its requests receive no response for a while.
 *
 * <p>Kafka's admin client can get stuck on a broker that accepts connections but never responds,
 * such as a paused process. The client disconnects after {@code request.timeout.ms}, but its
 * Metadata call expires at about the same time. The next call then selects the same broker again,
 * because a connection to that broker is already in progress (see {@code KafkaAdminClient} in Kafka
 * 4.4.0). A new client avoids this problem, because it can bootstrap from any broker.
 *
 * <p>New credentials also replace the client, which would otherwise report an earlier rejected
 * login until it has reconnected.
 *
 * <p>A replaced client stays open for the {@link RetryPolicy#limit}, so that its pending calls can
 * complete. Thread-safe; clients are never created or closed under the lock.
 */
public final class ReconnectingAdmin implements AutoCloseable {
  private static final String RESPONSES_METRIC = "response-total";
  private static final String METRIC_GROUP = "admin-client-metrics";
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The close timeout for a replaced client, whose calls have already expired. It is not 0, because
   * {@link Admin#close} would then wait indefinitely for the client's thread.
   */
  private static final Duration CLOSE_IMMEDIATELY = Duration.ofMillis(1);

  /** Bounds the open clients while no broker responds. */
  private static final int MAX_REPLACED_CLIENTS = 4;

  private final Object lock = new Object();
  private final TopicDescriber topics = new TopicDescriber(this::client);
  private final Supplier<Admin> clientFactory;
  private final long responseTimeoutNanos;
  private final long callTimeoutNanos;
  private final LongSupplier nanoTime;
  private final Deque<ReplacedClient> replacedClients = new ArrayDeque<>();
  private final LongSupplier credentialsVersion;
  private long seenCredentialsVersion;
  private Client current;
  private double lastResponseCount;
  private long waitingSinceNanos;
  private boolean awaitingResponse;
  private boolean replacementInProgress;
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

  private record ReplacedClient(Admin admin, long atNanos) {}

  ReconnectingAdmin(
      Supplier<Admin> clientFactory,
      LongSupplier credentialsVersion,
      Duration responseTimeout,
      Duration callTimeout,
      LongSupplier nanoTime) {
    this.clientFactory = clientFactory;
    this.responseTimeoutNanos = responseTimeout.toNanos();
    this.callTimeoutNanos = callTimeout.toNanos();
    this.nanoTime = nanoTime;
    this.credentialsVersion = credentialsVersion;
    this.seenCredentialsVersion = credentialsVersion.getAsLong();
    this.current = Client.of(clientFactory.get());
    this.lastResponseCount = current.responseCount();
  }

  /**
   * Creates a client, which connects on first use.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public static ReconnectingAdmin create(
      Supplier<Admin> clientFactory, LongSupplier credentialsVersion, Duration requestTimeout) {
    try {
      return new ReconnectingAdmin(
          clientFactory,
          credentialsVersion,
          ClientTimeouts.perBrokerTimeout(requestTimeout),
          new RetryPolicy(requestTimeout).limit(),
          System::nanoTime);
    } catch (KafkaException e) {
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause(); // The outer exceptions have only a generic message.
      }
      throw new IllegalArgumentException(cause.getMessage(), e);
    }
  }

  /**
   * Returns the current client. Call this method only when about to send a request to a broker,
   * because the call starts the timer that detects an unresponsive client.
   */
  public Admin client() {
    List<Admin> clientsToClose = new ArrayList<>();
    boolean shouldReplace;
    synchronized (lock) {
      long now = nanoTime.getAsLong();
      while (!replacedClients.isEmpty()
          && (replacedClients.size() > MAX_REPLACED_CLIENTS
              || now - replacedClients.peek().atNanos() > callTimeoutNanos)) {
        clientsToClose.add(replacedClients.remove().admin());
      }
      long version = credentialsVersion.getAsLong();
      shouldReplace =
          (isUnresponsive(now) || version != seenCredentialsVersion)
              && !replacementInProgress
              && !closed;
      seenCredentialsVersion = version;
      replacementInProgress |= shouldReplace;
    }
    clientsToClose.forEach(admin -> admin.close(CLOSE_IMMEDIATELY));
    if (shouldReplace) {
      replaceClient();
    }
    synchronized (lock) {
      return current.admin();
    }
  }

  public TopicDescriber topics() {
    return topics;
  }

  /** Returns how many responses the current client has received. */
  public long responseCount() {
    synchronized (lock) {
      return (long) current.responseCount();
    }
  }

  /** Returns the cluster ID from the current client's last metadata, without a request. */
  public Optional<String> clusterId() {
    synchronized (lock) {
      return KafkaClients.clusterId(current.admin());
    }
  }

  private boolean isUnresponsive(long now) {
    double responses = current.responseCount();
    if (!awaitingResponse || responses != lastResponseCount) {
      lastResponseCount = responses;
      waitingSinceNanos = now;
      awaitingResponse = true;
    }
    return now - waitingSinceNanos >= responseTimeoutNanos;
  }

  private void replaceClient() {
    try {
      install(Client.of(clientFactory.get()));
    } catch (KafkaException e) {
      // No broker hostname can currently be resolved. The next call tries again.
    } finally {
      synchronized (lock) {
        replacementInProgress = false;
      }
    }
  }

  private void install(Client replacement) {
    synchronized (lock) {
      if (!closed) {
        long now = nanoTime.getAsLong();
        replacedClients.add(new ReplacedClient(current.admin(), now));
        current = replacement;
        lastResponseCount = replacement.responseCount();
        waitingSinceNanos = now;
        return;
      }
    }
    replacement.admin().close(CLOSE_IMMEDIATELY);
  }

  /** Closes all clients, which fails their pending calls. */
  @Override
  public void close() {
    List<Admin> clientsToClose = new ArrayList<>();
    synchronized (lock) {
      closed = true;
      replacedClients.forEach(entry -> clientsToClose.add(entry.admin()));
      replacedClients.clear();
    }
    clientsToClose.forEach(admin -> admin.close(CLOSE_IMMEDIATELY));
    current.admin().close(CLOSE_TIMEOUT);
  }
}
