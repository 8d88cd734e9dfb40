package io.whence.source.kafka;

import com.google.common.cache.CacheBuilder;
import io.whence.cluster.Role;
import io.whence.kafka.BackgroundTask;
import io.whence.kafka.Deadline;
import io.whence.log.file.StorageFailures;
import io.whence.log.follower.FollowedLog;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.kafka.index.Indexer;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.Follower;
import io.whence.source.kafka.replica.ReplicaDirectories;
import io.whence.source.kafka.replica.TopicStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntBiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The topics that a source serves and their local replicas, kept consistent with Kafka's metadata.
 * Directories are named by topic ID, so a recreated topic never mixes with its predecessor. Changes
 * are synchronized, and readers take no lock.
 *
 * <p>A listing is the periodic result of listing all of Kafka's topics. A replica is released when
 * it moves to another Whence node or its index is dropped; it stays open briefly for running
 * requests.
 */
final class KafkaTopicCache implements Indexer.Topics {
  /** A single listing may come from a broker with stale metadata. */
  private static final int ABSENCES_UNTIL_CLOSED = 2;

  private static final String OPEN = "open the local replica";
  private static final String DELETE = "delete the local replica";
  private static final int CLOSING_THREADS = 8;

  /**
   * How long the ID of a deleted or recreated topic is ignored. The period is longer than stale
   * metadata lasts, but is finite in case a topic was wrongly considered deleted.
   */
  private static final Duration RETIRED_ID_TTL = Duration.ofMinutes(2);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final String source;
  private final Path directory;
  private final LogEnvironment environment;
  private final ReplicaFactory replicaFactory;
  private final Follower follower;
  private final Map<String, Integer> absences = new TreeMap<>();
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
  private volatile Map<String, WhenceException> failures = Map.of();

  /** The partition counts in the first listing, or null before it. */
  private volatile @Nullable Map<TopicId, Integer> initialCounts;

  /** Decides which partitions this node hosts. */
  @FunctionalInterface
  interface Roles {
    Role of(TopicId topic, int partition);
  }

  /** Wraps an opened log in a replica. */
  @FunctionalInterface
  interface ReplicaFactory {
    FollowedPartition create(TopicId id, FollowedLog log);
  }

