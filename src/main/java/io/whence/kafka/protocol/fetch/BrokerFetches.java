package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.protocol.fetch.PartitionFetchState.Ticket;
import io.whence.model.ErrorReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * One broker's Fetch session, for the partitions that it leads or serves as a {@link ReadReplica}.
 * At most one request is in flight, and none is sent while two responses await delivery. Confined
 * to the I/O thread.
 *
 * <p>The session pauses between small responses. Partitions that a request waits for are fetched
 * during that pause by an <i>expedited</i> request, which has no session and lists only them.
 */
final class BrokerFetches {
  private static final long FOREVER = Long.MAX_VALUE;
  private static final long CONNECTING_MS = 20;
  private static final long RACK_SUSPENSION_MS = 30_000;

  private final FetcherContext context;
  private final BrokerClient client;
  private final LogContext logContext;
  private final FetchSessionHandler session;
  private final FetchBudget budget;
  private final FetchPacer pacer = new FetchPacer();
  private final List<PartitionFetchState> partitions = new ArrayList<>();
  private final Map<TopicPartition, FetchedBounds> sessionBounds = new HashMap<>();
  private final Function<Node, BrokerFetches> brokers;
  private Node node;
  private long rackSuspendedUntilMs;
  private @Nullable Sent inFlight;
  private int pendingDeliveries;
  private int rotation;
  private long notBeforeMs;
  private long pausedUntilMs;
  private boolean expediteRequested;
  private int failures;
  private int loginFailures;
  private boolean connectionFailureHandled;
  private boolean sessionClosed;

  /** {@code handler} is the session's, except for an expedited request. */
  private record Sent(
      FetchSessionHandler handler, Map<TopicPartition, Ticket> tickets, long nanos) {}

  BrokerFetches(
      FetcherContext context,
      BrokerClient client,
      Node node,
      Function<Node, BrokerFetches> brokers) {
    this.brokers = brokers;
    this.context = context;
    this.client = client;
    this.node = node;
    budget = new FetchBudget(context.limits());
    logContext = new LogContext("[" + context.name() + ", broker " + node.id() + "] ");
    session = new FetchSessionHandler(logContext, node.id());
  }

  void add(PartitionFetchState state) {
    partitions.add(state);
  }

  void remove(PartitionFetchState state) {
    partitions.remove(state);
  }

  /** Updates the broker's address from new metadata. */
  void moveTo(Node address) {
    node = address;
  }

  /** Sends a Fetch if one is due, and returns the milliseconds until the next check. */
  long fetch(long nowMs) {
    if (inFlight != null || pendingDeliveries > 1) {
      return FOREVER;
    }
    if (nowMs < notBeforeMs) {
      return notBeforeMs - nowMs;
    }
    if (nowMs < pausedUntilMs) {
      if (expediteRequested) {
        expedite(nowMs);
      }
      return pausedUntilMs - nowMs;
    }
    long wait = nextDueMs(nowMs);
    if (wait > 0) {
      return wait;
    }
    if (connect(nowMs)) {
      send(nowMs);
      return FOREVER;
    }
    // The client may also be waiting for metadata, which can take long.
    long delay = Math.min(CONNECTING_MS, client.delayMs(node));
    return Math.max(delay, notBeforeMs - nowMs);
  }

  private long nextDueMs(long nowMs) {
    long wait = FOREVER;
    for (PartitionFetchState state : partitions) {
      wait = Math.min(wait, dueInMs(state, nowMs));
    }
    return wait;
  }

  private long dueInMs(PartitionFetchState state, long nowMs) {
    long pauseMs = Math.max(pacer.pauseMs(state, nowMs), state.pollInMs(this, nowMs));
    return Math.max(state.fetchableIn(nowMs), pauseMs);
  }

  boolean isPaused(PartitionFetchState state, long nowMs) {
    return pacer.pauseMs(state, nowMs) > 0;
  }

  /**
   * Omits the rack from requests for a while, so that this broker serves the partitions that it
   * leads.
   */
  void suspendRack(long nowMs) {
    rackSuspendedUntilMs = nowMs + RACK_SUSPENSION_MS;
  }

  private void redirect(FetchResponseReader.Redirect redirect, long nowMs) {
    Node follower = client.metadata().fetch().nodeById(redirect.brokerId());
    if (follower == null || follower.id() == node.id()) {
      suspendRack(nowMs);
    } else if (redirect.partition().isLedBy(this)) {
      redirect.partition().redirect(brokers.apply(follower), redirect.bounds(), nowMs);
    }
  }

