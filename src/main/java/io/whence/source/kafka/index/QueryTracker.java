package io.whence.source.kafka.index;

import io.whence.source.OnDemandIndex.Notice;
import io.whence.source.kafka.replica.FollowedTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Turns the queries of an on-demand source into {@link IndexDemand}, and into notices for the other
 * nodes of a cluster. Thread-safe; no method does I/O, and only the indexer calls {@link #update}.
 */
public final class QueryTracker {
  private static final int MAX_NOTICES = 100;
  private static final long MAX_NOTICE_INTERVAL_MS = 60_000;

  private final IndexDemand demand;
  private final LookupHistory history;
  private final Runnable onDemandGrown;

  // The pending notices, by topic name. They are bounded, so a server without peers can leave them.
  private final Map<String, Notice> uses = new ConcurrentHashMap<>();
  private final Map<String, Notice> primes = new ConcurrentHashMap<>();

  private final Map<TopicDemand, Announced> announced = new HashMap<>();

  private record Announced(long atMs, long fromMs) {}

  QueryTracker(IndexDemand demand, LookupHistory history, Runnable onDemandGrown) {
    this.demand = demand;
    this.history = history;
    this.onDemandGrown = onDemandGrown;
  }

  /** See {@link io.whence.source.LogSource#requestIndex}. */
  public void request(FollowedTopic topic, long fromMs) {
    if (demand.isOnDemand()) {
      boolean covered = demand.covers(topic.id(), fromMs);
      demand.request(topic, fromMs);
      if (!covered) {
        onDemandGrown.run();
      }
    }
  }

  /** See {@link io.whence.source.LogSource#recordQuery}. */
  public void recordQuery(FollowedTopic topic, boolean localOnly) {
    Long primedMs = localOnly ? history.primedMs(topic.id()) : null;
    if (primedMs != null && !demand.covers(topic.id(), primedMs)) {
      request(topic, primedMs);
    }
    TopicDemand known = demand.find(topic.id());
    if (known != null && !known.queried) {
      known.queried = true;
    }
  }

  /** See {@link io.whence.source.LogSource#countMiss}. */
  public boolean countMiss(FollowedTopic topic, long fromMs) {
    if (demand.covers(topic.id(), fromMs)) {
      return true; // The index is still loading, or another node has missed the request.
    }
    if (history.prime(topic.id(), fromMs)) {
      primes.put(topic.name(), new Notice(topic.name(), fromMs, false));
    }
    OptionalLong earliestMs = history.count(topic.id(), fromMs, demand.nowMs());
    if (earliestMs.isPresent()) {
      request(topic, earliestMs.getAsLong());
      recordQuery(topic, false);
    }
    return earliestMs.isPresent();
  }

  /** See {@link io.whence.source.OnDemandIndex#receive}. */
  public void receive(FollowedTopic topic, Notice notice) {
    if (demand.dropped().containsKey(topic.id()) && demand.find(topic.id()) == null) {
      return; // The notice may predate the drop.
    }
    if (notice.started()) {
      request(topic, notice.fromMs());
    } else {
      history.prime(topic.id(), notice.fromMs());
    }
  }

  /** Dates the queries since the last call, and queues the notices that keep peers' replicas. */
  void update() {
    long nowMs = demand.nowMs();
    long idleMs = demand.limits().idle().toMillis();
    long intervalMs = Math.min(MAX_NOTICE_INTERVAL_MS, idleMs == 0 ? Long.MAX_VALUE : idleMs / 4);
    announced.keySet().removeIf(topic -> !topic.equals(demand.find(topic.id)));
    for (TopicDemand topic : demand.all()) {
      if (topic.queried) {
        topic.usedMs = nowMs;
        topic.queried = false;
        Announced last = announced.get(topic);
        long fromMs = IndexDemand.queriedMs(topic);
        if (last == null || fromMs < last.fromMs() || nowMs - last.atMs() >= intervalMs) {
          announced.put(topic, new Announced(nowMs, fromMs));
          uses.put(topic.name, new Notice(topic.name, fromMs, true));
        }
      }
    }
  }

  /** See {@link io.whence.source.OnDemandIndex#takeNotices}. */
  public List<Notice> takeNotices() {
    List<Notice> taken = new ArrayList<>();
    for (Map<String, Notice> pending : List.of(uses, primes)) {
      for (Notice notice : pending.values()) {
        if (taken.size() < MAX_NOTICES && pending.remove(notice.topic(), notice)) {
          taken.add(notice);
        }
      }
    }
    return taken;
  }

  /** Discards the past queries of a topic, so that they do not restart its index. */
  void forget(FollowedTopic topic) {
    history.forget(topic.id());
    uses.remove(topic.name());
    primes.remove(topic.name());
  }
}
