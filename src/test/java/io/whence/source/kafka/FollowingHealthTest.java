package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowedLog;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.source.SourceHealth;
import io.whence.source.SourceHealth.Partitions;
import io.whence.source.SourceHealth.State;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.ResetOffsetLookup;
import io.whence.source.kafka.replica.TestPartitions;
import io.whence.testkit.LogEnvironments;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowingHealthTest {
  private static final Duration MAX = Duration.ofSeconds(30);
  private static final KafkaFault UNREACHABLE =
      new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "broker 1 can't be reached");
  private static final KafkaFault DENIED =
      new KafkaFault(ErrorReason.NOT_AUTHORIZED, "may not be read");

  @TempDir private Path directory;
  private final long startNanos = System.nanoTime();
  private long nanos;
  private final List<FollowedPartition> partitions = new ArrayList<>();
  private final FollowingHealth health = new FollowingHealth(MAX, () -> System.nanoTime() + nanos);

  @BeforeEach
  void open() throws IOException {
    LogEnvironment environment =
        LogEnvironments.of(
            InstantSource.system(), Runnable::run, deletion -> {}, 1 << 20, LogEvents.NOOP);
    for (int i = 0; i < 2; i++) {
      FollowedLog log =
          FollowedLog.open(
              directory.resolve("orders-" + i),
              new TopicPartition("orders", i),
              LogConfig.of(Map.of()),
              environment,
              "prod",
              0);
      partitions.add(
          new FollowedPartition(
              "prod",
              new TopicId(new UUID(1, 2)),
              log,
              new ResetOffsetLookup(null, null),
              TestPartitions.options(MAX)));
    }
  }

  @AfterEach
  void close() throws IOException {
    for (FollowedPartition partition : partitions) {
      partition.log().close();
    }
  }

  /** Simulates a Fetch response from {@code agoMs} ago that confirms the empty replica. */
  private void confirm(int partition, long agoMs) {
    long asOf = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(agoMs);
    partitions.get(partition).unchanged(new FetchedBounds(0, 0, 0, 0, asOf));
  }

  /** Simulates a Fetch response whose high watermark is ahead of the replica. */
  private void reportLag(int partition) {
    partitions.get(partition).unchanged(new FetchedBounds(0, 9, 9, 0, System.nanoTime()));
  }

  /** Asserts that an age has grown by at most the duration of the test. */
  private void assertAge(long ageMs, long initialMs) {
    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    assertThat(ageMs).isBetween(initialMs, initialMs + elapsedMs + 1);
  }

  private SourceHealth currentHealth() {
    return health.evaluate(true, true, null, partitions);
  }

  private State stateOf(FollowingHealth evaluator) {
    return evaluator.evaluate(true, true, null, partitions).state();
  }

  @Test
  void noMetadataYet_healthIsLoadingAndBecomesNotServingIfTheRequestFails() {
    assertThat(health.evaluate(false, false, null, List.of()).state()).isEqualTo(State.LOADING);

    SourceHealth unreachable = health.evaluate(false, false, "request timed out", List.of());

    assertThat(unreachable.state()).isEqualTo(State.NOT_SERVING);
    assertThat(unreachable.reason()).contains("request timed out");
  }

  @Test
  void whileOpeningReplicas_healthIsLoading() {
    SourceHealth opening = health.evaluate(true, false, null, partitions.subList(0, 1));

    assertThat(opening.state()).isEqualTo(State.LOADING);
    assertThat(opening.reason()).isEqualTo("opening local replicas");
    assertThat(opening.partitions().replicaCount()).as("replicas opened so far").isEqualTo(1);
    assertThat(health.evaluate(true, false, "could not open", List.of()).state())
        .isEqualTo(State.NOT_SERVING);
  }

  @Test
  void allPartitionsCaughtUp_healthIsReady() {
    confirm(0, 0);
    assertThat(currentHealth().state()).isEqualTo(State.LOADING);
    assertThat(currentHealth().reason())
        .isEqualTo("orders-1: has not caught up with the leader yet");

    confirm(1, 0);

    assertThat(currentHealth().state()).isEqualTo(State.READY);
    assertThat(currentHealth().reason()).isEmpty();
    assertThat(currentHealth().partitions().oldestStalenessMs().orElseThrow())
        .isLessThan(MAX.toMillis());
    assertThat(currentHealth().partitions())
        .usingRecursiveComparison()
        .ignoringFields("maxStalenessMs")
        .isEqualTo(new Partitions(2, 2, 2, 0, 0, -1));
  }

  @Test
  void emptyCluster_healthIsReady() {
    assertThat(health.evaluate(true, true, null, List.of()).state()).isEqualTo(State.READY);
  }

  @Test
  void onePartitionFails_healthIsStaleAndReportsThePartitionError() {
    confirm(0, 0);
    confirm(1, 0);
    partitions.get(1).failed(UNREACHABLE);

    assertThat(currentHealth().state()).isEqualTo(State.STALE);
    assertThat(currentHealth().reason()).isEqualTo("orders-1: broker 1 can't be reached");
    assertThat(currentHealth().partitions().failing()).isEqualTo(1);
    assertThat(currentHealth().partitions().serving()).isEqualTo(2);
  }

  @Test
  void maxStalenessExceeded_healthIsNotServingIfAllPartitionsLagAndStaleIfOneLags() {
    confirm(0, MAX.toMillis() + 9_000);
    confirm(1, MAX.toMillis() + 5_000);
    assertThat(currentHealth().state()).isEqualTo(State.NOT_SERVING);
    assertThat(currentHealth().partitions().maxStalenessMs()).isGreaterThanOrEqualTo(39_000);

    confirm(0, 0);
    assertThat(currentHealth().state()).isEqualTo(State.STALE);
    SourceHealth stale = currentHealth();
    long stalenessMs = stale.partitions().maxStalenessMs();
    assertAge(stalenessMs, 35_000);
    assertThat(stale.reason())
        .isEqualTo("orders-1: was last in sync with the leader " + stalenessMs + " ms ago");
    assertThat(currentHealth().partitions().serving()).isEqualTo(1);

    confirm(0, 0);
    confirm(1, 0);
    assertThat(currentHealth().state()).isEqualTo(State.READY);
  }

  @Test
  void partitionAddedAfterStartup_healthIsStaleRatherThanLoading() {
    confirm(0, 0);
    assertThat(health.evaluate(true, true, null, partitions.subList(0, 1)).state())
        .isEqualTo(State.READY);

    assertThat(currentHealth().state()).isEqualTo(State.STALE);
    assertThat(currentHealth().partitions().caughtUp()).isEqualTo(1);
  }

  @Test
  void firstTopicCreated_healthIsStaleWhileCatchingUpOrNotServingIfAllPartitionsFail() {
    assertThat(health.evaluate(true, true, null, List.of()).state()).isEqualTo(State.READY);
    assertThat(currentHealth().state()).isEqualTo(State.STALE);
    assertThat(currentHealth().partitions().serving()).isZero();

    partitions.get(0).failed(UNREACHABLE);
    assertThat(currentHealth().state()).isEqualTo(State.STALE);
    partitions.get(1).failed(UNREACHABLE);
    assertThat(currentHealth().state()).isEqualTo(State.NOT_SERVING);

    confirm(0, 0);
    confirm(1, 0);
    assertThat(currentHealth().state()).isEqualTo(State.READY);
  }

  @Test
  void allPartitionsFailAtStartupThenRecover_healthGoesFromNotServingToLoadingToReady() {
    partitions.get(0).failed(UNREACHABLE);
    partitions.get(1).failed(UNREACHABLE);
    assertThat(currentHealth().state()).isEqualTo(State.NOT_SERVING);

    reportLag(0);
    reportLag(1);
    assertThat(currentHealth().state())
        .as("fetching again, but not caught up")
        .isEqualTo(State.LOADING);

    confirm(0, 0);
    assertThat(currentHealth().state()).isEqualTo(State.LOADING);
    confirm(1, 0);
    assertThat(currentHealth().state()).isEqualTo(State.READY);
  }

  @Test
  void partitionFailingAtStartup_healthStaysLoadingUntilMaxStalenessElapses() {
    FollowingHealth hourly =
        new FollowingHealth(Duration.ofHours(1), () -> System.nanoTime() + nanos);
    confirm(0, 0);
    partitions.get(1).failed(UNREACHABLE);
    nanos = TimeUnit.MINUTES.toNanos(30);
    assertThat(stateOf(hourly)).isEqualTo(State.LOADING);

    reportLag(1);
    nanos = TimeUnit.MINUTES.toNanos(61);
    assertThat(stateOf(hourly)).as("catching up").isEqualTo(State.LOADING);

    nanos = 0;
    partitions.get(1).failed(UNREACHABLE);
    partitions.get(1).failed(new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "still unreachable"));
    assertThat(stateOf(hourly)).as("a new failure restarts the wait").isEqualTo(State.LOADING);
    nanos = TimeUnit.MINUTES.toNanos(61);
    assertThat(stateOf(hourly))
        .as("the wait ends regardless of earlier checks")
        .isEqualTo(State.STALE);
    reportLag(1);
    assertThat(stateOf(hourly)).as("never loading again").isEqualTo(State.STALE);
  }

  @Test
  void unauthorizedPartition_doesNotKeepTheSourceLoading() {
    confirm(0, 0);
    partitions.get(1).failed(DENIED);

    assertThat(currentHealth().state()).isEqualTo(State.STALE);
  }

  @Test
  void topicRefreshFails_healthIsStale() {
    confirm(0, 0);
    confirm(1, 0);

    SourceHealth result = health.evaluate(true, true, "timed out", partitions);

    assertThat(result.state()).isEqualTo(State.STALE);
    assertThat(result.reason()).endsWith("timed out");
  }

  @Test
  void severalCompactedPartitions_healthReportsAgeOfOldestCompactionCheck() throws IOException {
    assertThat(currentHealth().partitions().compactionCheckAgeMs()).isNegative();

    partitions.get(0).compaction().markPolicyCompacted();
    partitions.get(0).compaction().recordCheck(System.nanoTime() - TimeUnit.SECONDS.toNanos(50), 0);
    assertAge(currentHealth().partitions().compactionCheckAgeMs(), 50_000);

    partitions.get(1).compaction().markPolicyCompacted();
    partitions.get(1).compaction().recordCheck(System.nanoTime() - TimeUnit.SECONDS.toNanos(90), 0);
    assertAge(currentHealth().partitions().compactionCheckAgeMs(), 90_000);
  }
}
