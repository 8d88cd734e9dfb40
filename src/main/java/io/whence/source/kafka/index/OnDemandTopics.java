package io.whence.source.kafka.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.model.TopicId;
import io.whence.source.OnDemandIndex;
import io.whence.source.kafka.index.TopicDemand.Stored;
import io.whence.source.kafka.replica.FollowedTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Manages the life cycle of on-demand indexes. It opens the replicas of requested topics at a
 * limited rate, stores each index's start time and usage, and drops indexes when they are idle or
 * an operator requests it. Thread-safe; methods that change an index block on file I/O.
 *
 * <p>An index is pinned if an operator started it. A topic is primed if a queried time has been
 * recorded for it, from which a later {@code local_only} lookup starts the index.
 */
public final class OnDemandTopics {
  private static final Logger LOG = Logger.getLogger("io.whence.kafka");

  /**
   * How often a topic's time of last use and its backfilled byte count are saved. A crash loses at
   * most one interval.
   */
  private static final long SAVE_INTERVAL_MS = 300_000;

  private static final long SAVE_INTERVAL_BYTES = 64 << 20;

  private final String source;
  private final IndexDemand demand;
  private final Indexer.Topics topics;
  private final LookupHistory history;
  private final QueryTracker queries;
  private final Duration drainTime;
  private final Runnable onChange;
  private final StartPacer pacer = new StartPacer(System.nanoTime());

  @GuardedBy("this")
  private final Map<TopicId, Stored> saved = new HashMap<>();

  @GuardedBy("this")
  private Map<TopicId, Long> savedPrimedTimes = Map.of();

  /**
   * The start times of the pinned indexes. They are keyed by topic name, so that a pin survives the
   * recreation of its topic.
   */
  @GuardedBy("this")
  private Map<String, Long> savedPins = Map.of();

  /** {@code drainTime} lets running requests finish with the replicas of a dropped index. */
  OnDemandTopics(
      String source,
      IndexDemand demand,
      Indexer.Topics topics,
      Duration drainTime,
      Runnable onChange) {
    this.source = source;
    this.demand = demand;
    this.topics = topics;
    this.history = new LookupHistory(demand.limits().afterLookups());
    this.queries = new QueryTracker(demand, history, onChange);
    this.drainTime = drainTime;
    this.onChange = onChange;
  }

  public QueryTracker queries() {
    return queries;
  }

  synchronized void restore() {
    savedPrimedTimes = demand.files().readPrimed();
    savedPrimedTimes.forEach(history::prime);
    savedPins = demand.files().readPinned();
  }

  /** See {@link OnDemandIndex#state}. */
  public OnDemandIndex.State state(TopicId topic) {
    TopicDemand known = demand.find(topic);
    long fromMs = demand.requestedMs(topic);
    return new OnDemandIndex.State(
        known != null,
        fromMs == IndexDemand.LOG_END ? OptionalLong.empty() : OptionalLong.of(fromMs),
        known != null && known.pinned,
        known == null ? OptionalLong.empty() : demand.expiresMs(known),
        demand.limits().maxBackfillBytes());
  }

  /** See {@link OnDemandIndex#start}. */
  public synchronized void start(FollowedTopic topic, long fromMs) throws IOException {
    TopicDemand started = demand.request(topic, fromMs);
    started.pinned = true;
    save(started);
    savePins(currentPins());
    onChange.run();
  }

  /** See {@link OnDemandIndex#drop}. */
  public synchronized void drop(FollowedTopic topic) throws IOException {
    Map<String, Long> pins = new HashMap<>(savedPins);
    pins.remove(topic.name());
    savePins(pins);
    queries.forget(topic);
    release(topic.name(), topic.id());
    savePrimedTimes();
    onChange.run();
  }

  private synchronized void release(String name, TopicId id) throws IOException {
    demand.drop(name, id);
    saved.remove(id);
    // This only releases replicas, so a shutdown need not abort it.
    topics.index(name, () -> false);
    if (demand.files().exists(id)) {
      demand.files().write(id, Stored.DROPPED);
    }
  }

  /**
   * Runs one round on the indexer's thread, and returns whether it opened replicas.
   *
   * @param attempt runs a step and reports its failure
   */
  boolean update(Consumer<Indexer.Step> attempt, BooleanSupplier closed) {
    queries.update();
    attempt.accept(this::pinRecreatedTopics);
    demand.all().forEach(topic -> attempt.accept(() -> expireIfIdle(topic)));
    boolean opened = false;
    // Newest first, so that a request for one topic does not wait for an earlier request for
    // thousands of partitions.
    for (TopicDemand topic : newestFirst()) {
      if (admit(topic)) {
        opened = true;
        attempt.accept(() -> open(topic, closed));
      }
    }
    demand.all().forEach(topic -> attempt.accept(() -> saveIfOutdated(topic)));
    attempt.accept(this::savePrimedTimes);
    demand.dropped().keySet().forEach(id -> attempt.accept(() -> deleteIfDrained(id)));
    return opened;
  }

