package io.whence.source.kafka.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.model.TopicId;
import io.whence.source.OnDemandIndex;
import io.whence.source.kafka.index.TopicDemand.StoredDemand;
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
 * <p>A topic's <i>demand</i> is the requested start time of its index. An index is <i>pinned</i> if
 * an operator started it; a pinned index never expires. A topic is <i>primed</i> if the earliest
 * timestamp that past lookups queried has been recorded. If a {@code local_only} lookup (one that
 * must not query the brokers) arrives for a primed topic, the topic is indexed from that timestamp.
 */
public final class OnDemandTopics {
  private static final Logger LOG = Logger.getLogger("io.whence.kafka");

  /**
   * How often a topic's time of last use and its backfilled byte count are saved. A crash loses at
   * most the updates of one interval.
   */
  private static final long SAVE_INTERVAL_MS = 300_000;

  private static final long SAVE_INTERVAL_BYTES = 64 << 20;

  private final String source;
  private final IndexDemand indexDemand;
  private final Indexer.Topics topics;
  private final LookupHistory history;
  private final QueryTracker queries;
  private final Duration drainTime;
  private final Runnable onChange;
  private final IndexStartRateLimiter rateLimiter = new IndexStartRateLimiter(System.nanoTime());

  @GuardedBy("this")
  private final Map<TopicId, StoredDemand> savedStates = new HashMap<>();

  @GuardedBy("this")
  private Map<TopicId, Long> savedPrimedTimes = Map.of();

  /**
   * The start times of the pinned indexes. They are keyed by topic name, so that a pin survives the
   * recreation of its topic.
   */
  @GuardedBy("this")
  private Map<String, Long> savedPins = Map.of();

  /**
   * Creates the manager. The files of a dropped index are kept for {@code drainTime}, so that
   * running requests can finish reading them.
   */
  OnDemandTopics(
      String source,
      IndexDemand indexDemand,
      Indexer.Topics topics,
      Duration drainTime,
      Runnable onChange) {
    this.source = source;
    this.indexDemand = indexDemand;
    this.topics = topics;
    this.history = new LookupHistory(indexDemand.limits().afterLookups());
    this.queries = new QueryTracker(indexDemand, history, onChange);
    this.drainTime = drainTime;
    this.onChange = onChange;
  }

  public QueryTracker queries() {
    return queries;
  }

  synchronized void restore() {
    savedPrimedTimes = indexDemand.files().readPrimed();
    savedPrimedTimes.forEach(history::prime);
    savedPins = indexDemand.files().readPinned();
  }

  /** See {@link OnDemandIndex#state}. */
  public OnDemandIndex.State state(TopicId topic) {
    TopicDemand topicDemand = indexDemand.find(topic);
    long fromMs = indexDemand.requestedMs(topic);
    return new OnDemandIndex.State(
        topicDemand != null,
        fromMs == IndexDemand.LOG_END ? OptionalLong.empty() : OptionalLong.of(fromMs),
        topicDemand != null && topicDemand.pinned,
        topicDemand == null ? OptionalLong.empty() : indexDemand.expiresMs(topicDemand),
        indexDemand.limits().maxBackfillBytes());
  }

  /** See {@link OnDemandIndex#start}. */
  public synchronized void start(FollowedTopic topic, long fromMs) throws IOException {
    OnDemandIndex.State before = state(topic.id());
    TopicDemand topicDemand = indexDemand.request(topic, fromMs);
    topicDemand.pinned = true;
    try {
      save(topicDemand);
      savePins(currentPins());
    } catch (IOException e) {
      topicDemand.pinned = before.pinned();
      if (!before.started()) {
        releaseReplicas(topic.name(), topic.id());
      }
      throw e;
    }
    onChange.run();
  }

  /** See {@link OnDemandIndex#drop}. */
  public synchronized void drop(FollowedTopic topic) throws IOException {
    try {
      dropAndSave(topic);
    } catch (IOException e) {
      // On a full disk, deleting the files first makes room to record the drop.
      releaseReplicas(topic.name(), topic.id());
      topics.deleteIndex(topic.name(), topic.id());
      dropAndSave(topic);
    }
  }

  private synchronized void dropAndSave(FollowedTopic topic) throws IOException {
    Map<String, Long> pins = new HashMap<>(savedPins);
    pins.remove(topic.name());
    savePins(pins);
    queries.forget(topic);
    release(topic.name(), topic.id());
    savePrimedTimes();
    onChange.run();
  }

  private synchronized void releaseReplicas(String name, TopicId id) throws IOException {
    indexDemand.drop(name, id);
    savedStates.remove(id);
    // This only releases replicas, so a shutdown need not abort it.
    topics.updateReplicas(name, () -> false);
  }

  private synchronized void release(String name, TopicId id) throws IOException {
    releaseReplicas(name, id);
    if (indexDemand.files().exists(id)) {
      indexDemand.files().write(id, StoredDemand.DROPPED);
    }
  }

  /**
   * Opens requested indexes, drops idle indexes and saves their state. The indexer thread calls
   * this method periodically. Returns whether any replicas were opened.
   *
   * @param runner runs an action and reports any exception that it throws
   */
  boolean update(Consumer<Indexer.IndexerAction> runner, BooleanSupplier closed) {
    queries.update();
    runner.accept(this::pinRecreatedTopics);
    indexDemand.all().forEach(topic -> runner.accept(() -> expireIfIdle(topic)));
    boolean opened = false;
    // Open the most recently requested topics first, so that a new request does not have to wait
    // behind an earlier request for thousands of partitions.
    for (TopicDemand topic : pendingTopicsNewestFirst()) {
      if (admit(topic)) {
        opened = true;
        runner.accept(() -> open(topic, closed));
      }
    }
    indexDemand.all().forEach(topic -> runner.accept(() -> saveIfOutdated(topic)));
    runner.accept(this::savePrimedTimes);
    indexDemand.dropped().keySet().forEach(id -> runner.accept(() -> deleteIfDrained(id)));
    return opened;
  }

