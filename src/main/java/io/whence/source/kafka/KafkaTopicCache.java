package io.whence.source.kafka;

import com.google.common.base.Suppliers;
import com.google.common.cache.CacheBuilder;
import io.whence.cluster.Role;
import io.whence.log.file.StorageFailures;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.FirstFailure;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.index.Indexer;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.TopicStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The topics that a source serves and their local replicas, kept consistent with Kafka's metadata.
 * Changes are synchronized, and readers take no lock.
 *
 * <p>A <em>listing</em> is the list of all topics, which is requested from Kafka periodically. A
 * replica is <em>released</em> when its partition moves to another Whence node or its index is
 * dropped. A released replica stays open briefly, so that running requests can finish. To
 * <em>follow</em> a partition means to replicate it.
 */
final class KafkaTopicCache implements Indexer.Topics {
  private static final Logger LOG = Logger.getLogger("io.whence.kafka");

  /**
   * The number of consecutive listings that must omit a topic before the topic is closed. A single
   * listing may come from a broker with stale metadata.
   */
  private static final int ABSENCES_UNTIL_CLOSED = 2;

  private static final String OPEN = "open the local replica";
  private static final String DELETE = "delete the local replica";

  /**
   * How long the old ID of a deleted or recreated topic is ignored in metadata responses. Brokers
   * have updated their metadata well within this time. The ID is not ignored forever, in case the
   * topic was wrongly considered deleted.
   */
  private static final Duration RETIRED_ID_TTL = Duration.ofMinutes(2);

  private final String source;
  private final ReplicaStore store;
  private final Map<String, Integer> absenceCounts = new TreeMap<>();
  private final ToIntBiFunction<String, TopicId> indexedPartitionCount;

  /** The IDs of recently deleted or recreated topics, which stale metadata must not restore. */
  private final Set<TopicId> retiredIds =
      Collections.newSetFromMap(
          CacheBuilder.newBuilder()
              .expireAfterWrite(RETIRED_ID_TTL)
              .<TopicId, Boolean>build()
              .asMap());

  private final ReleasedReplicas released;
  private volatile Roles roles = (topic, partition) -> Role.OWNER;
  private final Map<String, FollowedTopic> topics = new ConcurrentSkipListMap<>();
  private volatile Supplier<List<FollowedPartition>> partitions = List::of;
  private volatile Map<String, WhenceException> failures = Map.of();

  /** The partition count of each topic in the first listing, or null until that listing arrives. */
  private volatile @Nullable Map<TopicId, Integer> initialPartitionCounts;

  /** Decides which partitions this node hosts. */
  @FunctionalInterface
  interface Roles {
    Role of(TopicId topic, int partition);
  }

  /**
   * @param indexedPartitionCount returns how many of a topic's partitions are indexed. A result of
   *     n means that partitions 0 to n - 1 need replicas.
   */
  KafkaTopicCache(
      String source, ReplicaStore store, ToIntBiFunction<String, TopicId> indexedPartitionCount) {
    this.indexedPartitionCount = indexedPartitionCount;
    this.source = source;
    this.store = store;
    this.released = store.released();
  }

  @Override
  public Map<String, FollowedTopic> all() {
    return Collections.unmodifiableMap(topics);
  }

  @Override
  public Optional<FollowedTopic> find(String name) {
    return Optional.ofNullable(topics.get(name));
  }

  @Override
  public synchronized void updateReplicas(String name, BooleanSupplier isShuttingDown)
      throws IOException {
    FollowedTopic cached = topics.get(name);
    if (cached != null) {
      reconcile(name, new KafkaAdmin.Topic(cached.id(), cached.count()), isShuttingDown);
    }
  }

  @Override
  public synchronized void deleteIndex(String name, TopicId id) throws IOException {
    if (find(name).filter(topic -> topic.id().equals(id) && topic.isIndexed()).isPresent()) {
      return; // A rebalance has caused the topic to be indexed again, so keep its files.
    }
    store.deleteIndex(name, id);
  }

