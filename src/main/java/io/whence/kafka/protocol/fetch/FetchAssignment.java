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
 * Which partitions a lane follows, and which broker it asks for each. Invariant: a partition is
 * asked for at the one broker that led it when the cluster was last asked, and at its {@link
 * ReadReplica}. Thread safety: single-writer, the I/O thread.
 */
final class FetchAssignment {
  private static final long SESSION_CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(800);
  private static final long SESSION_CLOSE_POLL_MS = 50;

  private static final KafkaFault NO_ANSWER =
      KafkaFault.unavailable("the cluster is not responding");

  private final FetcherContext parts;
  private final Map<TopicPartition, PartitionFetchState> followed = new LinkedHashMap<>();
  private final Map<Integer, BrokerFetches> brokers = new HashMap<>();
  private final List<PartitionFetchState> unknown = new ArrayList<>();

  /** New partitions, whose topic or number may be newer than the cached metadata. */
  private final Set<PartitionFetchState> recent = new HashSet<>();

  private boolean changed;
  private long placedVersion = -1;
  private long unknownSinceMs;

  FetchAssignment(FetcherContext parts) {
    this.parts = parts;
  }

  /** Adds a partition that is not there. */
  void follow(FeedHandle feed) {
    PartitionFetchState added = new PartitionFetchState(feed, parts);
    followed.put(added.partition(), added);
    recent.add(added);
    added.askPosition();
    changed = true;
  }

  void unfollow(FeedHandle feed) {
    find(feed)
        .ifPresent(
            one -> {
              one.leave();
              followed.remove(one.partition());
              changed = true;
            });
  }

  /** Asks a feed where it is; what is under way for it doesn't count. */
  void reposition(FeedHandle feed) {
    find(feed)
        .ifPresent(
            one -> {
              one.forgetPosition();
              one.askPosition();
            });
  }

  void positioned(FeedHandle feed, int generation, FetchPosition position) {
    find(feed).ifPresent(one -> one.positioned(generation, position));
  }

  /** A feed has thrown, for which time in a row. */
  void failed(FeedHandle feed, int generation, int inRow, RuntimeException failure) {
    long nowMs = parts.nowMs();
    find(feed).ifPresent(one -> one.feedFailed(generation, inRow, failure, nowMs));
  }

  /** Gives each partition its broker, if anything may have changed. */
  void place(BrokerClient client, long nowMs) {
    LeaderMetadata metadata = client.metadata();
    if (changed) {
      metadata.track(followed.keySet().stream().map(TopicPartition::topic).distinct().toList());
      if (recent.stream()
          .anyMatch(one -> metadata.locate(one.partition(), one.topicId()) instanceof Missing)) {
        metadata.refreshNow();
      }
    }
    if (!metadata.isOutdated()) {
      recent.clear();
    }
    long version = metadata.version();
    if (changed || version != placedVersion) {
      unknown.clear();
      unknownSinceMs = nowMs;
      followed.values().forEach(one -> place(one, client, nowMs));
      changed = false;
      placedVersion = version;
    }
    if (!unknown.isEmpty() && nowMs - unknownSinceMs > parts.limits().requestTimeoutMillis()) {
      unknown.forEach(one -> one.reportUnlessFailing(NO_ANSWER));
      unknown.clear();
    }
  }

  private void place(PartitionFetchState one, BrokerClient client, long nowMs) {
    Location location = client.metadata().locate(one.partition(), one.topicId());
    if (location instanceof Leader leader) {
      one.moveTo(broker(client, leader.node()), leader.epoch(), nowMs);
    } else {
      one.leave();
      if (location instanceof Missing missing && !recent.contains(one)) {
        one.report(missing.fault());
      } else if (location instanceof LeaderMetadata.Disconnected) {
        one.reportUnlessFailing(NO_ANSWER);
      } else {
        unknown.add(one);
      }
    }
  }

  private BrokerFetches broker(BrokerClient client, Node node) {
    BrokerFetches broker =
        brokers.computeIfAbsent(
            node.id(),
            id -> new BrokerFetches(parts, client, node, other -> broker(client, other)));
    broker.moveTo(node);
    return broker;
  }

  /** Asks all brokers that it is time to ask. Returns in how many ms to look again. */
  long fetch(long nowMs) {
    long wait = Long.MAX_VALUE;
    for (BrokerFetches broker : brokers.values()) {
      wait = Math.min(wait, broker.fetch(nowMs));
    }
    return Math.max(0, wait);
  }

  /** Returns whether a broker has a question of ours. */
  boolean isWorking() {
    return brokers.values().stream().anyMatch(BrokerFetches::isAsked);
  }

  /** Tells all feeds why nothing comes. */
  void report(KafkaFault fault) {
    followed.values().forEach(one -> one.report(fault));
  }

  /**
   * Leaves all brokers, since the connections to them are given up. What of their answers got to
   * the feeds, only these know then.
   */
  void leaveAll() {
    for (PartitionFetchState one : followed.values()) {
      one.leave();
      one.forgetPosition();
    }
    brokers.clear();
    changed = true;
  }

  /** Ends the sessions with the brokers as far as that takes no long time. */
  void closeSessions(BrokerClient client) {
    long deadline = parts.nanos() + SESSION_CLOSE_NANOS;
    List<BrokerFetches> open = new ArrayList<>(brokers.values());
    open.removeIf(broker -> broker.closeSession());
    while (!open.isEmpty() && parts.nanos() < deadline) {
      client.poll(SESSION_CLOSE_POLL_MS);
      open.removeIf(broker -> broker.closeSession());
    }
  }

  private Optional<PartitionFetchState> find(FeedHandle feed) {
    TopicPartition key = new TopicPartition(feed.partition().topic(), feed.partition().partition());
    return Optional.ofNullable(followed.get(key)).filter(one -> one.feed().equals(feed));
  }
}
