package io.whence.kafka.protocol.commit;

import com.google.common.cache.Cache;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.kafka.ClientTimeouts;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.Connector;
import io.whence.kafka.client.NetworkLoop;
import io.whence.model.HeapShare;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Sends Kafka requests on the calling thread. Unlike AdminClient, which looks up the coordinator
 * for every call, this client caches coordinators and leaders. Each concurrent caller borrows its
 * own <i>session</i> (a set of broker connections) from a pool. Thread-safe.
 */
public final class ProtocolClient implements AutoCloseable {

  /**
   * Sessions are closed after this idle time, to release the extra connections opened during a
   * burst of commits.
   */
  private static final Duration MAX_IDLE = Duration.ofMinutes(3);

  /** CONCURRENT_TRANSACTIONS is normal for this long, while the previous markers are written. */
  private static final Duration MARKER_DELAY = Duration.ofMillis(20);

  private final ClientFactory clients;
  private final Connector connector;
  private final int transactionTimeoutMs;
  private final Duration attemptTimeout;
  private final Cache<Route, Endpoint> routes = newRouteCache();

  /** Like {@link #routes}, but keeps a broker after a failed request. */
  private final Cache<Route, Endpoint> lastRoutes = newRouteCache();

  /** The idle sessions, most recently used first. */
  @GuardedBy("this")
  private final Deque<IdleSession> idleSessions = new ArrayDeque<>();

  private volatile boolean closed;

  private record IdleSession(BrokerSession session, Deadline expiry) {}

  /**
   * Creates a client, which connects on first use. The settings must include {@code
   * transaction.timeout.ms}.
   */
  public ProtocolClient(
      ClientFactory clients, Map<String, Object> settings, Duration requestTimeout) {
    this.clients = clients;
    connector = clients.connector(settings);
    attemptTimeout = ClientTimeouts.perBrokerTimeout(requestTimeout);
    String key = ProducerConfig.TRANSACTION_TIMEOUT_CONFIG;
    transactionTimeoutMs =
        (Integer)
            ConfigDef.parseType(key, connector.config().originals().get(key), ConfigDef.Type.INT);
  }

  /** Describes a request quota that the last known coordinator of a group has recently applied. */
  public Optional<KafkaFault> throttling(String group) {
    return Optional.ofNullable(lastRoutes.getIfPresent(Route.group(group)))
        .flatMap(coordinator -> clients.requestThrottling(coordinator.node()));
  }

  /** Creates a loop with this client's settings and login backoff. */
  NetworkLoop<GroupRead> newReadLoop(ThreadFactory threads) {
    return new NetworkLoop<>(
        connector,
        attemptTimeout,
        threads,
        SharedReadSession::new,
        (read, fault) -> read.fallBack());
  }

  /** Opens a session for a later request. Blocks until it has connected or failed. */
  public void connect() {
    try {
      withSession(session -> session.awaitConnections(Deadline.in(attemptTimeout)));
    } catch (KafkaException e) {
      // The first request connects again, and reports its own failure.
    }
  }

  Optional<Endpoint> cached(Route route) {
    return Optional.ofNullable(routes.getIfPresent(route));
  }

  int transactionTimeoutMs() {
    return transactionTimeoutMs;
  }

  /** Shortens a deadline so that time remains to try another broker. */
  Deadline attemptDeadline(Deadline deadline) {
    return deadline.within(attemptTimeout);
  }

  /**
   * Runs an operation against the coordinator or leader that {@code route} identifies. Repeats it
   * after retriable errors, and throws {@link TimeoutException} at the deadline.
   */
  <T> T retry(Route route, Deadline deadline, Function<Endpoint, T> operation) {
    return retry(route, deadline, RetryListener.NONE, operation);
  }

