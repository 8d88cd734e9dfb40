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
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * The fetches from one broker, in one session, of the partitions that it leads or serves as a
 * {@link ReadReplica}. Invariant: one question is with the broker at most, and none is sent while
 * two answers of it are not handed over yet. Thread safety: single-writer, the I/O thread.
 */
final class BrokerFetches {
  private static final long FOREVER = Long.MAX_VALUE;
  private static final long CONNECTING_MS = 20;
  private static final long RACK_SUSPENSION_MS = 30_000;

  private final FetcherContext parts;
  private final BrokerClient client;
  private final FetchSessionHandler session;
  private final FetchBudget budget;
  private final FetchPacer pacer = new FetchPacer();
  private final List<PartitionFetchState> partitions = new ArrayList<>();
  private final Map<TopicPartition, FetchedBounds> sessionBounds = new HashMap<>();
  private final Function<Node, BrokerFetches> brokers;
  private Node node;
  private long rackSuspendedUntilMs;
  private @Nullable Sent inFlight;
  private int handOvers;
  private int rotation;
  private long notBeforeMs;
  private int failures;
  private int refusals;
  private boolean connectionFailureNoted;
  private boolean sessionClosed;

  /** A question that was sent. */
  private record Sent(Map<TopicPartition, Ticket> tickets, long nanos) {}

  BrokerFetches(
      FetcherContext parts, BrokerClient client, Node node, Function<Node, BrokerFetches> brokers) {
    this.brokers = brokers;
    this.parts = parts;
    this.client = client;
    this.node = node;
    budget = new FetchBudget(parts.limits());
    session =
        new FetchSessionHandler(
            new LogContext("[" + parts.name() + ", broker " + node.id() + "] "), node.id());
  }

  void add(PartitionFetchState followed) {
    partitions.add(followed);
  }

  void remove(PartitionFetchState followed) {
    partitions.remove(followed);
  }

  /** Takes the address that the cluster gives for the broker. */
  void moveTo(Node address) {
    node = address;
  }

  /** Asks for what is next if it is time to. Returns in how many ms to look again. */
  long fetch(long nowMs) {
    if (inFlight != null || handOvers > 1) {
      return FOREVER;
    }
    if (nowMs < notBeforeMs) {
      return notBeforeMs - nowMs;
    }
    long wait = soonest(nowMs);
    if (wait > 0) {
      return wait;
    }
    if (connect(nowMs)) {
      send(nowMs);
      return FOREVER;
    }
    // It may also be that the client wants to ask for leaders first, and that takes long.
    long delay = Math.min(CONNECTING_MS, client.delayMs(node));
    return Math.max(delay, notBeforeMs - nowMs);
  }

  private long soonest(long nowMs) {
    long wait = FOREVER;
    for (PartitionFetchState followed : partitions) {
      wait = Math.min(wait, dueInMs(followed, nowMs));
    }
    return wait;
  }

  private long dueInMs(PartitionFetchState followed, long nowMs) {
    long pauseMs = Math.max(pacer.pauseMs(followed, nowMs), followed.pollInMs(this, nowMs));
    return Math.max(followed.fetchableIn(nowMs), pauseMs);
  }

  boolean isPaused(PartitionFetchState followed, long nowMs) {
    return pacer.pauseMs(followed, nowMs) > 0;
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
    if (client.hasFailed(node) && !connectionFailureNoted) {
      connectionFailureNoted = true;
      noteConnectionFailure(nowMs);
      if (nowMs < notBeforeMs) {
        return false;
      }
    }
    boolean ready = client.ready(node);
    if (!client.hasFailed(node)) {
      connectionFailureNoted = false;
    }
    return ready;
  }

  private void noteConnectionFailure(long nowMs) {
    Optional<AuthenticationException> refusal = client.loginFailure(node);
    if (refusal.isPresent()) {
      refused(refusal.get(), nowMs);
    } else {
      fail(ErrorReason.LEADER_UNAVAILABLE, name() + " is unreachable");
    }
  }

  private void refused(AuthenticationException refusal, long nowMs) {
    notBeforeMs = nowMs + parts.limits().backoff().loginMillis(++refusals);
    fail(
        ErrorReason.NOT_AUTHORIZED,
        name() + " failed to authenticate this server: " + refusal.getMessage());
  }

  private void fail(ErrorReason reason, String message) {
    parts.events().brokerFailed(parts.name(), node.id(), message);
    KafkaFault fault = new KafkaFault(reason, message);
    for (PartitionFetchState followed : List.copyOf(partitions)) {
      if (followed.isLedBy(this)) {
        followed.useLeader();
        followed.report(fault);
      } else {
        followed.rejectReplica(parts.nowMs());
      }
    }
  }

  private void send(long nowMs) {
    var builder = session.newBuilder(partitions.size(), false);
    Map<TopicPartition, Ticket> tickets = new LinkedHashMap<>();
    // Without a session, whoever comes first in an answer would always be the same.
    rotation = (rotation + 1) % partitions.size();
    for (int i = 0; i < partitions.size(); i++) {
      PartitionFetchState followed = partitions.get((rotation + i) % partitions.size());
      if (dueInMs(followed, nowMs) == 0) {
        Ticket ticket = followed.ticket(this);
        tickets.put(followed.partition(), ticket);
        builder.add(
            followed.partition(), followed.question(ticket, parts.limits().partitionMaxBytes()));
      }
    }
    // What is not asked for leaves the session.
    sessionBounds.keySet().retainAll(tickets.keySet());

    Sent sent = new Sent(tickets, parts.nanos());
    inFlight = sent;
    parts.events().fetchSent(parts.name(), node.id());
    client.send(
        node,
        FetchRequests.of(
                builder.build(),
                FetchPacer.maxBytes(tickets.values(), budget.maxBytes()),
                waitMs(tickets))
            .rackId(nowMs < rackSuspendedUntilMs ? "" : parts.rack()),
        budget.timeoutMs(),
        response -> answered(response, sent));
  }