  @Override
  public boolean owns(TopicId topic, int partition) {
    return roles.of(topic, partition) == Role.OWNER;
  }

  /**
   * Opens and releases replicas for a new assignment of partitions to nodes. The next {@link
   * #update} retries failures.
   */
  synchronized void assign(Roles assigned, BooleanSupplier isShuttingDown) {
    roles = assigned;
    Map<String, WhenceException> topicFailures = new TreeMap<>(failures);
    for (FollowedTopic topic : topics.values()) {
      runAndRecordFailure(
          topicFailures,
          topic.name(),
          topic.id(),
          OPEN,
          () -> updateReplicas(topic.name(), isShuttingDown));
    }
    failures = Collections.unmodifiableMap(topicFailures);
  }

  /** Returns a replica that was released, but is still open for running requests. */
  Optional<FollowedPartition> released(TopicPartition partition) {
    return released.find(partition);
  }

  /** Returns all replicas that use memory, including the released ones. */
  Stream<FollowedPartition> openReplicas() {
    return Stream.concat(partitions().stream(), released.all().stream()).distinct();
  }

  boolean hasReleased() {
    return !released.isEmpty();
  }

  /** See {@link ReleasedReplicas#closeOlderThan}. */
  synchronized boolean closeReleased(Duration age) throws IOException {
    return released.closeOlderThan(age);
  }

  /**
   * Deletes the files of closed replicas that this node no longer needs because their new owners
   * have caught up. This includes files from earlier runs.
   */
  synchronized void deleteUnassigned(BooleanSupplier isShuttingDown) throws IOException {
    FirstFailure deleteFailures = new FirstFailure();
    for (FollowedTopic topic : topics.values()) {
      store.deleteClosed(
          topic,
          number -> roles.of(topic.id(), number) == Role.NONE && !isShuttingDown.getAsBoolean(),
          deleteFailures);
    }
    deleteFailures.throwIfAny();
  }

  /** Returns the same list until a topic changes. */
  @Override
  public List<FollowedPartition> partitions() {
    return partitions.get();
  }

