package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowedLog;
import io.whence.log.index.LogMemory;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.source.SourceHealth;
import io.whence.source.SourceHealth.State;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.FakeLeaders;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.ReplicaFetchers;
import io.whence.source.kafka.replica.ResetOffsetLookup;
import io.whence.source.kafka.replica.StartOffsetResolver;
import io.whence.source.kafka.replica.StartOffsets;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.source.kafka.replica.TestPartitions;
import io.whence.testkit.LogEnvironments;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks a source's reported state from its first Metadata request until its replicas are open. */
class TopicRefreshTest {
  private static final TopicId ORDERS = new TopicId(new UUID(1, 2));
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
  private final ReplicaFetchers idleFetchers =
      new ReplicaFetchers(List.of(KafkaSourceRig.idleFetcher()));
  private final FollowingHealth health =
      new FollowingHealth(Duration.ofSeconds(30), System::nanoTime);
  private final AtomicBoolean unreachable = new AtomicBoolean(true);
  private final AtomicBoolean empty = new AtomicBoolean();
  private final AtomicBoolean opening = new AtomicBoolean();

  /** Simulates disk I/O, which cannot be interrupted. */
  private final Semaphore disk = new Semaphore(1);

  private final AtomicBoolean hangs = new AtomicBoolean();
  private final AtomicBoolean requesting = new AtomicBoolean();
  private final Queue<String> reportedFailures = new ConcurrentLinkedQueue<>();
  private final CountDownLatch mayOpen = new CountDownLatch(1);
  private final FakeLeaders leaders = new FakeLeaders();
  private KafkaTopicCache topics;
  private TopicRefresh refresh;

  @BeforeEach
  void createRefresh() {
    createRefresh(Map.of());
  }

  private void createRefresh(Map<String, Object> client) {
    LogEnvironment environment =
        LogEnvironments.of(
            InstantSource.system(), Runnable::run, deletion -> {}, 1 << 20, LogEvents.NOOP);
    topics =
        new KafkaTopicCache(
            "prod",
            new ReplicaStore("prod", directory, environment, this::openSlowly, idleFetchers),
            (name, id) -> Integer.MAX_VALUE);
    StartOffsets rule =
        new StartOffsets(leaders, new StartPoint.Earliest(), InstantSource.system(), LIMIT);
    refresh =
        new TopicRefresh(
            "prod",
            options(client),
            this::listTopics,
            topics,
            new StartOffsetResolver(leaders, rule, idleFetchers, Runnable::run),
            new DeletedTopicCleaner(directory, leaders::topicIds, LIMIT));
  }

  @AfterEach
  void close() throws Exception {
    mayOpen.countDown();
    refresh.close();
    topics.close(Thread::new);
    idleFetchers.close();
    scheduler.shutdownNow();
  }

  private KafkaOptions options(Map<String, Object> client) {
    Duration interval = Duration.ofMillis(10);
    return new KafkaOptions(
        directory,
        client,
        new KafkaOptions.Topics(Pattern.compile(".*"), Pattern.compile("(?!)")),
        new StartPoint.Earliest(),
        new KafkaOptions.Timing(interval, LIMIT, LIMIT, LIMIT, Duration.ZERO),
        1,
        new KafkaOptions.Resources(
            InstantSource.system(),
            scheduler,
            Thread::new,
            new KafkaEvents() {
              @Override
              public void refreshFailed(String source, String problem) {
                reportedFailures.add(problem);
              }
            },
            LogEvents.NOOP,
            LogMemory.defaults()));
  }

  private Map<String, KafkaAdmin.Topic> listTopics() throws TimeoutException {
    if (hangs.get()) {
      requesting.set(true);
      disk.acquireUninterruptibly();
      disk.release();
    }
    if (unreachable.get()) {
      throw new TimeoutException("request timed out");
    }
    return empty.get() ? Map.of() : Map.of("orders", new KafkaAdmin.Topic(ORDERS, 1));
  }