  <T> T retry(
      Route route, Deadline deadline, RetryListener listener, Function<Endpoint, T> operation) {
    Deadline markersDue = Deadline.in(MARKER_DELAY);
    Backoff concurrentTransactionsBackoff = Backoff.forTransactionMarkers();
    Backoff errorBackoff = Backoff.forFailures();
    while (true) {
      try {
        return operation.apply(locate(route, deadline));
      } catch (ConcurrentTransactionsException e) {
        if (markersDue.isExpired()) {
          listener.beforeRetry(e);
        }
        concurrentTransactionsBackoff.pause(deadline);
      } catch (RetriableException e) {
        invalidate(route);
        if (!closed) {
          listener.beforeRetry(e);
        }
        errorBackoff.pause(deadline);
        if (deadline.isExpired() || closed || Thread.currentThread().isInterrupted()) {
          throw new TimeoutException(e.getMessage(), e);
        }
      }
    }
  }

  /**
   * Sends a read-only request. The first attempt uses a shorter timeout, so that the request can be
   * retried on a new connection if the old one was dropped silently.
   */
  <T> T read(
      Route route,
      AbstractRequest.Builder<?> request,
      Deadline deadline,
      Function<AbstractResponse, T> parse) {
    AtomicBoolean alreadyAttempted = new AtomicBoolean();
    return retry(
        route,
        deadline,
        endpoint ->
            parse.apply(
                send(
                    endpoint,
                    request,
                    alreadyAttempted.getAndSet(true) ? deadline : attemptDeadline(deadline))));
  }

  Endpoint locate(Route route, Deadline deadline) {
    Endpoint endpoint = routes.getIfPresent(route);
    if (endpoint == null) {
      Deadline attempt = attemptDeadline(deadline);
      endpoint =
          withSession(
              session -> {
                var lookup =
                    new BrokerSession.Call(session.anyBroker(attempt), route.lookupRequest());
                return route.endpoint(session.exchange(List.of(lookup), attempt).get(0));
              });
      routes.put(route, endpoint);
      lastRoutes.put(route, endpoint);
    }
    return endpoint;
  }

  void invalidate(Route route) {
    routes.invalidate(route);
  }

  AbstractResponse send(Endpoint endpoint, AbstractRequest.Builder<?> request, Deadline deadline) {
    return withSession(
        session ->
            session
                .exchange(List.of(new BrokerSession.Call(endpoint.node(), request)), deadline)
                .get(0));
  }

  /** Throws the error of a response, if it has one. */
  static AbstractResponse throwIfError(AbstractResponse response) {
    response.errorCounts().keySet().forEach(Errors::maybeThrow);
    return response;
  }

  <T> T withSession(Function<BrokerSession, T> work) {
    BrokerSession session = takeIdle().orElseGet(this::open);
    boolean closeAllIdle = false;
    try {
      return work.apply(session);
    } catch (TimeoutException | AuthenticationException e) {
      // Close all idle sessions. A timeout can mean that a load balancer dropped this connection,
      // and it may have dropped the idle connections too. After an authentication failure, idle
      // sessions must not be reused, because only newly opened sessions back off before they
      // authenticate again.
      closeAllIdle = true;
      throw e;
    } finally {
      release(session, closeAllIdle);
    }
  }

  private BrokerSession open() {
    return new BrokerSession(
        connector.open(),
        connector.config().getInt(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG),
        () -> closed);
  }

  private synchronized Optional<BrokerSession> takeIdle() {
    while (!idleSessions.isEmpty() && idleSessions.getLast().expiry().isExpired()) {
      idleSessions.removeLast().session().client().close();
    }
    return Optional.ofNullable(idleSessions.pollFirst()).map(IdleSession::session);
  }

  private synchronized void release(BrokerSession session, boolean closeAllIdle) {
    idleSessions.addFirst(new IdleSession(session, Deadline.in(MAX_IDLE)));
    if (closed || closeAllIdle) {
      closeIdle();
    }
  }

  private synchronized void closeIdle() {
    idleSessions.forEach(entry -> entry.session().client().close());
    idleSessions.clear();
  }

  /** Closes the client. Any requests in flight fail. */
  @Override
  public synchronized void close() {
    closed = true;
    closeIdle();
  }

  private static Cache<Route, Endpoint> newRouteCache() {
    return HeapShare.GROUP_ROUTES
        .<Route, Endpoint>cache(3, (route, broker) -> 200 + route.name().length())
        .build();
  }
}
