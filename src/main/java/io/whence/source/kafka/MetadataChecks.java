package io.whence.source.kafka;

import com.google.common.collect.Maps;
import io.smallrye.mutiny.Uni;
import io.whence.kafka.BackgroundTask;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.MetadataCheck;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the metadata of queried topics current between the periodic listings of {@link
 * TopicRefresh}. A <em>check</em> compares a cached topic with the result of DescribeTopics. Client
 * requests queue checks, and one thread sends a single DescribeTopics request for all queued
 * topics, so concurrent clients share a round trip. A client request never reuses a DescribeTopics
 * request that is already in flight, because the response could miss changes made just before the
 * client request arrived.
 *
 * <p>A check is <em>optional</em> if the client request can use the cached metadata when the check
 * fails (see {@link MetadataCheck#required}).
 *
 * <p>A second thread applies metadata changes to the cache, because opening a large topic's
 * replicas must not delay the checks of other topics.
 *
 * <p>Thread-safe. Queueing a check never blocks.
 */
final class MetadataChecks implements AutoCloseable {
  /**
   * A queried topic is checked this often. The interval is shorter than the maximum age that {@link
   * MetadataCheck#RECENT} accepts.
   */
  private static final long INTERVAL_MS = 2_000;

  /** The minimum interval between DescribeTopics requests that no client request is waiting for. */
  private static final long BACKGROUND_SPACING_MS = 20;

  private static final long FAULT_SCAN_INTERVAL_MS = 1_000;
  private static final long IDLE = Long.MIN_VALUE;

  /** The maximum time that a client request waits for an optional check. */
  private static final Duration OPTIONAL_WAIT = Duration.ofSeconds(1);

  /**
   * The maximum number of topics per second that are checked although they are not in the cache.
   * The limit is needed because clients can request any number of nonexistent topics.
   */
  private static final int MAX_UNKNOWN_TOPICS = 256;

  private final KafkaTopicCache topics;
  private final Describer describer;
  private final Predicate<String> discoverable;
  private final Runnable onChange;
  private final Duration timeout;
  private final BackgroundTask task;
  private final BackgroundTask updater;
  private final Map<String, Change> changes = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Void>> queuedChecks = new ConcurrentHashMap<>();
  private final Set<String> recentUnknownTopics = ConcurrentHashMap.newKeySet();

  /**
   * Released when a client request starts waiting for a check, so that the next DescribeTopics
   * request is sent without delay.
   */
  private final Semaphore clientWaitingSignal = new Semaphore(0);

  /** When the in-flight DescribeTopics request was sent, or {@link #IDLE}. */
  private volatile long sentNanos = IDLE;

  private volatile Set<String> sentTopics = Set.of();

  /**
   * Topic metadata that differs from the cached topic, together with the checks to complete after
   * the cache has been updated.
   */
  private record Change(KafkaAdmin.Topic topic, List<CompletableFuture<Void>> checks) {
    Change merge(Change newer) {
      return new Change(
          newer.topic, Stream.concat(checks.stream(), newer.checks.stream()).toList());
    }
  }

  /** Sends DescribeTopics. A topic that does not exist or is excluded gets an empty result. */
  @FunctionalInterface
  interface Describer {
    Map<String, CompletableFuture<Optional<KafkaAdmin.Topic>>> describe(Collection<String> names);
  }

  /**
   * @param discoverable whether a topic that is not in the cache should be looked up in Kafka
   * @param onChange called after a change has been applied to the cache, which may have opened new
   *     replicas
   */
  MetadataChecks(
      KafkaTopicCache topics,
      Describer describer,
      Predicate<String> discoverable,
      Runnable onChange,
      Duration timeout,
      ThreadFactory threads) {
    this.topics = topics;
    this.describer = describer;
    this.discoverable = discoverable;
    this.onChange = onChange;
    this.timeout = timeout;
    this.task = new BackgroundTask(threads, this::run);
    this.updater = new BackgroundTask(threads, this::applyChanges);
  }

  void start() {
    task.start();
    updater.start();
  }

  /**
   * Called when a client queries a topic. Queues a check if the cached metadata is old or has been
   * invalidated.
   */
  void onTopicQueried(FollowedTopic topic) {
    if (topic.invalidation() != null
        || (topic.status().ageMs(System.nanoTime()) >= INTERVAL_MS
            && !sentTopics.contains(topic.name()))) {
      checkSoon(topic.name());
    }
  }

  /** Queues a check that runs in the background, without waiting for the result. */
  void checkSoon(String name) {
    if (!queuedChecks.containsKey(name)
        && (topics.find(name).isPresent() || tryAdmitUnknownTopic(name))) {
      var unused = queue(name);
      task.wakeUp();
    }
  }

  private boolean tryAdmitUnknownTopic(String name) {
    return recentUnknownTopics.size() < MAX_UNKNOWN_TOPICS
        && discoverable.test(name)
        && recentUnknownTopics.add(name);
  }

  /**
   * Called whenever a Kafka response contains metadata for a topic. If the topic ID shows that the
   * topic was recreated, the old topic immediately stops being served.
   */
  void onTopicMetadata(String name, TopicId id, int partitionCount) {
    FollowedTopic cached = topics.find(name).orElse(null);
    if (invalidateIfRecreated(cached, id)
        || (cached != null && cached.id().equals(id) && partitionCount > cached.count())) {
      checkSoon(name);
    }
  }

  /**
   * Invalidates the cached topic if Kafka reported a new ID for it, and returns whether it did. A
   * retired ID belongs to a deleted topic and comes from stale metadata, so it is ignored.
   */
  private boolean invalidateIfRecreated(@Nullable FollowedTopic cached, TopicId id) {
    if (cached == null || id.equals(cached.id()) || id.isPlaceholder() || topics.isRetired(id)) {
      return false;
    }
    cached.status().invalidate(cached.topicRecreatedError(id), System.nanoTime());
    return true;
  }

  /** See {@link io.whence.source.LogSource#checkTopics}. */
  Uni<Map<String, WhenceException>> check(
      Collection<String> names, MetadataCheck check, Duration limit, BrokerWait wait) {
    List<String> due = names.stream().distinct().filter(name -> isDue(name, check)).toList();
    if (due.isEmpty() || (!check.required() && isStalled())) {
      due.forEach(this::checkSoon);
      return Uni.createFrom().item(Map.of());
    }
    boolean usesFullTimeout = check.required() || limit.compareTo(OPTIONAL_WAIT) < 0;
    return wait.await(usesFullTimeout ? limit : OPTIONAL_WAIT, () -> queueNow(due), Map::values)
        .map(this::failures)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(overload -> Maps.toMap(due, name -> (WhenceException) overload));
  }

  /**
   * Returns whether Kafka is responding too slowly for a client request to wait for an optional
   * check.
   */
  private boolean isStalled() {
    long sent = sentNanos;
    return sent != IDLE && System.nanoTime() - sent > OPTIONAL_WAIT.toNanos();
  }

  private boolean isDue(String name, MetadataCheck check) {
    FollowedTopic cached = topics.find(name).orElse(null);
    if (cached == null) {
      return (check.maxAgeMs() == 0 || check.required())
          ? discoverable.test(name)
          : tryAdmitUnknownTopic(name);
    }
    long ageMs = cached.status().ageMs(System.nanoTime());
    if (check.maxAgeMs() == 0 || ageMs > check.maxAgeMs() || cached.invalidation() != null) {
      return true;
    }
    if (check.required() && ageMs > check.maxAgeMs() / 2) {
      checkSoon(name); // Refresh early, so that a client that queries regularly never waits.
    }
    return false;
  }

  private Map<String, CompletableFuture<Void>> queueNow(List<String> names) {
    Map<String, CompletableFuture<Void>> checks = Maps.toMap(names, this::queue);
    task.wakeUp(); // Only now, so that the topics share one request.

    clientWaitingSignal.release();
    return checks;
  }

  private CompletableFuture<Void> queue(String name) {
    return queuedChecks.computeIfAbsent(name, key -> new CompletableFuture<>());
  }

  private Map<String, WhenceException> failures(Map<String, CompletableFuture<Void>> checks) {
    Map<String, WhenceException> failures = new HashMap<>();
    checks.forEach(
        (name, check) -> {
          if (!check.isDone() && changes.containsKey(name)) {
            failures.put(name, stillOpening(name));
          } else if (!check.isDone()) {

            failures.put(name, failure(name, new TimeoutException("no response arrived in time")));
          } else if (check.isCompletedExceptionally()) {
            failures.put(name, check.handle((done, cause) -> failure(name, cause)).join());
          }
        });
    return failures;
  }

  private static WhenceException stillOpening(String name) {
    return WhenceException.of(
        ErrorReason.LEADER_UNAVAILABLE,
        "topic '" + name + "' has changed, and its replicas are still being opened; retry shortly",
        "topic",
        name);
  }

  private static WhenceException failure(String name, Throwable cause) {
    if (cause instanceof WhenceException whenceException) {
      return whenceException;
    }
    KafkaFault fault = KafkaFault.of(cause);
    return WhenceException.of(
        fault.reason(),
        "cannot check the partitions of topic '%s' with DescribeTopics: %s; %s"
            .formatted(
                name,
                fault.message(),
                fault.reason() == ErrorReason.NOT_AUTHORIZED
                    ? "check the login and the DESCRIBE ACL"
                    : "check the brokers and retry"),
        "topic",
        name);
  }

  private void run() throws InterruptedException {
    long scannedNanos = System.nanoTime();
    while (task.pause(Duration.ofMillis(FAULT_SCAN_INTERVAL_MS))) {

      if (System.nanoTime() - scannedNanos
          >= TimeUnit.MILLISECONDS.toNanos(FAULT_SCAN_INTERVAL_MS)) {
        scannedNanos = System.nanoTime();
        recentUnknownTopics.clear();
        queueFailingTopics();
      }

      clientWaitingSignal.drainPermits();
      checkQueued();
      var unused = clientWaitingSignal.tryAcquire(BACKGROUND_SPACING_MS, TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Queues checks for topics whose fetches fail or stall. A Fetch error does not show whether the
   * topic was deleted or the broker's metadata is stale.
   */
  private void queueFailingTopics() {
    for (FollowedTopic topic : topics.all().values()) {
      if (topic.invalidation() != null
          || topic.partitions().stream().anyMatch(MetadataChecks::mayBeDeleted)) {
        checkSoon(topic.name());
      }
    }
  }

  private static boolean mayBeDeleted(FollowedPartition replica) {
    ErrorReason reason = replica.fault().map(KafkaFault::reason).orElse(null);
    return reason == ErrorReason.STALE_TOPIC
        || reason == ErrorReason.LEADER_UNAVAILABLE
        || replica.isStalled();
  }

  private void checkQueued() throws InterruptedException {
    Map<String, CompletableFuture<Void>> checks = new HashMap<>();
    queuedChecks.keySet().forEach(name -> checks.computeIfAbsent(name, queuedChecks::remove));
    if (checks.isEmpty()) {
      return;
    }
    sentNanos = System.nanoTime();
    sentTopics = checks.keySet();
    try {
      Deadline deadline = Deadline.in(timeout);
      var responses = describer.describe(checks.keySet());
      for (var entry : checks.entrySet()) {
        await(
            entry.getKey(),
            Objects.requireNonNull(responses.get(entry.getKey())),
            deadline,
            entry.getValue());
      }
    } catch (RuntimeException e) {
      checks.values().forEach(check -> check.completeExceptionally(e));
    } finally {
      sentNanos = IDLE;
      sentTopics = Set.of();
    }
  }

  private void await(
      String name,
      CompletableFuture<Optional<KafkaAdmin.Topic>> response,
      Deadline deadline,
      CompletableFuture<Void> check)
      throws InterruptedException {
    try {
      response
          .get(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)
          .ifPresentOrElse(
              metadata -> handleFound(name, metadata, check), () -> handleMissing(name, check));
    } catch (ExecutionException | TimeoutException e) {
      // Without the DESCRIBE ACL, Kafka does not reveal whether a topic exists.
      if (e.getCause() instanceof TopicAuthorizationException && topics.find(name).isEmpty()) {
        check.complete(null);
      } else {
        check.completeExceptionally(e);
      }
    }
  }

  /**
   * Invalidates a cached topic that Kafka reported as nonexistent. The replicas are kept until the
   * topic is also missing from the periodic topic listing.
   */
  private void handleMissing(String name, CompletableFuture<Void> check) {
    long now = System.nanoTime();
    topics
        .find(name)
        .filter(cached -> !cached.status().isNew(now))
        .ifPresent(cached -> cached.status().invalidate(cached.topicDeletedError(), now));
    check.complete(null);
  }

  private void handleFound(String name, KafkaAdmin.Topic metadata, CompletableFuture<Void> check) {
    FollowedTopic cached = topics.find(name).orElse(null);
    if (cached != null
        && cached.id().equals(metadata.id())
        && cached.count() >= metadata.partitionCount()) {
      cached.status().confirm(metadata.asOfNanos());
      check.complete(null);
    } else {
      invalidateIfRecreated(cached, metadata.id());
      changes.merge(name, new Change(metadata, List.of(check)), Change::merge);
      updater.wakeUp();
    }
  }

  private void applyChanges() throws InterruptedException {
    while (updater.pause(Duration.ofDays(1))) {
      changes.forEach(this::apply);
    }
  }

  /**
   * Applies a change to the cache. If a newer change to the same topic arrives in the meantime, the
   * newer change stays queued and is applied next.
   */
  private void apply(String name, Change change) {
    RuntimeException failure = null;
    try {
      topics.update(name, change.topic(), updater::isStopped);
      onChange.run();

    } catch (RuntimeException e) {
      failure = e;
    }
    changes.remove(name, change);
    for (CompletableFuture<Void> check : change.checks()) {
      var unused = failure == null ? check.complete(null) : check.completeExceptionally(failure);
    }
  }

  /** Returns whether both threads have ended, which guarantees that no more logs will be opened. */
  boolean hasEnded() {
    return task.hasTerminated() && updater.hasTerminated();
  }

  void stop() {
    task.interrupt();
    updater.stop();
  }

  @Override
  public void close() {
    stop();
    task.awaitStop();
    updater.awaitStop();
  }
}
