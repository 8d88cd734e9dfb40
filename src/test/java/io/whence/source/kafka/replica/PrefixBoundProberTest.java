package io.whence.source.kafka.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TopicPartition;
import io.whence.source.kafka.KafkaSourceRig;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrefixBoundProberTest {
  private static final TopicPartition A = new TopicPartition("t", 0);
  private static final TopicPartition B = new TopicPartition("t", 1);

  @TempDir private Path directory;
  private final FakeLeaders leaders = new FakeLeaders();
  private final ReplicaFetchers idleFetchers =
      new ReplicaFetchers(List.of(KafkaSourceRig.idleFetcher()));
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private TestPartitions replicas;

  @BeforeEach
  void setUp() {
    replicas =
        new TestPartitions(
            directory,
            new StartOffsets(
                leaders, new StartPoint.Latest(), InstantSource.system(), TestPartitions.LIMIT),
            idleFetchers);
  }

  @AfterEach
  void close() {
    idleFetchers.close();
  }

  private PrefixBoundProber headProber(List<FollowedPartition> partitions) {
    return new PrefixBoundProber(leaders, () -> partitions, tasks::add, TestPartitions.LIMIT);
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private static long belowMs(FollowedPartition partition) {
    return Objects.requireNonNull(partition.log().snapshot().unreplicatedPrefix())
        .timestampBoundMs();
  }

  @Test
  void severalReplicas_oneListOffsetsRequestGivesRoughTimestampBoundsAndLaterOnesRefineThem() {
    List<FollowedPartition> all =
        IntStream.range(0, 5)
            .mapToObj(
                i -> {
                  TopicPartition name = new TopicPartition("t", i);
                  FakeLeaders.Log log = leaders.log(name);
                  IntStream.range(0, 20).forEach(n -> log.add(1_000_000 + n * 1_000L + i));
                  return replicas.following(name, log, 10);
                })
            .toList();
    PrefixBoundProber headProber = headProber(all);
    headProber.check();
    assertThat(leaders.requests())
        .singleElement()
        .satisfies(request -> assertThat(request).hasSize(5));
    headProber.check();
    assertThat(leaders.requests()).as("one round at a time").hasSize(1);
    tasks.remove().run();
    assertThat(all).allSatisfy(p -> assertThat(belowMs(p)).isBetween(1_009_001L, 1_019_004L));

    runTasks();
    for (int i = 0; i < 5; i++) {
      assertThat(belowMs(all.get(i))).isEqualTo(1_009_001 + i);
    }
    int before = leaders.requests().size();
    headProber.check();
    assertThat(leaders.requests()).as("no further probes").hasSize(before);
  }

  @Test
  void emptyReplica_sendsNoListOffsetsRequestUntilFirstRecordArrives() {
    FakeLeaders.Log log = leaders.log(A).add(10, 20);
    FollowedPartition partition = replicas.following(A, log, 2);
    PrefixBoundProber headProber = headProber(List.of(partition));
    headProber.check();
    assertThat(leaders.requests()).isEmpty();

    log.add(30);
    TestPartitions.catchUp(partition, log);
    headProber.check();
    runTasks();
    assertThat(belowMs(partition)).isEqualTo(21);
  }

  @Test
  void listOffsetsFailsForOnePartition_otherPartitionProceedsAndFailedOneIsRetriedLater() {
    FakeLeaders.Log log = leaders.log(A).add(10, 20, 30);
    FollowedPartition a = replicas.following(A, log, 2);
    leaders.log(B).add(10, 20, 30);
    FollowedPartition b = replicas.following(B, leaders.log(B), 2);
    leaders.fail(A, new TimeoutException("slow"));
    PrefixBoundProber headProber = headProber(List.of(a, b));
    headProber.check();
    runTasks();
    assertThat(belowMs(b)).isEqualTo(21);
    assertThat(belowMs(a)).isEqualTo(Long.MAX_VALUE);
    assertThat(leaders.requests().stream().filter(request -> request.containsKey(A))).hasSize(1);

    leaders.clearFailures();
    headProber.check();
    runTasks();
    assertThat(belowMs(a)).isEqualTo(21);
  }

  @Test
  void replicaResetDuringListOffsetsRequest_ignoresTheResponse() {
    FakeLeaders.Log log = leaders.log(A).add(10, 20, 30, 40, 50);
    FollowedPartition partition = replicas.following(A, log, 2);
    PrefixBoundProber headProber = headProber(List.of(partition));
    headProber.check();
    log.add(60);
    partition.beginAt(new StartOffsets.StartPosition(5, OptionalLong.empty()));
    TestPartitions.catchUp(partition, log);
    runTasks();
    assertThat(belowMs(partition)).isEqualTo(Long.MAX_VALUE);

    headProber.check();
    runTasks();
    assertThat(belowMs(partition)).isEqualTo(51);
  }

  @Test
  void listOffsetsRepeatedlyFindsNoRecord_requestsAreSentLessOften() {
    FakeLeaders.Log log = leaders.log(A).add(1_000_000, 1_001_000, 1_002_000, 1_003_000);
    FollowedPartition partition = replicas.following(A, log, 2);
    leaders.returnNoTimestampResults(A);
    PrefixBoundProber headProber = headProber(List.of(partition));
    int first = passWhileTheLogGrows(headProber, partition, log);
    assertThat(first).as("probes in the first pass").isBetween(2, 60);

    int passesWithProbes = 0;
    for (int pass = 1; pass < 1_000; pass++) {
      passesWithProbes += passWhileTheLogGrows(headProber, partition, log) > 0 ? 1 : 0;
    }
    assertThat(passesWithProbes).as("passes with a probe, out of 999").isBetween(8, 14);
    assertThat(leaders.requests()).hasSizeLessThan(15 * 60);
    assertThat(belowMs(partition)).as("an empty result proves nothing").isEqualTo(Long.MAX_VALUE);

    leaders.clearFailures();
    for (int pass = 0; pass <= 128; pass++) {
      passWhileTheLogGrows(headProber, partition, log);
    }
    assertThat(belowMs(partition)).isEqualTo(1_001_001);
  }

  /** Runs a pass with an append before each response, and returns the number of probes. */
  private int passWhileTheLogGrows(
      PrefixBoundProber headProber, FollowedPartition partition, FakeLeaders.Log log) {
    int before = leaders.requests().size();
    headProber.check();
    for (int step = 0; step < 1_000 && !tasks.isEmpty(); step++) {
      log.add(log.records.lastEntry().getValue() + 1_000);
      TestPartitions.catchUp(partition, log);
      tasks.remove().run();
    }
    log.add(log.records.lastEntry().getValue() + 1_000);
    TestPartitions.catchUp(partition, log);
    return leaders.requests().size() - before;
  }

  @Test
  void unreplicatedRecordsNewerThanReplicatedOnes_sendsAtMostOneListOffsetsRequestPerCheck() {
    FakeLeaders.Log log = leaders.log(A);
    for (long i = 0; i < 500; i++) {
      log.add(1_000_000 + i * 1_000);
    }
    log.add(1_000_500);
    FollowedPartition partition = replicas.following(A, log, 500);
    PrefixBoundProber headProber = headProber(List.of(partition));
    for (int pass = 0; pass < 20; pass++) {
      assertThat(passWhileTheLogGrows(headProber, partition, log)).isLessThanOrEqualTo(1);
    }
    assertThat(belowMs(partition)).isEqualTo(Long.MAX_VALUE);
  }
}
