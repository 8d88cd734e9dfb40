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
 * Tracks the queries of a source that indexes topics on demand. It updates the {@link IndexDemand},
 * and queues notices that inform the other Whence nodes of those queries. Thread-safe; no method
 * does I/O, and only the indexer calls {@link #update}.
 */
public final class QueryTracker {
  private static final int MAX_NOTICES = 100;
  private static final long MAX_NOTICE_INTERVAL_MS = 60_000;

  private final IndexDemand demand;
  private final LookupHistory history;
  private final Runnable onDemandGrown;

  // The unsent notices, by topic name. There is at most one of each kind per topic, so the maps
  // stay bounded on a standalone server, which never drains them.
  private final Map<String, Notice> usageNotices = new ConcurrentHashMap<>();
  private final Map<String, Notice> primeNotices = new ConcurrentHashMap<>();

  private final Map<TopicDemand, Announcement> lastAnnouncements = new HashMap<>();

  private record Announcement(long atMs, long fromMs) {}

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
      return true; // The index is still loading, or another node did not receive the index request.
    }
    if (history.prime(topic.id(), fromMs)) {
      primeNotices.put(topic.name(), new Notice(topic.name(), fromMs, false));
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

  /**
   * Updates the time of last use of the topics queried since the last call. It also queues notices,
   * so that peers do not expire their replicas of those topics.
   */
  void update() {
    long nowMs = demand.nowMs();
    long idleMs = demand.limits().idle().toMillis();
    long intervalMs = Math.min(MAX_NOTICE_INTERVAL_MS, idleMs == 0 ? Long.MAX_VALUE : idleMs / 4);
    lastAnnouncements.keySet().removeIf(topic -> !topic.equals(demand.find(topic.id)));
    for (TopicDemand topic : demand.all()) {
      if (topic.queried) {
        topic.usedMs = nowMs;
        topic.queried = false;
        Announcement last = lastAnnouncements.get(topic);
        long fromMs = IndexDemand.queriedMs(topic);
        if (last == null || fromMs < last.fromMs() || nowMs - last.atMs() >= intervalMs) {
          lastAnnouncements.put(topic, new Announcement(nowMs, fromMs));
          usageNotices.put(topic.name, new Notice(topic.name, fromMs, true));
        }
      }
    }
  }

  /** See {@link io.whence.source.OnDemandIndex#takeNotices}. */
  public List<Notice> takeNotices() {
    List<Notice> taken = new ArrayList<>();
    for (Map<String, Notice> pending : List.of(usageNotices, primeNotices)) {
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
    usageNotices.remove(topic.name());
    primeNotices.remove(topic.name());
  }
}