  private int waitMs(Map<TopicPartition, Ticket> tickets) {
    if (tickets.values().stream().anyMatch(ticket -> ticket.followed().isStalled())) {
      return parts.limits().stalledWaitMillis();
    }
    // The bounds of a new partition are needed immediately, even without records.
    return sessionBounds.keySet().containsAll(tickets.keySet())
        ? parts.limits().maxWaitMillis()
        : 0;
  }

  private void answered(ClientResponse response, Sent sent) {
    inFlight = null;
    long nowMs = parts.nowMs();
    // A connection that was lost with the question is no further failure.
    connectionFailureNoted = response.wasDisconnected();
    if (response.authenticationException() != null) {
      session.handleError(response.authenticationException());
      refused(response.authenticationException(), nowMs);
    } else if (response.versionMismatch() != null) {
      session.handleError(response.versionMismatch());
      notBeforeMs = nowMs + parts.limits().backoff().access().toMillis();
      fail(
          ErrorReason.UNSUPPORTED,
          name() + " is too old: Whence requires Fetch v12; upgrade to Kafka 2.8 or later");
    } else if (response.wasDisconnected()) {
      disconnected(response, nowMs);
    } else {
      read((FetchResponse) response.responseBody(), response, sent, nowMs);
    }
  }

  private void disconnected(ClientResponse response, long nowMs) {
    session.handleError(new DisconnectException());
    retryLater(nowMs);
    // A broker that restarts says nothing either, and its partitions have moved meanwhile.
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
      parts.events().brokerFailed(parts.name(), node.id(), name() + " disconnected");
    }
  }

  private void retryLater(long nowMs) {
    failures++;
    notBeforeMs = nowMs + parts.limits().backoff().millis(failures - 1);
  }

  private void read(FetchResponse answer, ClientResponse response, Sent sent, long nowMs) {
    long answeredNanos = parts.nanos();
    short version = response.requestHeader().apiVersion();
    if (answer.throttleTimeMs() > 0) {
      parts.events().throttled(parts.name(), node.id(), answer.throttleTimeMs());
      FetchPacer.throttled(sent.tickets().values());
    }
    // Over a byte or request quota, the broker omits all partitions, changed or not. It keeps the
    // session and its cached bounds, so the next unthrottled response reports the changes.
    boolean withheld = answer.throttleTimeMs() > 0 && answer.data().responses().isEmpty();
    if (!session.handleResponse(answer, version) && !(withheld && answer.error() == Errors.NONE)) {
      // The session is gone or unusable; the handler begins another one with the next question.
      retryLater(nowMs);
      return;
    }
    failures = 0;
    refusals = 0;
    FetchResponseReader reader =
        new FetchResponseReader(name(), sessionBounds, sent.nanos(), nowMs);
    answer
        .responseData(session.sessionTopicNames(), version)
        .forEach(
            (partition, data) -> {
              Ticket ticket = sent.tickets().remove(partition);
              if (ticket != null) {
                pacer.received(ticket.followed(), FetchResponse.recordsSize(data), nowMs);
                reader.read(ticket, data);
              }
            });
    sent.tickets().values().forEach(withheld ? reader::throttled : reader::unchanged);
    budget.received(reader.bytes(), response.requestLatencyMs());
    publish(reader, answer, answeredNanos - sent.nanos(), nowMs);
  }

  private void publish(
      FetchResponseReader reader, FetchResponse answer, long latencyNanos, long nowMs) {
    handOver(reader.deliveries()); // First: the positions have moved already.
    notBeforeMs = nowMs + parts.limits().pauseMillis(reader.bytes());
    parts
        .events()
        .fetchCompleted(parts.name(), node.id(), reader.records(), reader.bytes(), latencyNanos);
    reader.redirects().forEach(redirect -> redirect(redirect, nowMs));
    client.metadata().applyHints(reader.movedLeaders(), answer.data().nodeEndpoints());
    if (reader.isLeaderWanted()) {
      client.metadata().requestUpdate(false);
    }
  }

  private void handOver(List<Runnable> deliveries) {
    handOvers++;
    parts
        .worker()
        .submit(
            () -> {
              deliveries.forEach(Runnable::run);
              parts.inbox().post(() -> handOvers--);
            });
  }

  /** Ends the session, so that the broker has room for others. Returns whether that is done. */
  boolean closeSession() {
    if (inFlight != null) {
      return false;
    }
    if (sessionClosed || session.sessionId() == 0 || !client.ready(node)) {
      return true;
    }
    sessionClosed = true;
    session.notifyClose();
    Sent sent = new Sent(Map.of(), parts.nanos());
    inFlight = sent;
    client.send(
        node,
        FetchRequests.of(session.newBuilder().build(), budget.maxBytes(), 0),
        budget.timeoutMs(),
        response -> inFlight = null);
    return false;
  }

  /** Returns whether the broker has a question. */
  boolean isAsked() {
    return inFlight != null;
  }

  private String name() {
    return BrokerClient.describe(node);
  }
}
