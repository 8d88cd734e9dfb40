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

/**
 * Keeps the metadata of queried topics current between the periodic listings of {@link
 * TopicRefresh}. One thread sends DescribeTopics for all topics that requests have queued, so
 * concurrent requests share a round trip. A request never joins a round trip that has already been
 * sent, because its response could predate the request.
 *
 * <p>Thread safety: thread-safe. Queueing a check never blocks.
 */
final class MetadataChecks implements AutoCloseable {
  /** A queried topic is checked this often. It is below the age of {@link MetadataCheck#RECENT}. */
  private static final long INTERVAL_MS = 2_000;

  /** The least time between round trips that no request waits for. */
  private static final long BACKGROUND_SPACING_MS = 20;

  private static final long FAULT_SCAN_MS = 1_000;

  /** How long a request waits for a check that it can do without. */
  private static final Duration OPTIONAL_WAIT = Duration.ofSeconds(1);

  /** Requests can name any number of missing topics, so only this many a second are checked. */
  private static final int MAX_UNKNOWN_TOPICS = 256;

  private final KafkaTopicCache topics;
  private final Describer describer;
  private final Predicate<String> discoverable;
  private final Runnable onChange;
  private final Duration timeout;
  private final BackgroundTask task;
  private final Map<String, CompletableFuture<Void>> queued = new ConcurrentHashMap<>();
  private final Set<String> recentlyUnknown = ConcurrentHashMap.newKeySet();

  private final Semaphore waiters = new Semaphore(0);

  /** Whether the last round trip failed, in which case optional checks do not wait. */
  private volatile boolean failing;

  /** Sends DescribeTopics. A topic that does not exist or is excluded gets an empty result. */
  @FunctionalInterface
  interface Describer {
    Map<String, CompletableFuture<Optional<KafkaMetadataClient.Topic>>> describe(
        Collection<String> names);
  }

  /**
   * @param discoverable whether a name that is not in the cache is worth checking
   * @param onChange runs after replicas may have been opened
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
  }

  void start() {
    task.start();
  }

  /** Queues a check if a queried topic is due for one. */
  void queried(FollowedTopic topic) {
    if (topic.invalidation() != null || topic.status().ageMs(System.nanoTime()) >= INTERVAL_MS) {
      checkSoon(topic.name());
    }
  }

  /** Queues a check that no request waits for. */
  void checkSoon(String name) {
    if (!queued.containsKey(name) && (topics.find(name).isPresent() || admitUnknown(name))) {
      var unused = queue(name);
    }
  }

  private boolean admitUnknown(String name) {
    return recentlyUnknown.size() < MAX_UNKNOWN_TOPICS
        && discoverable.test(name)
        && recentlyUnknown.add(name);
  }

  /** Handles a topic in any response from Kafka. A recreated topic stops being served at once. */
  void observed(String name, TopicId id, int partitionCount) {
    FollowedTopic known = topics.find(name).orElse(null);
    if (known == null || topics.isRetired(id)) {
      return;
    }
    boolean recreated = !id.equals(known.id()) && !id.isPlaceholder();
    if (recreated) {
      known.status().invalidate(known.recreatedAs(id), System.nanoTime());
    }
    if (recreated || partitionCount > known.count()) {
      checkSoon(name);
    }
  }

  /** See {@link io.whence.source.LogSource#checkTopics}. */
  Uni<Map<String, WhenceException>> check(
      Collection<String> names, MetadataCheck check, Duration limit, BrokerWait wait) {
    List<String> due = names.stream().distinct().filter(name -> isDue(name, check)).toList();
    if (due.isEmpty() || (failing && !check.required())) {
      due.forEach(this::checkSoon);
      return Uni.createFrom().item(Map.of());
    }
    boolean waitsLong = check.required() || limit.compareTo(OPTIONAL_WAIT) < 0;
    return wait.await(waitsLong ? limit : OPTIONAL_WAIT, () -> queueNow(due), Map::values)
        .map(this::failures)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(overload -> Maps.toMap(due, name -> (WhenceException) overload));
  }

  private boolean isDue(String name, MetadataCheck check) {
    FollowedTopic known = topics.find(name).orElse(null);
    if (known == null) {
      return check.maxAgeMs() == 0 ? discoverable.test(name) : admitUnknown(name);
    }
    long ageMs = known.status().ageMs(System.nanoTime());
    if (check.maxAgeMs() == 0 || ageMs > check.maxAgeMs() || known.invalidation() != null) {
      return true;
    }
    if (check.required() && ageMs > check.maxAgeMs() / 2) {
      checkSoon(name); // So that a steady caller never waits.
    }
    return false;
  }