  private boolean connect(long nowMs) {
    if (client.hasFailed(node) && !connectionFailureHandled) {
      connectionFailureHandled = true;
      handleConnectionFailure(nowMs);
      if (nowMs < notBeforeMs) {
        return false;
      }
    }
    boolean ready = client.ready(node);
    if (!client.hasFailed(node)) {
      connectionFailureHandled = false;
    }
    return ready;
  }

  private void handleConnectionFailure(long nowMs) {
    Optional<AuthenticationException> rejection = client.loginFailure(node);
    if (rejection.isPresent()) {
      loginRejected(rejection.get(), nowMs);
    } else {
      fail(ErrorReason.LEADER_UNAVAILABLE, name() + " is unreachable");
    }
  }

  private void loginRejected(AuthenticationException rejection, long nowMs) {
    notBeforeMs = nowMs + context.limits().backoff().loginMillis(++loginFailures);
    fail(
        ErrorReason.NOT_AUTHORIZED,
        name() + " failed to authenticate this server: " + rejection.getMessage());
  }

  private void fail(ErrorReason reason, String message) {
    context.events().brokerFailed(context.name(), node.id(), message);
    KafkaFault fault = new KafkaFault(reason, message);
    for (PartitionFetchState state : List.copyOf(partitions)) {
      if (state.isLedBy(this)) {
        state.useLeader();
        state.report(fault);
      } else {
        state.rejectReplica(context.nowMs());
      }
    }
  }

  private void send(long nowMs) {
    Map<TopicPartition, Ticket> tickets = new LinkedHashMap<>();
    // Without a session, the first partition could otherwise fill every response.
    rotation = (rotation + 1) % partitions.size();
    for (int i = 0; i < partitions.size(); i++) {
      PartitionFetchState state = partitions.get((rotation + i) % partitions.size());
      if (dueInMs(state, nowMs) == 0) {
        tickets.put(state.partition(), state.ticket(this));
      }
    }
    // Partitions that are not requested leave the session.
    sessionBounds.keySet().retainAll(tickets.keySet());
    send(session, tickets, waitMs(tickets), nowMs);
  }

  private void send(
      FetchSessionHandler handler, Map<TopicPartition, Ticket> tickets, int waitMs, long nowMs) {
    var builder = handler.newBuilder(tickets.size(), false);
    int partitionBytes = context.limits().partitionMaxBytes();
    tickets.forEach(
        (partition, ticket) ->
            builder.add(partition, ticket.state().request(ticket, partitionBytes)));
    int maxBytes = FetchPacer.maxBytes(tickets.values(), budget.maxBytes());
    FetchRequest.Builder request =
        FetchRequests.of(builder.build(), maxBytes, waitMs)
            .rackId(nowMs < rackSuspendedUntilMs ? "" : context.rack());
    if (handler != session) {
      request.metadata(FetchMetadata.LEGACY); // The broker must not create a second session.
    }
    Sent sent = new Sent(handler, tickets, context.nanos());
    inFlight = sent;
    context.events().fetchSent(context.name(), node.id());
    client.send(node, request, budget.timeoutMs(), response -> onResponse(response, sent));
  }

  void requestExpedite() {
    expediteRequested = true;
  }

  private void expedite(long nowMs) {
    expediteRequested = false;
    Map<TopicPartition, Ticket> tickets = new LinkedHashMap<>();
    for (PartitionFetchState state : partitions) {
      if (state.takeExpedite() && dueInMs(state, nowMs) == 0) {
        tickets.put(state.partition(), state.ticket(this));
      }
    }
    if (!tickets.isEmpty() && connect(nowMs)) {
      send(new FetchSessionHandler(logContext, node.id()), tickets, 0, nowMs);
    }
  }

  private int waitMs(Map<TopicPartition, Ticket> tickets) {
    if (tickets.values().stream().anyMatch(ticket -> ticket.state().isStalled())) {
      return context.limits().stalledWaitMillis();
    }
    // The bounds of a new partition are needed immediately, even without records.
    return sessionBounds.keySet().containsAll(tickets.keySet())
        ? context.limits().maxWaitMillis()
        : 0;
  }

  private void onResponse(ClientResponse response, Sent sent) {
    inFlight = null;
    long nowMs = context.nowMs();
    // Do not count this disconnect again as a failed connection.
    connectionFailureHandled = response.wasDisconnected();
    if (response.authenticationException() != null) {
      sent.handler().handleError(response.authenticationException());
      loginRejected(response.authenticationException(), nowMs);
    } else if (response.versionMismatch() != null) {
      sent.handler().handleError(response.versionMismatch());
      notBeforeMs = nowMs + context.limits().backoff().access().toMillis();
      fail(
          ErrorReason.UNSUPPORTED,
          name() + " is too old: Whence requires Fetch v12; upgrade to Kafka 2.8 or later");
    } else if (response.wasDisconnected()) {
      sent.handler().handleError(new DisconnectException());
      disconnected(response, nowMs);
    } else {
      read((FetchResponse) response.responseBody(), response, sent, nowMs);
    }
  }

