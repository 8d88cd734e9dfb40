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
 * which holds the time from which each topic should be indexed. Thread-safe; no method does I/O,
 * and only the indexer calls {@link #update}.
 *
 * <p>This class also queues two kinds of notice for the other Whence nodes. A <i>usage notice</i>
 * reports that a topic's index is in use. A <i>miss notice</i> reports the timestamp of a lookup
 * that had to be sent to the brokers, so that an index can later start from that time (see {@link
 * LookupHistory}).
 */
public final class QueryTracker {
  private static final int MAX_NOTICES = 100;
  private static final long MAX_NOTICE_INTERVAL_MS = 60_000;

  private final IndexDemand demand;
  private final LookupHistory history;
  private final Runnable indexExtensionListener;

  // The unsent notices, by topic name. Each map has at most one notice per topic, so the maps stay
  // bounded even on a standalone server, which never sends notices.
  private final Map<String, Notice> usageNotices = new ConcurrentHashMap<>();
  private final Map<String, Notice> missNotices = new ConcurrentHashMap<>();

  private final Map<TopicDemand, LastUsageNotice> lastUsageNotices = new HashMap<>();

  /** When a topic's last usage notice was queued, and the queried time that it reported. */
  private record LastUsageNotice(long atMs, long fromMs) {}

  QueryTracker(IndexDemand demand, LookupHistory history, Runnable indexExtensionListener) {
    this.demand = demand;
    this.history = history;
    this.indexExtensionListener = indexExtensionListener;
  }

  /** See {@link io.whence.source.LogSource#requestIndex}. */
  public void request(FollowedTopic topic, long fromMs) {
    if (demand.isOnDemand()) {
      boolean covered = demand.covers(topic.id(), fromMs);
      demand.request(topic, fromMs);
      if (!covered) {
        indexExtensionListener.run();
      }
    }
  }

  /** See {@link io.whence.source.LogSource#recordQuery}. */
  public void recordQuery(FollowedTopic topic, boolean localOnly) {
    Long earliestMissMs = localOnly ? history.primedMs(topic.id()) : null;
    if (earliestMissMs != null && !demand.covers(topic.id(), earliestMissMs)) {
      request(topic, earliestMissMs);
    }
    TopicDemand topicDemand = demand.find(topic.id());
    if (topicDemand != null && !topicDemand.queriedSinceUpdate) {
      topicDemand.queriedSinceUpdate = true;
    }
  }

  /**
   * Counts a lookup that the index could not serve. See {@link
   * io.whence.source.LogSource#countMiss}.
   */
  public boolean countMiss(FollowedTopic topic, long fromMs) {
    if (demand.covers(topic.id(), fromMs)) {
      return true; // The index is still loading, or another node did not receive the index request.
    }
    if (history.prime(topic.id(), fromMs)) {
      missNotices.put(topic.name(), new Notice(topic.name(), fromMs, false));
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
      return; // The notice may have been sent before the index was dropped.
    }
    if (notice.indexInUse()) {
      request(topic, notice.fromMs());
    } else {
      history.prime(topic.id(), notice.fromMs());
    }
  }

  /**
   * Updates the last-used time of each topic that was queried since the previous call. It also
   * queues notices, so that the other nodes do not expire their replicas of those topics.
   */
  void update() {
    long nowMs = demand.nowMs();
    long idleMs = demand.limits().idle().toMillis();
    long intervalMs = Math.min(MAX_NOTICE_INTERVAL_MS, idleMs == 0 ? Long.MAX_VALUE : idleMs / 4);
    lastUsageNotices.keySet().removeIf(topic -> !topic.equals(demand.find(topic.id)));
    for (TopicDemand topic : demand.all()) {
      if (topic.queriedSinceUpdate) {
        topic.lastUsedMs = nowMs;
        topic.queriedSinceUpdate = false;
        LastUsageNotice last = lastUsageNotices.get(topic);
        long fromMs = IndexDemand.queriedMs(topic);
        if (last == null || fromMs < last.fromMs() || nowMs - last.atMs() >= intervalMs) {
          lastUsageNotices.put(topic, new LastUsageNotice(nowMs, fromMs));
          usageNotices.put(topic.name, new Notice(topic.name, fromMs, true));
        }
      }
    }
  }

  /** See {@link io.whence.source.OnDemandIndex#drainNotices}. */
  public List<Notice> takeNotices() {
    List<Notice> notices = new ArrayList<>();
    for (Map<String, Notice> pending : List.of(usageNotices, missNotices)) {
      for (Notice notice : pending.values()) {
        if (notices.size() < MAX_NOTICES && pending.remove(notice.topic(), notice)) {
          notices.add(notice);
        }
      }
    }
    return notices;
  }

  /** Discards the past queries of a topic, so that they do not restart its index. */
  void forget(FollowedTopic topic) {
    history.forget(topic.id());
    usageNotices.remove(topic.name());
    missNotices.remove(topic.name());
  }
}
