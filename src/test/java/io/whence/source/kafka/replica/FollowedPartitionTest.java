package io.whence.source.kafka.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.kafka.protocol.fetch.SessionClock;
import io.whence.kafka.protocol.fetch.TestClocks;
import io.whence.log.file.LogEvents;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.FakeBrokers;
import io.whence.source.kafka.KafkaSourceRig;
import io.whence.testkit.BatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowedPartitionTest {
  private static final TopicPartition NAME = new TopicPartition("t", 0);

  @TempDir private Path directory;
  private final FakeLeaders leaders = new FakeLeaders();
  private final ReplicaFetchers idleFetchers =
      new ReplicaFetchers(List.of(KafkaSourceRig.idleFetcher()));
  private final CountDownLatch trimming = new CountDownLatch(1);
  private final CountDownLatch mayTrim = new CountDownLatch(1);

  /** Runs under the log lock, which simulates a slow disk. */
  private final LogEvents slowDiskEvents =
      new LogEvents() {
        @Override
        public void trimmed(TopicPartition partition, long logStartOffset, String why) {
          trimming.countDown();
          try {
            assertThat(mayTrim.await(1, TimeUnit.MINUTES)).isTrue();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        }
      };

  private TestPartitions replicas;
  private FollowedPartition partition;

  @BeforeEach
  void follow() {
    replicas =
        new TestPartitions(
            directory,
            new StartOffsets(
                leaders, new StartPoint.Earliest(), InstantSource.system(), TestPartitions.LIMIT),
            idleFetchers,
            slowDiskEvents);
    leaders.log(NAME).add(10, 20, 30);
    partition = replicas.following(NAME, leaders.log(NAME), 0);
  }

  @AfterEach
  void close() {
    idleFetchers.close();
  }

  private static void assertReason(FollowedPartition partition, ErrorReason reason) {
    assertThatThrownBy(partition::snapshot)
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  /** A Fetch response was in flight when the truncation was scheduled. */
  @Test
  void snapshotAfterTruncation_failsWithNotReadyUntilReplicaCatchesUpAgain() {
    int before = partition.truncationCount();
    assertThat(partition.refetchFrom(0)).isTrue();
    assertThat(partition.refetchFrom(0)).as("a truncation is pending").isFalse();
    assertThat(partition.snapshot().highWatermark()).as("not truncated yet").isEqualTo(3);
    FakeLeaders.Log leader = leaders.log(NAME);
    partition.unchanged(
        new FetchedBounds(leader.start, leader.end, leader.end, 0, System.nanoTime()));

    assertThat(partition.position().nextOffset()).isZero();

    assertThat(partition.truncationCount()).isGreaterThan(before);
    assertReason(partition, ErrorReason.NOT_READY);
    TestPartitions.catchUp(partition, leader);
    assertThat(partition.snapshot().highWatermark()).isEqualTo(3);
    assertThat(partition.refetchFrom(0)).as("the truncation is complete").isTrue();
  }

  @Test
  void emptyFetchResponses_updateLastSyncTimeAndLeaderEpochAndClearFetchErrors() {
    long old = System.nanoTime() - TimeUnit.SECONDS.toNanos(10);
    FollowedPartition idleReplica = replicas.make(new TopicPartition("quiet", 0));
    idleReplica.unchanged(new FetchedBounds(0, 0, 0, 0, old));

    idleReplica.unchanged(new FetchedBounds(0, 0, 0, 0, old + 100_000_000));
    assertThat(idleReplica.state().stalenessMs(old + 100_000_000)).isZero();

    idleReplica.failed(new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "disconnected"));
    idleReplica.unchanged(new FetchedBounds(0, 0, 0, 0, old + 110_000_000));
    assertThat(idleReplica.fault()).isEmpty();

    idleReplica.unchanged(new FetchedBounds(0, 0, 0, 1, old + 120_000_000));
    assertThat(idleReplica.state().hasReached(0, 1)).as("the new leader epoch").isTrue();

    idleReplica.unchanged(new FetchedBounds(0, 5, 5, 1, old + 130_000_000));
    idleReplica.unchanged(new FetchedBounds(0, 5, 5, 1, old + 140_000_000));
    assertThat(idleReplica.state().stalenessMs(old + 140_000_000))
        .as("the replica is behind")
        .isEqualTo(20);
  }

  @Test
  void settledReplica_takesItsStalenessFromTheClockUntilItIsUnsettled() {
    long minute = TimeUnit.MINUTES.toNanos(1);
    long start = System.nanoTime();
    SessionClock clock = TestClocks.at(start);
    AtomicInteger notifications = new AtomicInteger();
    partition.log().watch(1_000, notifications::incrementAndGet);
    partition.settled(clock);

    TestClocks.advance(clock, start + minute);
    assertThat(partition.state().stalenessMs(start + minute)).isZero();
    assertThat(notifications).as("it was too stale before").hasValue(1);

    partition.unsettled(clock);
    TestClocks.advance(clock, start + 2 * minute);
    assertThat(partition.state().stalenessMs(start + 2 * minute)).isEqualTo(60_000);
    assertThat(notifications).hasValue(1);
  }

  @Test
  void replicaThatIsBehind_ignoresTheClockAndAsksForMoreFetches() {
    AtomicInteger unsettles = new AtomicInteger();
    partition.setFetcherCallbacks(unsettles::incrementAndGet, () -> {});
    long later = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    partition.unchanged(new FetchedBounds(0, 5, 3, 0, System.nanoTime()));

    partition.settled(TestClocks.at(later));

    assertThat(partition.state().stalenessMs(later)).isGreaterThanOrEqualTo(60_000);
    assertThat(unsettles).hasValue(1);
  }

  @Test
  void shutdown_keepsAShortTailWithoutWritingIndexes() throws IOException {
    partition.log().closeAtShutdown();

    assertThat(partition.log().directory()).isDirectoryNotContaining("glob:**.timeline");
    assertThat(replicas.make(NAME).log().snapshot().highWatermark()).isEqualTo(3);
  }

  @Test
  void identicalEmptyFetchResponses_updateTheLogAtMostEvery250Ms() {
    long start = System.nanoTime();
    FollowedPartition idleReplica = replicas.make(new TopicPartition("quiet", 0));
    List<Long> appliedMs = new ArrayList<>();
    for (long ms = 0; ms <= 600; ms += 50) {
      FetchedBounds bounds = new FetchedBounds(0, 0, 0, 0, start + ms * 1_000_000);
      idleReplica.unchanged(bounds);
      if (idleReplica.bounds().orElseThrow().equals(bounds)) {
        appliedMs.add(ms);
      }
    }

    assertThat(appliedMs).containsExactly(0L, 250L, 500L);
  }

  /** A recovered leader's first response has the records, and only the next confirms the end. */
  @Test
  void staleReplicaBackInSync_notifiesWatchersOnceItCanServeLookups() {
    TopicPartition name = new TopicPartition("late", 0);
    FakeLeaders.Log leader = leaders.log(name);
    FollowedPartition staleReplica = replicas.make(name);
    staleReplica.unchanged(
        new FetchedBounds(0, 0, 0, 0, System.nanoTime() - TimeUnit.MINUTES.toNanos(1)));
    assertReason(staleReplica, ErrorReason.LEADER_UNAVAILABLE);
    List<Boolean> notifications = new ArrayList<>();
    staleReplica.log().watch(40, () -> notifications.add(isServing(staleReplica)));
    leader.add(40);

    TestPartitions.catchUp(staleReplica, leader);

    assertThat(notifications).endsWith(true);
    notifications.clear();
    TestPartitions.catchUp(staleReplica, leader);
    assertThat(notifications).as("the replica was never stale").isEmpty();
  }

  @Test
  void initialCatchUp_notifiesWatchersOnceReplicaCanServeLookups() {
    TopicPartition name = new TopicPartition("new", 0);
    FollowedPartition newReplica = replicas.make(name);
    List<Boolean> notifications = new ArrayList<>();
    newReplica.log().watch(40, () -> notifications.add(isServing(newReplica)));
    FakeLeaders.Log leader = leaders.log(name);
    leader.add(50);

    TestPartitions.catchUp(newReplica, leader);

    assertThat(notifications).endsWith(true);
  }

  @Test
  void notifyOfPermanentFault_notifiesWatchersOfAuthorizationErrorButNotOfUnavailableLeader() {
    List<Boolean> notifications = new ArrayList<>();
    partition.log().watch(40, () -> notifications.add(true));
    partition.notifyOfPermanentFault();
    partition.failed(new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "is unreachable"));
    partition.notifyOfPermanentFault();
    assertThat(notifications).isEmpty();

    partition.failed(new KafkaFault(ErrorReason.NOT_AUTHORIZED, "may not be read"));
    partition.notifyOfPermanentFault();
    partition.notifyOfPermanentFault();

    assertThat(notifications).hasSize(2);
  }

  @Test
  void snapshotBeforeCatchUp_failsWithNotReadyOrWithThePermanentFetchError() {
    FollowedPartition newReplica = replicas.make(new TopicPartition("new", 0));
    assertReason(newReplica, ErrorReason.NOT_READY);
    newReplica.failed(new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "is unreachable"));
    assertReason(newReplica, ErrorReason.NOT_READY);
    newReplica.failed(new KafkaFault(ErrorReason.UNSUPPORTED_FORMAT, "is too old"));
    assertReason(newReplica, ErrorReason.UNSUPPORTED_FORMAT);
  }

  @Test
  void leaderWithoutFetchV12_replicaIsUnsupportedAndSnapshotThrowsNotFollowedError() {
    FollowedPartition replica = replicas.make(new TopicPartition("new", 0));

    replica.failed(new KafkaFault(ErrorReason.UNSUPPORTED, "Whence requires Fetch v12"));

    assertThat(replica.isUnsupported()).isTrue();
    assertReason(replica, ErrorReason.NOT_FOLLOWED);
  }

  @Test
  void slowWriteHoldingTheLogLock_doesNotBlockRegistrationOfOffsetWaiter() throws Exception {
    FetchedBounds bounds = new FetchedBounds(1, 3, 3, 0, System.nanoTime());
    Thread fetcher = new Thread(() -> partition.unchanged(bounds));
    fetcher.start();
    try {
      assertThat(trimming.await(1, TimeUnit.MINUTES)).isTrue();
      LeaderOffset end = new LeaderOffset(9, -1, 0);
      assertThat(CompletableFuture.supplyAsync(() -> isReached(end)).get(20, TimeUnit.SECONDS))
          .isFalse();
    } finally {
      mayTrim.countDown();
      fetcher.join();
    }
  }

  private boolean isReached(LeaderOffset end) {
    return partition.whenReached(end).isDone();
  }

  private static boolean isServing(FollowedPartition partition) {
    try {
      partition.snapshot();
      return true;
    } catch (WhenceException e) {
      return false;
    }
  }

  @Test
  void replicaReachesHighWatermarkSeenAtStartup_fetchesAreNoLongerThrottled() {
    Bandwidth limit = new Bandwidth(1, System::nanoTime);
    StartOffsets rule =
        new StartOffsets(
            leaders, new StartPoint.OnDemand(), InstantSource.system(), TestPartitions.LIMIT);
    FollowedPartition resumed =
        new FollowedPartition(
            "cluster",
            partition.topicId(),
            partition.log(),
            new ResetOffsetLookup(rule, idleFetchers),
            new ReplicaOptions(
                Duration.ofSeconds(30), limit, true, null, (from, to) -> {}, System::nanoTime));
    resumed.unchanged(new FetchedBounds(0, 4, 4, 0, System.nanoTime()));
    assertThat(resumed.bandwidth()).isSameAs(limit);

    resumed.fetched(
        ByteBuffer.wrap(BatchBuilder.batch(3).record(40).build()),
        new FetchedBounds(0, 9, 9, 0, System.nanoTime()));
    assertThat(resumed.isCaughtUp()).isFalse();
    assertThat(resumed.bandwidth()).isSameAs(Bandwidth.UNLIMITED);
  }

  @Test
  void waiterForALowerOffset_doesNotHideAHigherOne() {
    CompletableFuture<Void> higher = partition.whenReached(new LeaderOffset(9, -1, 0));
    CompletableFuture<Void> lower = partition.whenReached(new LeaderOffset(5, -1, 0));
    assertThat(partition.awaitedOffset()).isEqualTo(9);
    higher.complete(null);
    assertThat(partition.awaitedOffset()).isEqualTo(5);

    partition.failed(KafkaFault.unavailable("the topic is unknown"));

    assertThat(lower).isDone();
    assertThat(partition.awaitedOffset()).isEqualTo(-1);
  }

  @Test
  void failingFetches_bypassTheReplicaOnlyWhileItsLeaderResponds() {
    FakeBrokers brokers = FakeBrokers.ordered(0, 1);
    LeaderProbes probes = new LeaderProbes(() -> List.of(partition), brokers);
    probes.run();
    assertThat(partition.isBypassed()).isFalse();

    partition.failed(KafkaFault.unavailable("the fetch timed out"));
    probes.run();
    assertThat(partition.failure(ErrorReason.LEADER_UNAVAILABLE, "").isReplicaFailure()).isTrue();

    brokers.failing.put(0, ErrorReason.LEADER_UNAVAILABLE);
    probes.run();
    assertThat(partition.failure(ErrorReason.LEADER_UNAVAILABLE, "").isReplicaFailure()).isFalse();
  }
}