  /**
   * {@code indexedPartitionCount} returns the number of a topic's partitions, counted from
   * partition 0, that need replicas.
   */
  KafkaTopicCache(
      String source,
      Path directory,
      LogEnvironment environment,
      ReplicaFactory replicaFactory,
      Follower follower,
      ToIntBiFunction<String, TopicId> indexedPartitionCount) {
    this.indexedPartitionCount = indexedPartitionCount;
    this.source = source;
    this.directory = directory;
    this.environment = environment;
    this.replicaFactory = replicaFactory;
    this.follower = follower;
    this.released = new ReleasedReplicas(follower);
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
  public synchronized void index(String name, BooleanSupplier closed) throws IOException {
    FollowedTopic known = topics.get(name);
    if (known != null) {
      reconcile(name, new KafkaMetadataClient.Topic(known.id(), known.count()), closed);
    }
  }

  @Override
  public synchronized void deleteIndex(String name, TopicId id) throws IOException {
    if (find(name).filter(topic -> topic.id().equals(id) && topic.isIndexed()).isPresent()) {
      return; // A rebalance has just restarted the index.
    }
    released.closeTopic(id);
    for (int number : ReplicaDirectories.stored(directory, id, name)) {
      ReplicaDirectories.delete(directory, id, new TopicPartition(name, number));
    }
    ReplicaDirectories.delete(directory, id);
  }

  @Override
  public boolean owns(TopicId topic, int partition) {
    return roles.of(topic, partition) == Role.OWNER;
  }

  /**
   * Opens and releases replicas for a new assignment of partitions to nodes. The next {@link
   * #update} retries failures.
   */
  synchronized void assign(Roles assigned, BooleanSupplier closed) {
    roles = assigned;
    Map<String, WhenceException> failed = new TreeMap<>(failures);
    for (FollowedTopic topic : topics.values()) {
      runAndRecordFailure(
          failed, topic.name(), topic.id(), OPEN, () -> index(topic.name(), closed));
    }
    failures = Collections.unmodifiableMap(failed);
  }

  /** Returns a replica that was released, but is still open for running requests. */
  Optional<FollowedPartition> released(TopicPartition partition) {
    return released.find(partition);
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
  synchronized void deleteUnassigned(BooleanSupplier closed) throws IOException {
    FirstFailure failed = new FirstFailure();
    for (FollowedTopic topic : topics.values()) {
      for (int number : ReplicaDirectories.stored(directory, topic.id(), topic.name())) {
        TopicPartition partition = new TopicPartition(topic.name(), number);
        boolean isOpen = topic.hosts(number) || released.find(partition).isPresent();
        if (!isOpen && roles.of(topic.id(), number) == Role.NONE && !closed.getAsBoolean()) {
          failed.run(() -> ReplicaDirectories.delete(directory, topic.id(), partition));
        }
      }
    }
    failed.throwIfAny();
  }

  @Override
  public List<FollowedPartition> partitions() {
    return topics.values().stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  /** Omits the partitions that the brokers serve because they cannot be replicated. */
  List<FollowedPartition> supportedPartitions() {
    return partitions().stream().filter(replica -> !replica.isUnsupported()).toList();
  }

  /** Returns whether a partition was in the first listing. */
  boolean wasInFirstListing(TopicId topic, int partition) {
    Map<TopicId, Integer> counts = initialCounts;
    return counts == null || partition < counts.getOrDefault(topic, 0);
  }

  /**
   * Applies a listing of all topics. A topic that fails does not affect the others; it appears in
   * {@link #failures} and is retried with the next listing.
   *
   * @param closed checked before each log is opened, to abort at shutdown
   */
  synchronized void update(Map<String, KafkaMetadataClient.Topic> listing, BooleanSupplier closed) {
    if (initialCounts == null) {
      Map<TopicId, Integer> counts = new HashMap<>();
      listing.values().forEach(topic -> counts.put(topic.id(), topic.partitionCount()));
      initialCounts = Map.copyOf(counts);
    }
    Map<String, WhenceException> newFailures = new TreeMap<>();
    for (FollowedTopic topic : topics.values()) {
      if (!listing.containsKey(topic.name()) && recordAbsence(topic.name())) {
        publish(topic.name(), null);
        runAndRecordFailure(
            newFailures, topic.name(), topic.id(), DELETE, () -> stopReplication(topic));
      }
    }
    listing.forEach((name, metadata) -> update(newFailures, name, metadata, closed));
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
   * Starts replicating a new, recreated or repartitioned topic without waiting for the next
   * listing.
   */
  synchronized void update(String name, KafkaMetadataClient.Topic topic, BooleanSupplier closed) {
    Map<String, WhenceException> failed = new TreeMap<>(failures);
    failed.remove(name);
    update(failed, name, topic, closed);
    failures = Collections.unmodifiableMap(failed);
  }

  /**
   * Removes a deleted topic without waiting for the next {@link #update}. {@link
   * DeletedTopicCleaner} removes any remaining files.
   */
  synchronized void deleted(String name, TopicId id) {
    retire(id);
    FollowedTopic topic = topics.get(name);
    if (topic != null && topic.id().equals(id)) {
      topic.status().invalidate(topic.deleted(), System.nanoTime());
      publish(name, null);
      Map<String, WhenceException> failed = new TreeMap<>(failures);
      runAndRecordFailure(failed, name, id, DELETE, () -> delete(topic));
      failures = Collections.unmodifiableMap(failed);
    }
  }

  /** Replaces a recreated topic atomically, so that watchers of the old topic find the new one. */
  private void update(
      Map<String, WhenceException> failed,
      String name,
      KafkaMetadataClient.Topic metadata,
      BooleanSupplier closed) {
    if (isRetired(metadata.id())) {
      return;
    }
    absences.remove(name);
    FollowedTopic known = topics.get(name);
    FollowedTopic old = known == null || known.id().equals(metadata.id()) ? null : known;
    if (old != null) {
      old.status().invalidate(old.recreatedAs(metadata.id()), System.nanoTime());
      retire(old.id());
    } else if (known != null && known.count() >= metadata.partitionCount()) {
      known.status().confirm(metadata.asOfNanos());
    }
    runAndRecordFailure(failed, name, metadata.id(), OPEN, () -> reconcile(name, metadata, closed));
    if (old != null) {
      if (failed.containsKey(name)) {
        publish(name, null);
      }
      runAndRecordFailure(failed, name, old.id(), DELETE, () -> delete(old));
    }
  }

  private void runAndRecordFailure(
      Map<String, WhenceException> failed,
      String topic,
      TopicId id,
      String action,
      FirstFailure.Step step) {
    try {
      step.run();
    } catch (WhenceException e) {
      failed.putIfAbsent(topic, e);
    } catch (IOException | RuntimeException e) {
      Path path = directory.resolve(id.toString());
      failed.putIfAbsent(topic, StorageFailures.of(e, action + " (topic '" + topic + "')", path));
    }
  }

  /** Returns the failures to open or delete replicas, by topic name. */
  Map<String, WhenceException> failures() {
    return failures;
  }

  private void publish(String name, @Nullable FollowedTopic topic) {
    if (topic == null) {
      topics.remove(name);
    } else {
      topics.put(name, topic);
    }
  }

  /** Counts a listing that omits the topic, and returns whether the topic should now be closed. */
  private boolean recordAbsence(String name) {
    boolean isAbsenceConfirmed = absences.merge(name, 1, Integer::sum) >= ABSENCES_UNTIL_CLOSED;
    if (isAbsenceConfirmed) {
      absences.remove(name);
    }
    return isAbsenceConfirmed;
  }

  /**
   * Publishes a topic with the replicas that this node should host. On failure, the previous
   * replicas stay published.
   */
  private void reconcile(String name, KafkaMetadataClient.Topic metadata, BooleanSupplier closed)
      throws IOException {
    FollowedTopic empty = new FollowedTopic(source, name, metadata.id(), 0, List.of());
    FollowedTopic previous = topics.getOrDefault(name, empty);
    boolean recreated = !previous.id().equals(metadata.id());
    FollowedTopic known = recreated ? empty : previous;
    if (recreated) {
      released.closeTopic(previous.id());
    }
    // A lagging broker can report fewer partitions, but a topic never shrinks.
    int count = Math.max(metadata.partitionCount(), known.count());
    List<FollowedPartition> hosted = new ArrayList<>();
    List<FollowedPartition> dropped = new ArrayList<>();
    int indexedCount = Math.min(count, indexedPartitionCount.applyAsInt(name, metadata.id()));
    known
        .partitions()
        .forEach(
            replica -> (indexedCount > 0 && isNeeded(replica) ? hosted : dropped).add(replica));
    List<TopicPartition> missing = new ArrayList<>();
    IntStream.range(0, indexedCount)
        .filter(number -> !known.hosts(number) && owns(metadata.id(), number))
        .mapToObj(number -> new TopicPartition(name, number))
        .forEach(
            added -> released.find(added).ifPresentOrElse(hosted::add, () -> missing.add(added)));
    hosted.addAll(
        openAndFollow(
            missing, metadata.id(), recreated ? previous.partitions() : List.of(), closed));
    hosted.forEach(released::remove);
    dropped.forEach(released::add);
    boolean unchanged = count == known.count() && hosted.equals(known.partitions());
    TopicStatus status =
        count == known.count() ? known.status() : new TopicStatus(metadata.asOfNanos());
    publish(
        name,
        unchanged ? known : new FollowedTopic(source, name, metadata.id(), count, hosted, status));
    dropped.forEach(replica -> replica.log().notifyWatchers());
  }

  private boolean isNeeded(FollowedPartition replica) {
    Role role = roles.of(replica.topicId(), replica.partition().partition());
    return role == Role.OWNER || (role == Role.STANDBY && replica.isCaughtUp());
  }

  /** Opens and starts fetching all of the partitions, or none. */
  private List<FollowedPartition> openAndFollow(
      List<TopicPartition> partitions,
      TopicId id,
      List<FollowedPartition> replaced,
      BooleanSupplier closed)
      throws IOException {
    List<FollowedPartition> added = new ArrayList<>();
    try {
      for (TopicPartition partition : partitions) {
        if (closed.getAsBoolean()) {
          throw WhenceException.of(ErrorReason.DRAINING, "the server is shutting down");
        }
        added.add(open(partition, id));
      }
      replaced.forEach(follower::unfollow); // A fetcher cannot hold two partitions with one name.
      added.forEach(follower::follow);
      return added;
    } catch (IOException | RuntimeException e) {
      FirstFailure failures = new FirstFailure();
      added.forEach(
          partition -> failures.run(() -> stopReplication(partition, FollowedLog::close)));
      throw e;
    }
  }

  private FollowedPartition open(TopicPartition partition, TopicId id) throws IOException {
    Path path = ReplicaDirectories.path(directory, id, partition);
    Files.createDirectories(path);
    FollowedLog log =
        FollowedLog.open(path, partition, LogConfig.of(Map.of()), environment, source, 0);
    return replicaFactory.create(id, log);
  }

  /**
   * Closes a topic that the listing omits. Its files are kept, because the topic may still exist
   * with its DESCRIBE ACL revoked. {@link DeletedTopicCleaner} decides whether to delete them.
   */
  private void stopReplication(FollowedTopic topic) throws IOException {
    FirstFailure failures = new FirstFailure();
    failures.run(() -> released.closeTopic(topic.id()));
    for (FollowedPartition partition : topic.partitions()) {
      failures.run(() -> stopReplication(partition, FollowedLog::abandon));
    }
    failures.throwIfAny();
  }

  private void delete(FollowedTopic topic) throws IOException {
    if (!topic.isIndexed()) {
      released.closeTopic(topic.id());
      return;
    }
    FirstFailure failures = new FirstFailure();
    failures.run(() -> stopReplication(topic));
    failures.run(() -> ReplicaDirectories.delete(directory, topic.id()));
    failures.throwIfAny();
  }

  private void stopReplication(FollowedPartition partition, LogCloser closer) throws IOException {
    follower.unfollow(partition);
    closer.close(partition.log());
  }

  /** Closes or abandons a log. */
  @FunctionalInterface
  private interface LogCloser {
    void close(FollowedLog log) throws IOException;
  }

  /**
   * Flushes and closes all replicas, and throws the first failure. It uses several threads, because
   * thousands of logs need several fsyncs each within the shutdown timeout.
   *
   * @return false if it timed out, in which case files are still being written
   */
  boolean close(ThreadFactory threads) throws IOException {
    Queue<FollowedPartition> remaining = new ConcurrentLinkedQueue<>(partitions());
    remaining.addAll(released.all());
    FirstFailure failures = new FirstFailure();
    List<BackgroundTask> closers =
        Stream.generate(() -> new BackgroundTask(threads, () -> closeAll(remaining, failures)))
            .limit(CLOSING_THREADS)
            .toList();
    closers.forEach(BackgroundTask::start);
    Deadline deadline = Deadline.in(CLOSE_TIMEOUT);
    boolean isClosed = closers.stream().allMatch(closer -> closer.awaitStop(deadline));
    if (isClosed) { // Otherwise more failures may follow.
      failures.throwIfAny();
    }
    return isClosed;
  }

  private static void closeAll(Queue<FollowedPartition> remaining, FirstFailure failures) {
    for (FollowedPartition next = remaining.poll(); next != null; next = remaining.poll()) {
      failures.run(next.log()::close);
    }
  }
}
