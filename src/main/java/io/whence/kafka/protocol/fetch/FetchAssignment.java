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
 * Assigns a fetcher's partitions to brokers. Each partition is assigned to the leader named in the
 * latest metadata, and also to its preferred {@link ReadReplica} if it has one. Each partition has
 * a <i>feed</i>, the callback that receives its fetched records. Confined to the I/O thread.
 */
final class FetchAssignment {
  private static final long SESSION_CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(800);
  private static final long SESSION_CLOSE_POLL_MS = 50;

  private static final KafkaFault NO_RESPONSE =
      KafkaFault.unavailable("the cluster is not responding");

  private final FetcherContext context;
  private final Map<TopicPartition, PartitionFetchState> partitions = new LinkedHashMap<>();
  private final Map<Integer, BrokerFetchSession> brokers = new HashMap<>();
  private final List<PartitionFetchState> awaitingMetadata = new ArrayList<>();

  /** Newly added partitions, which may have been created after the cached metadata was fetched. */
  private final Set<PartitionFetchState> newPartitions = new HashSet<>();

  private boolean partitionsChanged;
  private long assignedMetadataVersion = -1;
  private long awaitingMetadataSinceMs;

  FetchAssignment(FetcherContext context) {
    this.context = context;
  }

  void addPartition(FeedHandle feed) {
    PartitionFetchState added = new PartitionFetchState(feed, context);
    partitions.put(added.partition(), added);
    newPartitions.add(added);
    added.requestPosition();
    partitionsChanged = true;
  }

  void removePartition(FeedHandle feed) {
    find(feed)
        .ifPresent(
            state -> {
              state.unassign();
              partitions.remove(state.partition());
              partitionsChanged = true;
            });
  }

  /**
   * Rereads the fetch position from a partition's feed, and discards any in-flight responses for
   * the old position.
   */
  void reposition(FeedHandle feed) {
    find(feed)
        .ifPresent(
            state -> {
              state.invalidatePosition();
              state.requestPosition();
            });
  }

  void unsettle(FeedHandle feed) {
    find(feed).ifPresent(PartitionFetchState::unsettle);
  }

  void onPosition(FeedHandle feed, int generation, FetchPosition position) {
    find(feed).ifPresent(state -> state.onPosition(generation, position));
  }

  void onFeedFailure(
      FeedHandle feed, int generation, int consecutiveFailures, RuntimeException failure) {
    long nowMs = context.nowMs();
    find(feed)
        .ifPresent(state -> state.feedFailed(generation, consecutiveFailures, failure, nowMs));
  }

  /** Reassigns the partitions if the set of partitions or the metadata has changed. */
  void assign(BrokerClient client, long nowMs) {
    LeaderMetadata metadata = client.metadata();
    if (partitionsChanged) {
      metadata.track(partitions.keySet().stream().map(TopicPartition::topic).distinct().toList());
      if (newPartitions.stream()
          .anyMatch(
              state -> metadata.locate(state.partition(), state.topicId()) instanceof Missing)) {
        metadata.refreshNow();
      }
    }
    if (!metadata.isOutdated()) {
      newPartitions.clear();
    }
    long version = metadata.version();
    if (partitionsChanged || version != assignedMetadataVersion) {
      awaitingMetadata.clear();
      awaitingMetadataSinceMs = nowMs;
      partitions.values().forEach(state -> assign(state, client, nowMs));
      partitionsChanged = false;
      assignedMetadataVersion = version;
    }
    if (!awaitingMetadata.isEmpty()
        && nowMs - awaitingMetadataSinceMs > context.limits().requestTimeoutMillis()) {
      awaitingMetadata.forEach(state -> state.reportUnlessFailing(NO_RESPONSE));
      awaitingMetadata.clear();
    }
  }

  private void assign(PartitionFetchState state, BrokerClient client, long nowMs) {
    Location location = client.metadata().locate(state.partition(), state.topicId());
    if (location instanceof Leader leader) {
      state.moveTo(broker(client, leader.node()), leader.epoch(), nowMs);
    } else {
      state.unassign();
      if (location instanceof Missing missing && !newPartitions.contains(state)) {
        state.report(missing.fault());
      } else if (location instanceof LeaderMetadata.Disconnected) {
        state.reportUnlessFailing(NO_RESPONSE);
      } else {
        awaitingMetadata.add(state);
      }
    }
  }

  private BrokerFetchSession broker(BrokerClient client, Node node) {
    BrokerFetchSession broker =
        brokers.computeIfAbsent(
            node.id(),
            id ->
                new BrokerFetchSession(
                    context, client, node, follower -> broker(client, follower), brokers.values()));
    broker.updateAddress(node);
    return broker;
  }

  /** Requests an immediate fetch of the partitions whose latest records a client's lookup needs. */
  void requestImmediateFetch() {
    brokers.values().forEach(BrokerFetchSession::requestImmediateFetch);
  }

  /** Sends the fetches that are due, and returns the milliseconds until the next check. */
  long fetch(long nowMs) {
    long waitMs = Long.MAX_VALUE;
    for (BrokerFetchSession broker : brokers.values()) {
      waitMs = Math.min(waitMs, broker.fetch(nowMs));
    }
    return Math.max(0, waitMs);
  }

  /** Returns whether any request is in flight. */
  boolean hasRequestsInFlight() {
    return brokers.values().stream().anyMatch(BrokerFetchSession::hasRequestInFlight);
  }

  void report(KafkaFault fault) {
    partitions.values().forEach(state -> state.report(fault));
  }

  /**
   * Unassigns all partitions when the network client is replaced. Their positions are read from the
   * feeds again, because some fetched responses may not have been delivered.
   */
  void unassignAll() {
    for (PartitionFetchState state : partitions.values()) {
      state.unassign();
      state.invalidatePosition();
    }
    brokers.clear();
    partitionsChanged = true;
  }

  /** Closes the Fetch sessions, but waits only briefly. */
  void closeSessions(BrokerClient client) {
    long deadline = context.nanos() + SESSION_CLOSE_NANOS;
    List<BrokerFetchSession> openSessions = new ArrayList<>(brokers.values());
    openSessions.removeIf(broker -> broker.closeSession());
    while (!openSessions.isEmpty() && context.nanos() < deadline) {
      client.poll(SESSION_CLOSE_POLL_MS);
      openSessions.removeIf(broker -> broker.closeSession());
    }
  }

  private Optional<PartitionFetchState> find(FeedHandle feed) {
    TopicPartition key = new TopicPartition(feed.partition().topic(), feed.partition().partition());
    return Optional.ofNullable(partitions.get(key)).filter(state -> state.feed().equals(feed));
  }
}