  private Map<String, CompletableFuture<Void>> queueNow(List<String> names) {
    Map<String, CompletableFuture<Void>> checks = Maps.toMap(names, this::queue);
    waiters.release();
    return checks;
  }

  private CompletableFuture<Void> queue(String name) {
    CompletableFuture<Void> check = queued.computeIfAbsent(name, key -> new CompletableFuture<>());
    task.wakeUp();
    return check;
  }

  private Map<String, WhenceException> failures(Map<String, CompletableFuture<Void>> checks) {
    Map<String, WhenceException> failures = new HashMap<>();
    checks.forEach(
        (name, check) -> {
          if (!check.isDone()) {
            failing = true;
            failures.put(name, failure(name, new TimeoutException("no response arrived in time")));
          } else if (check.isCompletedExceptionally()) {
            failures.put(name, check.handle((done, cause) -> failure(name, cause)).join());
          }
        });
    return failures;
  }

  private static WhenceException failure(String name, Throwable cause) {
    if (cause instanceof WhenceException known) {
      return known;
    }
    KafkaFault fault = KafkaFault.of(cause);
    return WhenceException.of(
        fault.reason(),
        "cannot check the partitions of topic '%s' with DescribeTopics: %s; check the brokers and retry"
            .formatted(name, fault.message()),
        "topic",
        name);
  }

  private void run() throws InterruptedException {
    long scannedNanos = System.nanoTime();
    while (task.pause(Duration.ofMillis(FAULT_SCAN_MS))) {

      if (System.nanoTime() - scannedNanos >= TimeUnit.MILLISECONDS.toNanos(FAULT_SCAN_MS)) {
        scannedNanos = System.nanoTime();
        recentlyUnknown.clear();
        queueFailingTopics();
      }

      waiters.drainPermits();
      checkQueued();
      var unused = waiters.tryAcquire(BACKGROUND_SPACING_MS, TimeUnit.MILLISECONDS);
    }
  }

  /** A Fetch cannot distinguish a deleted topic from a broker that lags behind the controller. */
  private void queueFailingTopics() {
    for (FollowedTopic topic : topics.all().values()) {
      if (topic.invalidation() != null
          || topic.partitions().stream().anyMatch(MetadataChecks::isLost)) {
        checkSoon(topic.name());
      }
    }
  }

  private static boolean isLost(FollowedPartition replica) {
    ErrorReason reason = replica.fault().map(KafkaFault::reason).orElse(null);
    return reason == ErrorReason.STALE_TOPIC || reason == ErrorReason.LEADER_UNAVAILABLE;
  }

  private void checkQueued() throws InterruptedException {
    Map<String, CompletableFuture<Void>> checks = new HashMap<>();
    queued.keySet().forEach(name -> checks.computeIfAbsent(name, queued::remove));
    if (checks.isEmpty()) {
      return;
    }
    try {
      Deadline deadline = Deadline.in(timeout);
      var responses = describer.describe(checks.keySet());
      for (var entry : checks.entrySet()) {
        try {
          var response = Objects.requireNonNull(responses.get(entry.getKey()));
          apply(entry.getKey(), response.get(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS));
          entry.getValue().complete(null);
        } catch (ExecutionException | TimeoutException | WhenceException e) {
          entry.getValue().completeExceptionally(e);
        }
      }
    } catch (RuntimeException e) {
      checks.values().forEach(check -> check.completeExceptionally(e));
    }
    failing = checks.values().stream().allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
  private void apply(String name, Optional<KafkaMetadataClient.Topic> described) {
    FollowedTopic known = topics.find(name).orElse(null);
    if (described.isEmpty()) {
      // The replicas stay until the periodic listing agrees.
      if (known != null && !known.status().isNew(System.nanoTime())) {
        known.status().invalidate(known.deleted(), System.nanoTime());
      }
      return;
    }
    KafkaMetadataClient.Topic seen = described.get();
    if (known != null && known.id().equals(seen.id()) && known.count() >= seen.partitionCount()) {
      known.status().confirm(seen.asOfNanos());
      return;
    }
    observed(name, seen.id(), 0);
    topics.update(name, seen, task::isStopped);
    onChange.run();
    WhenceException failure = topics.failures().get(name);
    if (failure != null) {
      throw failure;
    }
  }

  /** Returns whether the thread has ended, so that it opens no more logs. */
  boolean hasEnded() {
    return task.hasEnded();
  }

  void stop() {
    task.interrupt();
  }

  @Override
  public void close() {
    stop();
    task.awaitStop();
  }
}