  private FollowedPartition openSlowly(TopicId id, FollowedLog log) {
    opening.set(true);
    disk.acquireUninterruptibly();
    disk.release();
    try {
      assertThat(mayOpen.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return new FollowedPartition(
        "prod", id, log, new ResetOffsetLookup(null, null), TestPartitions.options(LIMIT));
  }

  private SourceHealth currentHealth() {
    return health.evaluate(
        refresh.hasMetadata(), refresh.isInitialized(), refresh.problem(), topics.partitions());
  }

  private static void await(BooleanSupplier condition) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(LIMIT)
        .until(condition::getAsBoolean);
  }

  @Test
  void startup_isNotReadyUntilTopicsAreListedAndReplicasAreOpen() {
    refresh.start();
    await(() -> refresh.problem() != null);
    assertThat(refresh.hasMetadata()).isFalse();
    assertThat(currentHealth().state()).isEqualTo(State.NOT_SERVING);
    assertThat(currentHealth().reason())
        .contains("cannot list the cluster's topics: request timed out; check the connection");
    assertNotReady("has no topic metadata yet: cannot list the cluster's topics");

    unreachable.set(false);
    await(refresh::hasMetadata);

    assertThat(refresh.isInitialized()).isFalse();
    assertThat(refresh.problem()).as("the timeout is cleared").isNull();
    assertThat(currentHealth().state()).isEqualTo(State.LOADING);
    assertThat(currentHealth().reason()).isEqualTo("opening local replicas");
    assertNotReady("is still opening its local replicas; retry shortly");

    mayOpen.countDown();
    await(refresh::isInitialized);

    refresh.requireInitialized();
    assertThat(topics.all()).containsOnlyKeys("orders");
    assertThat(currentHealth().reason())
        .isEqualTo("orders-0: has not caught up with the leader yet");
  }

  @Test
  void clusterWithoutVisibleTopics_warnsUntilATopicAppears() {
    empty.set(true);
    unreachable.set(false);
    refresh.start();
    await(refresh::isInitialized);

    assertThat(refresh.problem()).isNull();
    assertThat(refresh.warnings())
        .singleElement()
        .asString()
        .contains("check whence.kafka.prod.topics", "has the DESCRIBE ACL");

    mayOpen.countDown();
    empty.set(false);
    await(() -> refresh.warnings().isEmpty());
    assertThat(topics.all()).containsOnlyKeys("orders");
  }

  @Test
  void leftoverReplica_isDeletedOnlyAfterKafkaReportsItsTopicAsUnknown() throws IOException {
    Path deleted = directory.resolve(new TopicId(new UUID(5, 6)).toString());
    Path hidden = directory.resolve(new TopicId(new UUID(7, 8)).toString());
    Path followed = directory.resolve(ORDERS.toString());
    Files.createDirectories(deleted.resolve("removed-0"));
    Files.createDirectories(hidden.resolve("hidden-0"));
    Files.createDirectories(followed.resolve("orders-0"));
    leaders.failIds("removed", new UnknownTopicOrPartitionException("none"));
    leaders.failIds("hidden", new TopicAuthorizationException("access denied"));
    unreachable.set(false);
    refresh.start();
    await(refresh::hasMetadata);
    assertThat(deleted).exists();

    mayOpen.countDown();
    await(() -> !Files.exists(deleted));

    assertThat(hidden).exists();
    assertThat(followed).exists();
    assertThat(refresh.problem()).isNull();
  }

  private void assertNotReady(String message) {
    assertThatThrownBy(refresh::requireInitialized)
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.NOT_READY))
        .hasMessageContaining(message);
  }

  @Test
  void closeWhileReplicaIsOpening_reportsRefreshThreadAsStillRunning() {
    unreachable.set(false);
    disk.acquireUninterruptibly();
    refresh.start();
    Awaitility.await().atMost(LIMIT).until(opening::get);

    refresh.close();
    assertThat(refresh.hasEnded()).isFalse();

    disk.release();
    mayOpen.countDown();
    Awaitility.await().atMost(LIMIT).until(refresh::hasEnded);
  }

  @Test
  void requestThatFailsDuringShutdown_isNotReported() {
    hangs.set(true);
    disk.acquireUninterruptibly();
    refresh.start();
    await(requesting::get);

    refresh.stop();
    disk.release();
    await(refresh::hasEnded);

    assertThat(reportedFailures).isEmpty();
    assertThat(refresh.problem()).isNull();
  }

  @Test
  void bootstrapServerHangsAtStartup_isNamedWithoutAdviceOnSecurity() throws IOException {
    try (ServerSocket hung = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + hung.getLocalPort();
      createRefresh(Map.of("bootstrap.servers", address));

      refresh.start();
      await(() -> refresh.problem() != null);

      assertThat(refresh.problem())
          .contains("Kafka at " + address + " does not respond")
          .doesNotContain("security");
    }
  }
}
