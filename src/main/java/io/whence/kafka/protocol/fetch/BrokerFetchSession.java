package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.protocol.fetch.PartitionFetchState.RequestedPartition;
import io.whence.model.ErrorReason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * The Fetch session with one broker, for the partitions that the broker leads or serves as a {@link
 * ReadReplica}. At most one request is in flight, and no request is sent while two responses are
 * still waiting to be processed by the worker thread. Confined to the I/O thread.
 *
 * <p>{@link FetchSchedule} decides when a regular or an expedited Fetch is due.
 *
 * <p>Requests and responses visit only the partitions that are not {@linkplain
 * PartitionFeed#settled settled}, so their cost follows the traffic.
 */
final class BrokerFetchSession {
  private static final long NO_TIMEOUT_MS = Long.MAX_VALUE;
  private static final long CONNECT_POLL_MS = 20;

  private static final long RACK_SUSPENSION_MS = 30_000;

  private final FetcherContext context;
  private final BrokerClient client;
  private final IncrementalFetches session = new IncrementalFetches();
  private final SessionClock clock;
  private final FetchBudget budget;
  private final FetchPacer pacer = new FetchPacer();
  private final Set<PartitionFetchState> unsettled = new LinkedHashSet<>();
  private final FetchSchedule schedule;
  private final Collection<BrokerFetchSession> allSessions;

  /** Whether the last regular response was large. */
  private boolean busy;

  private final Function<Node, BrokerFetchSession> sessionForBroker;
  private Node node;
  private long rackSuspendedUntilMs;
  private @Nullable InFlightFetch inFlight;

  /** The number of responses that the worker thread has not finished processing. */
  private int pendingDeliveries;

  private int rotation;

  /** The last failure of the whole session. Null if a Fetch was sent since then. */
  private @Nullable KafkaFault sessionFault;

  private int failures;
  private int loginFailures;
  private long rejectedCredentialsVersion;
  private boolean connectionFailureHandled;
  private boolean sessionClosed;

  /**
   * A Fetch request in flight. An expedited request has its own {@code handler}; other requests
   * share the handler of the session.
   */
  private record InFlightFetch(
      IncrementalFetches handler,
      Map<TopicPartition, RequestedPartition> requestedPartitions,
      long sentNanos) {}

  BrokerFetchSession(
      FetcherContext context,
      BrokerClient client,
      Node node,
      Function<Node, BrokerFetchSession> sessionForBroker,
      Collection<BrokerFetchSession> allSessions) {
    this.allSessions = allSessions;
    this.sessionForBroker = sessionForBroker;
    this.context = context;
    this.client = client;
    this.node = node;
    budget = new FetchBudget(context.limits());
    clock = new SessionClock(context.nanos());
    schedule = new FetchSchedule(() -> context.idleIntervalMs().applyAsLong(partitionCount()));
  }

  void add(PartitionFetchState state) {
    // An idle session does not reconnect, so a failure from before this point may be long over.
    connectionFailureHandled |= partitionCount() == 0;
    unsettled.add(state);
    schedule.endIdleInterval();
  }

  private int partitionCount() {
    return unsettled.size() + session.settledCount();
  }

  /**
   * Counts the sessions that share this one's memory. Quiet brokers do not slow down a busy one.
   */
  private int sharingSessions() {
    return (int)
        allSessions.stream()
            .filter(other -> other.partitionCount() > 0 && (other.busy || !busy))
            .count();
  }

  /** Returns the failure that the session is backing off from, which can take a minute. */
  Optional<KafkaFault> backoffCause(long nowMs) {
    return schedule.remainingBackoffMs(nowMs) > 0
        ? Optional.ofNullable(sessionFault)
        : Optional.empty();
  }

  void remove(PartitionFetchState state) {
    unsettle(state);
    unsettled.remove(state);
  }

  /** Stops confirming a partition through the clock, before the clock next advances. */
  void unsettle(PartitionFetchState state) {
    if (session.unsettle(state)) {
      unsettled.add(state);
      state.feed().unsettled(clock);
    }
  }

  private void unsettleAll() {
    session.settled().forEach(requested -> unsettle(requested.state()));
  }

  /** Updates the broker's address from new metadata. */
  void updateAddress(Node address) {
    node = address;
  }

  /** Sends a Fetch if one is due, and returns the milliseconds until the next check. */
  long fetch(long nowMs) {
    if (inFlight != null || pendingDeliveries > 1) {
      return NO_TIMEOUT_MS;
    }
    if (loginFailures > 0 && rejectedCredentialsVersion != client.credentialsVersion()) {
      loginFailures = 0;
      schedule.backOffUntil(nowMs);
    }
    long backoffMs = backoffMs(nowMs);
    if (backoffMs > 0) {
      return backoffMs;
    }
    if (schedule.takeExpeditedFetch(nowMs)) {
      expedite(nowMs);
      if (inFlight != null) {
        return NO_TIMEOUT_MS;
      }
    }
    long pauseMs = schedule.regularDelayMs(nowMs);
    if (pauseMs > 0) {
      return pauseMs;
    }
    long waitMs = nextDueMs(nowMs);
    if (waitMs > 0) {
      return waitMs;
    }
    if (connect(nowMs)) {
      send(nowMs);
      return NO_TIMEOUT_MS;
    }
    // Check again soon, because the connection attempt may be held up by a slow metadata update.
    long delay = Math.min(CONNECT_POLL_MS, client.delayMs(node));
    return Math.max(delay, backoffMs(nowMs));
  }

  private long backoffMs(long nowMs) {
    long remainingMs = schedule.remainingBackoffMs(nowMs);
    return loginFailures > 0
        ? Math.min(remainingMs, FetchBackoff.CREDENTIALS_POLL_MS)
        : remainingMs;
  }

  private long nextDueMs(long nowMs) {
    long waitMs = session.settledCount() == 0 ? NO_TIMEOUT_MS : 0;
    for (PartitionFetchState state : unsettled) {
      waitMs = Math.min(waitMs, dueInMs(state, nowMs));
    }
    return waitMs;
  }

  private long dueInMs(PartitionFetchState state, long nowMs) {
    long pauseMs = Math.max(pacer.pauseMs(state, nowMs), state.leaderPollInMs(this, nowMs));
    return Math.max(state.nextFetchInMs(nowMs), pauseMs);
  }

  boolean isPaused(PartitionFetchState state, long nowMs) {
    return pacer.pauseMs(state, nowMs) > 0;
  }

  /**
   * Omits {@code client.rack} from requests for a while, so that this broker serves the partitions
   * that it leads instead of redirecting to a follower.
   */
  void suspendFollowerFetching(long nowMs) {
    rackSuspendedUntilMs = nowMs + RACK_SUSPENSION_MS;
  }

  private void redirect(FetchResponseReader.Redirect redirect, long nowMs) {
    Node follower = client.metadata().fetch().nodeById(redirect.brokerId());
    if (follower == null || follower.id() == node.id()) {
      suspendFollowerFetching(nowMs);
    } else if (redirect.partition().isLedBy(this)) {
      redirect.partition().redirect(sessionForBroker.apply(follower), redirect.bounds(), nowMs);
    }
  }

  private boolean connect(long nowMs) {
    if (client.hasFailed(node) && !connectionFailureHandled) {
      connectionFailureHandled = true;
      handleConnectionFailure(nowMs);
      if (schedule.remainingBackoffMs(nowMs) > 0) {
        return false;
      }
    }
    // A new attempt can fail immediately, for example if the hostname cannot be resolved.
    boolean reconnects = client.delayMs(node) == 0;
    boolean ready = client.ready(node);
    if (reconnects || !client.hasFailed(node)) {
      connectionFailureHandled = false;
    }
    return ready;
  }

  private void handleConnectionFailure(long nowMs) {
    Optional<AuthenticationException> rejection = client.loginFailure(node);
    if (rejection.isPresent()) {
      loginRejected(rejection.get(), nowMs);
    } else {
      fail(ErrorReason.LEADER_UNAVAILABLE, brokerName() + " is unreachable");
    }
  }

  private void loginRejected(AuthenticationException rejection, long nowMs) {
    schedule.backOffUntil(nowMs + context.limits().backoff().loginMillis(++loginFailures));
    rejectedCredentialsVersion = client.credentialsVersion();
    fail(
        ErrorReason.NOT_AUTHORIZED,
        brokerName() + " failed to authenticate this server: " + rejection.getMessage());
  }

  private void fail(ErrorReason reason, String message) {
    context.events().brokerFailed(context.name(), node.id(), message);
    KafkaFault fault = new KafkaFault(reason, message);
    sessionFault = fault;
    unsettleAll();
    for (PartitionFetchState state : List.copyOf(unsettled)) {
      if (state.isLedBy(this)) {
        state.useLeader();
        state.report(fault);
      } else {
        state.rejectReplica(context.nowMs());
      }
    }
  }

  private void send(long nowMs) {
    if (session.isFull()) {
      unsettleAll();
    }
    List<PartitionFetchState> partitions = new ArrayList<>(unsettled);
    Map<TopicPartition, RequestedPartition> requestedPartitions = new LinkedHashMap<>();
    // Rotate the partitions, so that the same partition cannot fill every response if the broker
    // has not created a session.
    Collections.rotate(partitions, --rotation);
    for (PartitionFetchState state : partitions) {
      if (dueInMs(state, nowMs) == 0) {
        requestedPartitions.put(state.partition(), state.toRequestedPartition(this));
      }
    }
    send(session, requestedPartitions, waitMs(requestedPartitions), nowMs);
  }

  private void send(
      IncrementalFetches handler,
      Map<TopicPartition, RequestedPartition> requestedPartitions,
      int waitMs,
      long nowMs) {
    int shareBytes = context.limits().maxResponseBytes(sharingSessions());
    int maxBytes =
        FetchPacer.maxBytes(requestedPartitions.values(), Math.min(shareBytes, budget.maxBytes()));
    FetchRequest.Builder request =
        handler
            .request(requestedPartitions, context.limits().partitionMaxBytes(), waitMs)
            .setMaxBytes(maxBytes)
            .rackId(nowMs < rackSuspendedUntilMs ? "" : context.rack());
    if (handler != session) {
      request.metadata(FetchMetadata.LEGACY); // The broker must not create a second session.
    }
    InFlightFetch fetch = new InFlightFetch(handler, requestedPartitions, context.nanos());
    inFlight = fetch;
    sessionFault = null;
    context.events().fetchSent(context.name(), node.id());
    client.send(node, request, budget.timeoutMs(), response -> onResponse(response, fetch));
  }

  void requestImmediateFetch() {
    schedule.requestExpeditedFetch();
  }

  private void expedite(long nowMs) {

    Map<TopicPartition, RequestedPartition> requestedPartitions = new LinkedHashMap<>();
    for (PartitionFetchState state : unsettled) {
      if (state.shouldExpediteFetch() && dueInMs(state, nowMs) == 0) {
        requestedPartitions.put(state.partition(), state.toRequestedPartition(this));
      } else if (state.isAwaited()) {
        schedule.endIdleInterval();
      }
    }
    if (!requestedPartitions.isEmpty() && connect(nowMs)) {
      send(new IncrementalFetches(), requestedPartitions, 0, nowMs);
    }
  }

  private int waitMs(Map<TopicPartition, RequestedPartition> requestedPartitions) {
    if (requestedPartitions.values().stream()
        .anyMatch(requested -> requested.state().isStalled())) {
      return context.limits().stalledWaitMillis();
    }
    // Do not long-poll if a partition is new to the session: its log bounds (log start offset and
    // high watermark) are needed immediately.
    return session.bounds().keySet().containsAll(requestedPartitions.keySet())
        ? context.limits().maxWaitMillis()
        : 0;
  }

  private void onResponse(ClientResponse response, InFlightFetch fetch) {
    inFlight = null;
    long nowMs = context.nowMs();
    // Do not count this disconnect again as a failed connection.
    connectionFailureHandled = response.wasDisconnected();
    if (response.authenticationException() != null) {
      fetch.handler().restart();
      loginRejected(response.authenticationException(), nowMs);
    } else if (response.versionMismatch() != null) {
      fetch.handler().restart();
      schedule.backOffUntil(nowMs + context.limits().backoff().authFailureDelay().toMillis());
      fail(
          ErrorReason.UNSUPPORTED,
          brokerName() + " is too old: Whence requires Fetch v12; upgrade to Kafka 2.8 or later");
    } else if (response.wasDisconnected()) {
      fetch.handler().restart();
      disconnected(response, nowMs);
    } else {
      read((FetchResponse) response.responseBody(), response, fetch, nowMs);
    }
  }

  private void disconnected(ClientResponse response, long nowMs) {
    retryLater(nowMs);
    // A single disconnect is not reported to the partitions. Disconnects are normal during a
    // broker restart, when the partitions move to new leaders.
    if (response.wasTimedOut()) {
      // A hung broker gets no further Fetch, because it does not complete the next handshake.
      // Repeated timeouts therefore indicate a slow link.
      String remedy =
          budget.hasTimedOut()
              ? "if the link is slow, raise request-timeout"
              : "check that broker and the link to it";
      fail(
          ErrorReason.LEADER_UNAVAILABLE,
          "%s timed out (fetch timeout %s ms); %s"
              .formatted(brokerName(), budget.timeoutMs(), remedy));
      budget.timedOut();
    } else if (failures > 1) {
      fail(ErrorReason.LEADER_UNAVAILABLE, brokerName() + " disconnected");
    } else {
      context.events().brokerFailed(context.name(), node.id(), brokerName() + " disconnected");
    }
  }

  private void retryLater(long nowMs) {
    failures++;
    schedule.backOffUntil(nowMs + context.limits().backoff().millis(failures - 1));
  }

  private void read(FetchResponse body, ClientResponse response, InFlightFetch fetch, long nowMs) {
    long receivedNanos = context.nanos();
    short version = response.requestHeader().apiVersion();
    if (body.throttleTimeMs() > 0) {
      context.events().throttled(context.name(), node.id(), body.throttleTimeMs());
      FetchPacer.throttled(fetch.requestedPartitions().values());
    }
    // When a byte or request quota is exceeded, the broker omits all partitions, even those that
    // changed. The broker keeps the session and its cached log bounds, so the next unthrottled
    // response reports the changes.
    boolean emptyDueToQuota = body.throttleTimeMs() > 0 && body.data().responses().isEmpty();
    var partitions = fetch.handler().accept(body, version);
    if (partitions.isEmpty() && !(emptyDueToQuota && body.error() == Errors.NONE)) {
      // The session expired or is invalid. The next request starts a new one.
      retryLater(nowMs);
      return;
    }
    failures = 0;
    loginFailures = 0;
    FetchResponseReader reader =
        new FetchResponseReader(brokerName(), fetch.handler().bounds(), fetch.sentNanos(), nowMs);
    if (emptyDueToQuota) {
      fetch.requestedPartitions().values().forEach(reader::throttled);
      if (fetch.handler() == session) {
        session.settled().forEach(reader::throttled);
        unsettleAll();
      }
    } else {
      readPartitions(partitions.orElseThrow(), fetch, reader, nowMs);
    }
    budget.received(reader.bytes(), response.requestLatencyMs());
    pause(fetch, reader.bytes(), nowMs - response.requestLatencyMs(), nowMs);
    processResults(reader, body, receivedNanos - fetch.sentNanos(), nowMs);
  }

  private void readPartitions(
      Map<TopicPartition, FetchResponseData.PartitionData> changed,
      InFlightFetch fetch,
      FetchResponseReader reader,
      long nowMs) {
    changed.forEach(
        (partition, data) -> {
          fetch.requestedPartitions().remove(partition);
          RequestedPartition requested = fetch.handler().requested(partition);
          unsettle(requested.state());
          pacer.received(requested.state(), FetchResponse.recordsSize(data), nowMs);
          reader.read(requested, data);
        });
    if (fetch.handler() != session) {
      return;
    }
    reader.deliveries().add(() -> clock.advance(fetch.sentNanos(), context::nanos));
    for (RequestedPartition requested : fetch.requestedPartitions().values()) {
      reader.unchanged(requested);
      PartitionFetchState state = requested.state();
      if (session.bounds().containsKey(state.partition()) && state.canSettle(this, requested)) {
        unsettled.remove(state);
        session.settle(state.partition());
        reader.deliver(state, feed -> feed.settled(clock));
      }
    }
  }

  private void pause(InFlightFetch fetch, long responseBytes, long sentMs, long nowMs) {
    long resumeMs = nowMs + context.limits().pauseMillis(responseBytes, partitionCount());
    if (fetch.handler() != session) {
      schedule.onExpeditedResponse(resumeMs);
    } else {
      busy = responseBytes >= FetchLimits.SMALL_RESPONSE_BYTES;
      schedule.onRegularResponse(
          sentMs,
          resumeMs,
          () ->
              context.limits().allowsIdlePause(responseBytes)
                  && unsettled.stream().noneMatch(PartitionFetchState::hasBacklog));
    }
    // A lookup that no expedited Fetch will serve must not wait for the idle interval.
    if (!schedule.isExpediteRequested()
        && unsettled.stream().anyMatch(PartitionFetchState::isAwaited)) {
      schedule.endIdleInterval();
    }
  }

  private void processResults(
      FetchResponseReader reader, FetchResponse body, long latencyNanos, long nowMs) {
    // Queue the records before any step that could throw, because the fetch positions have already
    // advanced past them.
    deliver(reader.deliveries());
    context
        .events()
        .fetchCompleted(context.name(), node.id(), reader.records(), reader.bytes(), latencyNanos);
    reader.redirects().forEach(redirect -> redirect(redirect, nowMs));
    client.metadata().applyHints(reader.newLeaders(), body.data().nodeEndpoints());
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

  /**
   * Closes the Fetch session, to free its slot in the broker's session cache. Call this repeatedly
   * until it returns true.
   */
  boolean closeSession() {
    if (inFlight != null) {
      return false;
    }
    if (sessionClosed || !session.hasSessionId() || !client.ready(node)) {
      return true;
    }
    sessionClosed = true;
    inFlight = new InFlightFetch(session, Map.of(), context.nanos());
    client.send(node, session.closeRequest(), budget.timeoutMs(), response -> inFlight = null);
    return false;
  }

  boolean hasRequestInFlight() {
    return inFlight != null;
  }

  private String brokerName() {
    return BrokerClient.describe(node);
  }
}
