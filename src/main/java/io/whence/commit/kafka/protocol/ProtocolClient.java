package io.whence.commit.kafka.protocol;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.kafka.Backoff;
import io.whence.kafka.ClientTimeouts;
import io.whence.kafka.Deadline;
import io.whence.kafka.LruCache;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Sends Kafka requests on the calling thread and caches coordinators, which AdminClient looks up
 * for every call. It keeps one set of connections per concurrent caller. Thread safety:
 * thread-safe.
 */
public final class ProtocolClient implements AutoCloseable {
  private static final int MAX_ROUTES = 40_000;

  /** Below the idle timeouts of brokers and common load balancers. */
  private static final Duration MAX_IDLE = Duration.ofMinutes(3);

  private final AbstractConfig config;
  private final Duration attemptTimeout;
  private final LruCache<Route, Endpoint> routes = new LruCache<>(MAX_ROUTES);

  /** Most recently used first. */
  @GuardedBy("this")
  private final Deque<Idle> idle = new ArrayDeque<>();

  private volatile boolean closed;

  private record Idle(BrokerSession session, Deadline expiry) {}

  /** Takes producer settings. Connects on first use. */
  public ProtocolClient(Map<String, Object> settings, Duration requestTimeout) {
    config = new AbstractConfig(ProducerConfig.configDef(), settings, false);
    attemptTimeout = ClientTimeouts.attempt(requestTimeout);
  }

  int transactionTimeoutMs() {
    return config.getInt(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG);
  }

  /** Shortens a deadline so that time remains to try another broker. */
  Deadline oneAttempt(Deadline deadline) {
    return deadline.within(attemptTimeout);
  }

  /**
   * Repeats an operation after retriable errors, and throws {@link TimeoutException} at the
   * deadline.
   */
  <T> T retry(Route route, Deadline deadline, Function<Endpoint, T> operation) {
    Backoff markers = Backoff.forMarkers();
    Backoff failures = Backoff.forFailures();
    while (true) {
      try {
        return operation.apply(locate(route, deadline));
      } catch (ConcurrentTransactionsException e) {
        markers.pause(deadline);
      } catch (RetriableException e) {
        invalidate(route);
        failures.pause(deadline);
        if (deadline.isOver() || closed || Thread.currentThread().isInterrupted()) {
          throw new TimeoutException(e.getMessage(), e);
        }
      }
    }
  }

  Endpoint locate(Route route, Deadline deadline) {
    Endpoint endpoint = routes.get(route);
    if (endpoint == null) {
      Deadline attempt = oneAttempt(deadline);
      endpoint =
          withSession(
              session -> {
                var lookup = new BrokerSession.Call(session.anyBroker(attempt), route.lookup());
                return route.endpoint(session.exchange(List.of(lookup), attempt).get(0));
              });
      routes.put(route, endpoint);
    }
    return endpoint;
  }

  void invalidate(Route route) {
    routes.remove(route);
  }

  AbstractResponse send(Endpoint to, AbstractRequest.Builder<?> request, Deadline deadline) {
    return withSession(
        session ->
            session.exchange(List.of(new BrokerSession.Call(to.node(), request)), deadline).get(0));
  }

  /** Throws the error of a response, if it has one. */
  static AbstractResponse checked(AbstractResponse response) {
    response.errorCounts().keySet().forEach(Errors::maybeThrow);
    return response;
  }

  <T> T withSession(Function<BrokerSession, T> work) {
    BrokerSession session = takeIdle().orElseGet(() -> new BrokerSession(config, () -> closed));
    try {
      return work.apply(session);
    } finally {
      release(session);
    }
  }

  private synchronized Optional<BrokerSession> takeIdle() {
    while (!idle.isEmpty() && idle.getLast().expiry().isOver()) {
      idle.removeLast().session().close();
    }
    return Optional.ofNullable(idle.pollFirst()).map(Idle::session);
  }

  private synchronized void release(BrokerSession session) {
    if (closed) {
      session.close();
    } else {
      idle.addFirst(new Idle(session, Deadline.in(MAX_IDLE)));
    }
  }

  /** Fails the requests in flight. */
  @Override
  public synchronized void close() {
    closed = true;
    idle.forEach(entry -> entry.session().close());
    idle.clear();
  }
}
