package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.LeaderMetadata;
import io.whence.kafka.client.LeaderMetadata.Leader;
import io.whence.kafka.client.LeaderMetadata.Location;
import io.whence.kafka.client.LeaderMetadata.Missing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * Assigns a fetcher's partitions to brokers. Each is fetched only from its leader in the latest
 * metadata, and from its {@link ReadReplica}. Confined to the I/O thread.
 */
final class FetchAssignment {
  private static final long SESSION_CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(800);
  private static final long SESSION_CLOSE_POLL_MS = 50;

  private static final KafkaFault NO_RESPONSE =
      KafkaFault.unavailable("the cluster is not responding");

  private final FetcherContext context;
  private final Map<TopicPartition, PartitionFetchState> partitions = new LinkedHashMap<>();
  private final Map<Integer, BrokerFetches> brokers = new HashMap<>();
  private final List<PartitionFetchState> unknown = new ArrayList<>();

  /** New partitions, whose topic or number may be newer than the cached metadata. */
  private final Set<PartitionFetchState> recent = new HashSet<>();

  private boolean changed;
  private long assignedVersion = -1;
  private long unknownSinceMs;

  FetchAssignment(FetcherContext context) {
    this.context = context;
  }

  void follow(FeedHandle feed) {
    PartitionFetchState added = new PartitionFetchState(feed, context);
    partitions.put(added.partition(), added);
    recent.add(added);
    added.requestPosition();
    changed = true;
  }

  void unfollow(FeedHandle feed) {
    find(feed)
        .ifPresent(
            state -> {
              state.leave();
              partitions.remove(state.partition());
              changed = true;
            });
  }

  /** Reads a feed's position again, and discards the responses in flight for it. */
  void reposition(FeedHandle feed) {
    find(feed)
        .ifPresent(
            state -> {
              state.forgetPosition();
              state.requestPosition();
            });
  }

  void positioned(FeedHandle feed, int generation, FetchPosition position) {
    find(feed).ifPresent(state -> state.positioned(generation, position));
  }

  void failed(FeedHandle feed, int generation, int inRow, RuntimeException failure) {
    long nowMs = context.nowMs();
    find(feed).ifPresent(state -> state.feedFailed(generation, inRow, failure, nowMs));
  }

  /** Reassigns the partitions if they or the metadata have changed. */
  void assign(BrokerClient client, long nowMs) {
    LeaderMetadata metadata = client.metadata();
    if (changed) {
      metadata.track(partitions.keySet().stream().map(TopicPartition::topic).distinct().toList());
      if (recent.stream()
          .anyMatch(
              state -> metadata.locate(state.partition(), state.topicId()) instanceof Missing)) {
        metadata.refreshNow();
      }
    }
    if (!metadata.isOutdated()) {
      recent.clear();
    }
    long version = metadata.version();
    if (changed || version != assignedVersion) {
      unknown.clear();
      unknownSinceMs = nowMs;
      partitions.values().forEach(state -> assign(state, client, nowMs));
      changed = false;
      assignedVersion = version;
    }
    if (!unknown.isEmpty() && nowMs - unknownSinceMs > context.limits().requestTimeoutMillis()) {
      unknown.forEach(state -> state.reportUnlessFailing(NO_RESPONSE));
      unknown.clear();
    }
  }

  private void assign(PartitionFetchState state, BrokerClient client, long nowMs) {
    Location location = client.metadata().locate(state.partition(), state.topicId());
    if (location instanceof Leader leader) {
      state.moveTo(broker(client, leader.node()), leader.epoch(), nowMs);
    } else {
      state.leave();
      if (location instanceof Missing missing && !recent.contains(state)) {
        state.report(missing.fault());
      } else if (location instanceof LeaderMetadata.Disconnected) {
        state.reportUnlessFailing(NO_RESPONSE);
      } else {
        unknown.add(state);
      }
    }
  }

  private BrokerFetches broker(BrokerClient client, Node node) {
    BrokerFetches broker =
        brokers.computeIfAbsent(
            node.id(),
            id -> new BrokerFetches(context, client, node, other -> broker(client, other)));
    broker.moveTo(node);
    return broker;
  }

  void requestExpedite() {
    brokers.values().forEach(BrokerFetches::requestExpedite);
  }

  /** Sends the fetches that are due, and returns the milliseconds until the next check. */
  long fetch(long nowMs) {
    long wait = Long.MAX_VALUE;
    for (BrokerFetches broker : brokers.values()) {
      wait = Math.min(wait, broker.fetch(nowMs));
    }
    return Math.max(0, wait);
  }

  /** Returns whether any request is in flight. */
  boolean isWorking() {
    return brokers.values().stream().anyMatch(BrokerFetches::hasRequestInFlight);
  }

  void report(KafkaFault fault) {
    partitions.values().forEach(state -> state.report(fault));
  }

  /**
   * Unassigns everything when the client is replaced. Only the feeds know which responses they
   * received, so their positions are read again.
   */
  void leaveAll() {
    for (PartitionFetchState state : partitions.values()) {
      state.leave();
      state.forgetPosition();
    }
    brokers.clear();
    changed = true;
  }

  /** Closes the Fetch sessions, but waits only briefly. */
  void closeSessions(BrokerClient client) {
    long deadline = context.nanos() + SESSION_CLOSE_NANOS;
    List<BrokerFetches> open = new ArrayList<>(brokers.values());
    open.removeIf(broker -> broker.closeSession());
    while (!open.isEmpty() && context.nanos() < deadline) {
      client.poll(SESSION_CLOSE_POLL_MS);
      open.removeIf(broker -> broker.closeSession());
    }
  }

  private Optional<PartitionFetchState> find(FeedHandle feed) {
    TopicPartition key = new TopicPartition(feed.partition().topic(), feed.partition().partition());
    return Optional.ofNullable(partitions.get(key)).filter(state -> state.feed().equals(feed));
  }
}