  private void disconnected(ClientResponse response, long nowMs) {
    retryLater(nowMs);
    // A single disconnect is normal for a restart, after which the partitions have new leaders.
    if (response.wasTimedOut()) {
      fail(
          ErrorReason.LEADER_UNAVAILABLE,
          name()
              + " timed out (fetch timeout "
              + budget.timeoutMs()
              + " ms); if the link is slow, raise request-timeout");
      budget.timedOut();
    } else if (failures > 1) {
      fail(ErrorReason.LEADER_UNAVAILABLE, name() + " disconnected");
    } else {
      context.events().brokerFailed(context.name(), node.id(), name() + " disconnected");
    }
  }

  private void retryLater(long nowMs) {
    failures++;
    notBeforeMs = nowMs + context.limits().backoff().millis(failures - 1);
  }

  private void read(FetchResponse body, ClientResponse response, Sent sent, long nowMs) {
    long receivedNanos = context.nanos();
    short version = response.requestHeader().apiVersion();
    if (body.throttleTimeMs() > 0) {
      context.events().throttled(context.name(), node.id(), body.throttleTimeMs());
      FetchPacer.throttled(sent.tickets().values());
    }
    // Over a byte or request quota, the broker omits all partitions, changed or not. It keeps the
    // session and its cached bounds, so the next unthrottled response reports the changes.
    boolean withheld = body.throttleTimeMs() > 0 && body.data().responses().isEmpty();
    if (!sent.handler().handleResponse(body, version)
        && !(withheld && body.error() == Errors.NONE)) {
      // The session expired or is invalid. The next request starts a new one.
      retryLater(nowMs);
      return;
    }
    failures = 0;
    loginFailures = 0;
    boolean expedited = sent.handler() != session;
    FetchResponseReader reader =
        new FetchResponseReader(
            name(), expedited ? new HashMap<>() : sessionBounds, sent.nanos(), nowMs);
    body.responseData(sent.handler().sessionTopicNames(), version)
        .forEach(
            (partition, data) -> {
              Ticket ticket = sent.tickets().remove(partition);
              if (ticket != null) {
                pacer.received(ticket.state(), FetchResponse.recordsSize(data), nowMs);
                reader.read(ticket, data);
              }
            });
    sent.tickets().values().forEach(withheld ? reader::throttled : reader::unchanged);
    budget.received(reader.bytes(), response.requestLatencyMs());
    long resumeMs = nowMs + context.limits().pauseMillis(reader.bytes(), partitions.size());
    pausedUntilMs = expedited ? Math.min(pausedUntilMs, resumeMs) : resumeMs;
    publish(reader, body, receivedNanos - sent.nanos(), nowMs);
  }

  private void publish(
      FetchResponseReader reader, FetchResponse body, long latencyNanos, long nowMs) {
    deliver(reader.deliveries()); // First, because the positions have already advanced.
    context
        .events()
        .fetchCompleted(context.name(), node.id(), reader.records(), reader.bytes(), latencyNanos);
    reader.redirects().forEach(redirect -> redirect(redirect, nowMs));
    client.metadata().applyHints(reader.movedLeaders(), body.data().nodeEndpoints());
    if (reader.needsMetadata()) {
      client.metadata().requestUpdate(false);
    }
  }

  private void deliver(List<Runnable> deliveries) {
    pendingDeliveries++;
    context
        .worker()
        .submit(
            () -> {
              deliveries.forEach(Runnable::run);
              context.inbox().post(() -> pendingDeliveries--);
            });
  }

  /** Frees the broker's session slot. Call it until it returns true. */
  boolean closeSession() {
    if (inFlight != null) {
      return false;
    }
    if (sessionClosed || session.sessionId() == 0 || !client.ready(node)) {
      return true;
    }
    sessionClosed = true;
    session.notifyClose();
    inFlight = new Sent(session, Map.of(), context.nanos());
    client.send(
        node,
        FetchRequests.of(session.newBuilder().build(), budget.maxBytes(), 0),
        budget.timeoutMs(),
        response -> inFlight = null);
    return false;
  }

  boolean hasRequestInFlight() {
    return inFlight != null;
  }

  private String name() {
    return BrokerClient.describe(node);
  }
}