  /**
   * Starts and pins the index of each pinned topic that was deleted and recreated under the same
   * name.
   */
  private synchronized void pinRecreatedTopics() throws IOException {
    savedPins.forEach(
        (name, fromMs) ->
            topics
                .find(name)
                .filter(topic -> !state(topic.id()).pinned())
                .ifPresent(topic -> indexDemand.request(topic, fromMs).pinned = true));
    savePins(currentPins());
  }

  /**
   * Returns the start times of the pinned indexes by topic name. For topics that exist, the current
   * values replace the saved values.
   */
  private synchronized Map<String, Long> currentPins() {
    Map<String, Long> pins = new HashMap<>(savedPins);
    for (TopicDemand topic : indexDemand.all()) {
      if (topic.pinned && find(topic).isPresent()) {
        pins.put(topic.name, IndexDemand.queriedMs(topic));
      }
    }
    return pins;
  }

  private synchronized void savePins(Map<String, Long> pins) throws IOException {
    if (!pins.equals(savedPins)) {
      indexDemand.files().writePinned(pins);
      savedPins = pins;
    }
  }

  private List<TopicDemand> pendingTopicsNewestFirst() {
    long nowNanos = System.nanoTime();
    return indexDemand.all().stream()
        .filter(topic -> topic.admittedPartitions != IndexDemand.ALL_PARTITIONS)
        .sorted(Comparator.comparingLong(topic -> nowNanos - topic.createdNanos))
        .toList();
  }

  private Optional<FollowedTopic> find(TopicDemand topic) {
    return topics.find(topic.name).filter(found -> found.id().equals(topic.id));
  }

  /**
   * Increases the number of a topic's replicas that may be opened, as far as the rate limit allows.
   * Returns whether the number increased.
   */
  private boolean admit(TopicDemand topic) {
    int requested = find(topic).map(FollowedTopic::count).orElse(0) - topic.admittedPartitions;
    int granted = requested > 0 ? rateLimiter.acquire(requested, System.nanoTime()) : 0;
    if (granted > 0) {
      topic.admittedPartitions =
          granted == requested ? IndexDemand.ALL_PARTITIONS : topic.admittedPartitions + granted;
    }
    return granted > 0;
  }

  private void open(TopicDemand topic, BooleanSupplier closed) throws IOException {
    topics.updateReplicas(topic.name, closed);
    if (topic.admittedPartitions == IndexDemand.ALL_PARTITIONS) {
      LOG.infof("indexing on demand: source=%s topic=%s", source, topic.name);
    }
  }

  private synchronized void expireIfIdle(TopicDemand topic) throws IOException {
    if (indexDemand.isIdle(topic)) {
      // A later local_only lookup restarts the index from the same time.
      history.forget(topic.id);
      history.prime(topic.id, IndexDemand.queriedMs(topic));
      release(topic.name, topic.id);
      LOG.infof("dropped an idle index: source=%s topic=%s", source, topic.name);
    }
  }

  private synchronized void saveIfOutdated(TopicDemand topic) throws IOException {
    StoredDemand lastSaved = savedStates.get(topic.id);
    StoredDemand current = topic.toStored();
    long intervalMs = Math.min(SAVE_INTERVAL_MS, indexDemand.limits().idle().toMillis() / 4);
    boolean outdated =
        lastSaved == null
            || lastSaved.fromMs() != current.fromMs()
            || lastSaved.pinned() != current.pinned()
            || current.lastUsedMs() - lastSaved.lastUsedMs()
                > (intervalMs == 0 ? SAVE_INTERVAL_MS : intervalMs)
            || current.backfilledBytes() - lastSaved.backfilledBytes() >= SAVE_INTERVAL_BYTES
            || (current.backfilledBytes() > lastSaved.backfilledBytes()
                && indexDemand.isBackfillLimitReached(topic.id));
    if (outdated
        && topic.equals(indexDemand.find(topic.id))
        && find(topic).filter(FollowedTopic::isIndexed).isPresent()) {
      save(topic);
    }
  }

  private synchronized void save(TopicDemand topic) throws IOException {
    StoredDemand current = topic.toStored();
    indexDemand.files().write(topic.id, current);
    savedStates.put(topic.id, current);
  }

  private synchronized void savePrimedTimes() throws IOException {
    if (!history.primedTimes().equals(savedPrimedTimes)) {
      Collection<FollowedTopic> allTopics = topics.all().values();
      history.retain(allTopics.stream().map(FollowedTopic::id).collect(Collectors.toSet()));
      Map<TopicId, Long> primed = history.primedTimes();
      indexDemand.files().writePrimed(primed);
      savedPrimedTimes = primed;
    }
  }

  private synchronized void deleteIfDrained(TopicId id) throws IOException {
    IndexDemand.DroppedIndex dropped = indexDemand.dropped().get(id);
    if (dropped != null && System.nanoTime() - dropped.atNanos() >= drainTime.toNanos()) {
      if (indexDemand.find(id) == null) {
        topics.deleteIndex(dropped.name(), id);
      }
      indexDemand.dropped().remove(id);
    }
  }
}