  /** Starts the index of each topic that has replaced a pinned topic of the same name. */
  private synchronized void pinRecreatedTopics() throws IOException {
    savedPins.forEach(
        (name, fromMs) ->
            topics
                .find(name)
                .filter(topic -> !state(topic.id()).pinned())
                .ifPresent(topic -> demand.request(topic, fromMs).pinned = true));
    savePins(currentPins());
  }

  /** Returns the saved pins, updated with those of the existing topics. */
  private synchronized Map<String, Long> currentPins() {
    Map<String, Long> pins = new HashMap<>(savedPins);
    for (TopicDemand topic : demand.all()) {
      if (topic.pinned && find(topic).isPresent()) {
        pins.put(topic.name, IndexDemand.queriedMs(topic));
      }
    }
    return pins;
  }

  private synchronized void savePins(Map<String, Long> pins) throws IOException {
    if (!pins.equals(savedPins)) {
      demand.files().writePinned(pins);
      savedPins = pins;
    }
  }

  private List<TopicDemand> newestFirst() {
    long nowNanos = System.nanoTime();
    return demand.all().stream()
        .filter(topic -> topic.admitted != IndexDemand.ALL_PARTITIONS)
        .sorted(Comparator.comparingLong(topic -> nowNanos - topic.createdNanos))
        .toList();
  }

  private Optional<FollowedTopic> find(TopicDemand topic) {
    return topics.find(topic.name).filter(found -> found.id().equals(topic.id));
  }

  private boolean admit(TopicDemand topic) {
    int wanted = find(topic).map(FollowedTopic::count).orElse(0) - topic.admitted;
    int granted = wanted > 0 ? pacer.take(wanted, System.nanoTime()) : 0;
    if (granted > 0) {
      topic.admitted = granted == wanted ? IndexDemand.ALL_PARTITIONS : topic.admitted + granted;
    }
    return granted > 0;
  }

  private void open(TopicDemand topic, BooleanSupplier closed) throws IOException {
    topics.index(topic.name, closed);
    if (topic.admitted == IndexDemand.ALL_PARTITIONS) {
      LOG.infof("indexing on demand: source=%s topic=%s", source, topic.name);
    }
  }

  private synchronized void expireIfIdle(TopicDemand topic) throws IOException {
    if (demand.isIdle(topic)) {
      // A later local_only lookup restarts the index from the same time.
      history.forget(topic.id);
      history.prime(topic.id, IndexDemand.queriedMs(topic));
      release(topic.name, topic.id);
      LOG.infof("dropped an idle index: source=%s topic=%s", source, topic.name);
    }
  }

  private synchronized void saveIfOutdated(TopicDemand topic) throws IOException {
    Stored last = saved.get(topic.id);
    Stored now = topic.stored();
    long intervalMs = Math.min(SAVE_INTERVAL_MS, demand.limits().idle().toMillis() / 4);
    boolean outdated =
        last == null
            || last.fromMs() != now.fromMs()
            || last.pinned() != now.pinned()
            || now.usedMs() - last.usedMs() > (intervalMs == 0 ? SAVE_INTERVAL_MS : intervalMs)
            || now.backfilledBytes() - last.backfilledBytes() >= SAVE_INTERVAL_BYTES
            || (now.backfilledBytes() > last.backfilledBytes() && demand.isCapped(topic.id));
    if (outdated
        && topic.equals(demand.find(topic.id))
        && find(topic).filter(FollowedTopic::isIndexed).isPresent()) {
      save(topic);
    }
  }

  private synchronized void save(TopicDemand topic) throws IOException {
    Stored now = topic.stored();
    demand.files().write(topic.id, now);
    saved.put(topic.id, now);
  }

  private synchronized void savePrimedTimes() throws IOException {
    if (!history.primed().equals(savedPrimedTimes)) {
      Collection<FollowedTopic> known = topics.all().values();
      history.retain(known.stream().map(FollowedTopic::id).collect(Collectors.toSet()));
      Map<TopicId, Long> primed = history.primed();
      demand.files().writePrimed(primed);
      savedPrimedTimes = primed;
    }
  }

  private synchronized void deleteIfDrained(TopicId id) throws IOException {
    IndexDemand.Dropped dropped = demand.dropped().get(id);
    if (dropped != null && System.nanoTime() - dropped.atNanos() >= drainTime.toNanos()) {
      if (demand.find(id) == null) {
        topics.deleteIndex(dropped.name(), id);
      }
      demand.dropped().remove(id);
    }
  }
}
