package io.whence.kafka.protocol.read;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.Connector;
import io.whence.model.HeapShare;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the connections of finished reads for later ones. Opening them takes six round trips, or 16
 * with TLS and SCRAM. Thread-safe.
 */
public final class ReadConnections implements AutoCloseable {
  /** Long enough for a whole response on a slow link, or for a fetch from tiered storage. */
  private static final Duration MIN_REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /** Limits the metadata that a client accumulates, and how long it uses one login. */
  private static final long MAX_AGE_MS = 600_000;

  private static final int MAX_IDLE_CLIENTS = 4;
  private static final long POLL_MS = 10;

  private final Duration requestTimeout;
  private final Supplier<Connector> connector;

  @GuardedBy("this")
  private final Deque<Lease> idle = new ArrayDeque<>();

  /** The client that {@link #connect} polls until a read takes it. */
  private final AtomicReference<@Nullable CompletableFuture<Optional<Lease>>> connecting =
      new AtomicReference<>();

  @GuardedBy("this")
  private boolean closed;

  /** A client. If it is reused, its connections and metadata may be out of date. */
  record Lease(BrokerClient client, long expiryMs, long credentialsVersion, boolean reused) {
    boolean isExpired() {
      return client.nowMs() >= expiryMs || client.credentialsVersion() != credentialsVersion;
    }
  }

  public ReadConnections(ClientFactory clients, Duration configuredTimeout) {
    requestTimeout = Comparators.max(MIN_REQUEST_TIMEOUT, configuredTimeout);
    connector = Suppliers.memoize(() -> newConnector(clients));
  }

  private Connector newConnector(ClientFactory clients) {
    // A receive buffer of -1 lets the operating system size it.
    Map<String, Object> defaults =
        Map.of(
            ConsumerConfig.FETCH_MAX_BYTES_CONFIG,
            4 << 20,
            ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG,
            HeapShare.scanBytes() / 2 / RangeQueue.FULL_FETCHES,
            ConsumerConfig.RECEIVE_BUFFER_CONFIG,
            -1);
    Map<String, Object> settings =
        new HashMap<>(clients.connector("reads", requestTimeout, defaults).config().originals());
    // Keep a configured client ID unchanged, because a quota may refer to it.
    settings.compute(ConsumerConfig.CLIENT_ID_CONFIG, clients.settings()::getOrDefault);
    return clients.connector(settings);
  }

  Connector connector() {
    return connector.get();
  }

  Duration requestTimeout() {
    return requestTimeout;
  }

  /** Connects in the background for a read of these topics. Call it at most once. */
  public void connect(Collection<String> topics, ThreadFactory threads) {
    CompletableFuture<Optional<Lease>> result = new CompletableFuture<>();
    connecting.set(result);
    var unused =
        result.completeAsync(() -> pollUntilTaken(topics), task -> threads.newThread(task).start());
  }

  private Optional<Lease> pollUntilTaken(Collection<String> topics) {
    Lease lease = null;
    try {
      lease = open();
      lease.client().metadata().track(topics);
      while (connecting.get() != null) {
        lease.client().poll(POLL_MS);
        lease.client().throwIfLoginRejected();
      }
      return Optional.of(lease);
    } catch (KafkaException e) {
      if (lease != null) {
        lease.client().close();
      }
      return Optional.empty(); // The read connects again, and reports its own failure.
    }
  }

  Lease borrow() {
    return takeConnecting().or(this::takeIdle).orElseGet(this::open);
  }

  Lease open() {
    long credentialsVersion = connector().credentialsVersion();
    BrokerClient client = connector().open();
    return new Lease(client, client.nowMs() + MAX_AGE_MS, credentialsVersion, false);
  }

  private Optional<Lease> takeConnecting() {
    return Optional.ofNullable(connecting.getAndSet(null)).flatMap(CompletableFuture::join);
  }

  private synchronized Optional<Lease> takeIdle() {
    for (Lease expired : idle.stream().filter(Lease::isExpired).toList()) {
      idle.remove(expired);
      expired.client().close();
    }
    return Optional.ofNullable(idle.pollFirst());
  }

  /** Takes back a healthy client that has no request in flight. */
  void release(Lease lease) {
    boolean kept = false;
    try {
      lease.client().poll(0); // The selector holds its last responses until the next poll.
      kept = keep(new Lease(lease.client(), lease.expiryMs(), lease.credentialsVersion(), true));
    } finally {
      if (!kept) {
        lease.client().close();
      }
    }
  }

  private synchronized boolean keep(Lease lease) {
    return !closed && idle.size() < MAX_IDLE_CLIENTS && idle.offerFirst(lease);
  }

  @Override
  public synchronized void close() {
    closed = true;
    takeConnecting().ifPresent(idle::add);
    idle.forEach(lease -> lease.client().close());
    idle.clear();
  }
}