  private List<FollowedPartition> listPartitions() {
    return topics.values().stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  /**
   * Returns all replicas except those of partitions that Whence is unable to replicate. Queries of
   * such partitions are served from the brokers.
   */
  List<FollowedPartition> supportedPartitions() {
    return partitions().stream().filter(replica -> !replica.isUnsupported()).toList();
  }

  /**
   * Returns whether a partition was in the first listing. Returns true if that listing has not
   * arrived yet.
   */
  boolean wasInFirstListing(TopicId topic, int partition) {
    Map<TopicId, Integer> counts = initialPartitionCounts;
    return counts == null || partition < counts.getOrDefault(topic, 0);
  }

  /**
   * Applies a listing of all topics. A topic that fails does not affect the others; it appears in
   * {@link #failures} and is retried with the next listing.
   *
   * @param isShuttingDown checked before each log is opened, to abort at shutdown
   */
  synchronized void update(Map<String, KafkaAdmin.Topic> listing, BooleanSupplier isShuttingDown) {
    if (initialPartitionCounts == null) {
      Map<TopicId, Integer> counts = new HashMap<>();
      listing.values().forEach(topic -> counts.put(topic.id(), topic.partitionCount()));
      initialPartitionCounts = Map.copyOf(counts);
    }
    Map<String, WhenceException> newFailures = new TreeMap<>();
    for (FollowedTopic topic : topics.values()) {
      if (!listing.containsKey(topic.name()) && recordAbsence(topic.name())) {
        LOG.infof(
            "Kafka no longer lists the topic: source=%s topic=%s id=%s",
            source, topic.name(), topic.id());
        topic.status().invalidate(topic.topicDeletedError(), System.nanoTime());
        publish(topic.name(), null);
        runAndRecordFailure(
            newFailures, topic.name(), topic.id(), DELETE, () -> store.stopReplication(topic));
      }
    }
    listing.forEach((name, metadata) -> update(newFailures, name, metadata, isShuttingDown));
    failures = Collections.unmodifiableMap(newFailures);
  }

  boolean isRetired(TopicId id) {
    return retiredIds.contains(id);
  }

  private void retire(TopicId id) {
    if (!id.isPlaceholder()) {
      retiredIds.add(id);
    }
  }

  /**
   * Starts replicating a new or recreated topic, or added partitions, without waiting for the next
   * listing.
   */
  synchronized void update(String name, KafkaAdmin.Topic topic, BooleanSupplier isShuttingDown) {
    Map<String, WhenceException> topicFailures = new TreeMap<>(failures);
    topicFailures.remove(name);
    update(topicFailures, name, topic, isShuttingDown);
    failures = Collections.unmodifiableMap(topicFailures);
  }

  /**
   * Removes a deleted topic without waiting for the next {@link #update}. {@link
   * DeletedTopicCleaner} removes any remaining files.
   */
  synchronized void removeDeletedTopic(String name, TopicId id) {
    retire(id);
    FollowedTopic topic = topics.get(name);
    if (topic != null && topic.id().equals(id)) {
      topic.status().invalidate(topic.topicDeletedError(), System.nanoTime());
      publish(name, null);
      Map<String, WhenceException> topicFailures = new TreeMap<>(failures);
      runAndRecordFailure(topicFailures, name, id, DELETE, () -> store.delete(topic));
      failures = Collections.unmodifiableMap(topicFailures);
    }
  }

  /**
   * Applies the metadata of one topic. A recreated topic replaces the old topic atomically, so that
   * watchers of the old topic find the new topic when they are notified.
   */
  private void update(
      Map<String, WhenceException> topicFailures,
      String name,
      KafkaAdmin.Topic metadata,
      BooleanSupplier isShuttingDown) {
    if (isRetired(metadata.id())) {
      return;
    }
    absenceCounts.remove(name);
    FollowedTopic cached = topics.get(name);
    FollowedTopic old = cached == null || cached.id().equals(metadata.id()) ? null : cached;
    if (old != null) {
      old.status().invalidate(old.topicRecreatedError(metadata.id()), System.nanoTime());
      retire(old.id());
      LOG.infof(
          "the topic was recreated, or the Kafka cluster replaced: source=%s topic=%s old_id=%s new_id=%s",
          source, name, old.id(), metadata.id());
    } else if (cached != null && cached.count() >= metadata.partitionCount()) {
      cached.status().confirm(metadata.asOfNanos());
    }
    runAndRecordFailure(
        topicFailures, name, metadata.id(), OPEN, () -> reconcile(name, metadata, isShuttingDown));
    WhenceException failure = topicFailures.get(name);
    if (failure != null) {
      publishWithoutNewReplicas(name, metadata, failure);
    }
    if (old != null) {
      runAndRecordFailure(topicFailures, name, old.id(), DELETE, () -> store.delete(old));
    }
  }

  /** Lets the brokers serve the partitions whose replicas could not be opened. */
  private void publishWithoutNewReplicas(
      String name, KafkaAdmin.Topic metadata, WhenceException failure) {
    FollowedTopic topic =
        find(name).filter(cached -> cached.id().equals(metadata.id())).orElse(null);
    if (topic == null || topic.count() < metadata.partitionCount()) {
      topic =
          new FollowedTopic(
              source,
              name,
              metadata.id(),
              metadata.partitionCount(),
              topic == null ? List.of() : topic.partitions(),
              new TopicStatus(metadata.asOfNanos()));
    }
    topic.status().setOpenFailure(failure);
    publish(name, topic);
  }

  private void runAndRecordFailure(
      Map<String, WhenceException> topicFailures,
      String topic,
      TopicId id,
      String action,
      FirstFailure.Step step) {
    try {
      step.run();
    } catch (WhenceException e) {
      topicFailures.putIfAbsent(topic, e);
    } catch (IOException | RuntimeException e) {
      topicFailures.putIfAbsent(
          topic, StorageFailures.of(e, action + " (topic '" + topic + "')", store.path(id)));
    }
  }

  /** Returns the failures to open or delete replicas, by topic name. */
  Map<String, WhenceException> failures() {
    return failures;
  }

  private void publish(String name, @Nullable FollowedTopic topic) {
    FollowedTopic previous = topic == null ? topics.remove(name) : topics.put(name, topic);
    if (previous != topic) {
      partitions = Suppliers.memoize(this::listPartitions);
    }
  }

  /** Counts a listing that omits the topic, and returns whether the topic should now be closed. */
  private boolean recordAbsence(String name) {
    boolean isAbsenceConfirmed =
        absenceCounts.merge(name, 1, Integer::sum) >= ABSENCES_UNTIL_CLOSED;
    if (isAbsenceConfirmed) {
      absenceCounts.remove(name);
    }
    return isAbsenceConfirmed;
  }

  /**
   * Publishes a topic with the replicas that this node should host. On failure, the previous
   * replicas stay published.
   */
  private void reconcile(String name, KafkaAdmin.Topic metadata, BooleanSupplier isShuttingDown)
      throws IOException {
    FollowedTopic empty = new FollowedTopic(source, name, metadata.id(), 0, List.of());
    FollowedTopic previous = topics.getOrDefault(name, empty);
    boolean recreated = !previous.id().equals(metadata.id());
    FollowedTopic cached = recreated ? empty : previous;
    if (recreated) {
      released.closeTopic(previous.id());
    }
    // A lagging broker can report fewer partitions, but a topic never shrinks.
    int count = Math.max(metadata.partitionCount(), cached.count());
    List<FollowedPartition> hosted = new ArrayList<>();
    List<FollowedPartition> dropped = new ArrayList<>();
    int indexedCount = Math.min(count, indexedPartitionCount.applyAsInt(name, metadata.id()));
    cached
        .partitions()
        .forEach(
            replica -> (indexedCount > 0 && isNeeded(replica) ? hosted : dropped).add(replica));
    List<TopicPartition> missing = new ArrayList<>();
    IntStream.range(0, indexedCount)
        .filter(number -> !cached.hasReplica(number) && owns(metadata.id(), number))
        .mapToObj(number -> new TopicPartition(name, number))
        .forEach(
            added -> released.find(added).ifPresentOrElse(hosted::add, () -> missing.add(added)));
    hosted.addAll(
        store.openAndStartReplication(
            missing, metadata.id(), recreated ? previous.partitions() : List.of(), isShuttingDown));
    hosted.forEach(released::remove);
    dropped.forEach(released::add);
    boolean unchanged = count == cached.count() && hosted.equals(cached.partitions());
    TopicStatus status =
        count == cached.count() ? cached.status() : new TopicStatus(metadata.asOfNanos());
    publish(
        name,
        unchanged ? cached : new FollowedTopic(source, name, metadata.id(), count, hosted, status));
    status.setOpenFailure(null);
    dropped.forEach(replica -> replica.log().notifyWatchers());
  }

  /**
   * Returns whether this node should keep a replica. A standby node does not own the partition, but
   * keeps an up-to-date replica while an owner is offline or still catching up.
   */
  private boolean isNeeded(FollowedPartition replica) {
    Role role = roles.of(replica.topicId(), replica.partition().partition());
    return role == Role.OWNER || (role == Role.STANDBY && replica.isCaughtUp());
  }

  /** See {@link ReplicaStore#close}. */
  boolean close(ThreadFactory threads) throws IOException {
    return store.close(partitions(), threads);
  }
}
