package io.whence.source.kafka.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.KafkaSourceRig;
import io.whence.testkit.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartOffsetResolverTest {
  private static final TopicPartition A = new TopicPartition("t", 0);
  private static final TopicPartition B = new TopicPartition("t", 1);
  private static final TopicPartition C = new TopicPartition("t", 2);

  @TempDir private Path directory;
  private final FakeLeaders leaders = new FakeLeaders();
  private final ManualClock clock = new ManualClock(100_000);
  private final List<FollowedPartition> followed = new ArrayList<>();
  private final ReplicaFetchers idleFetchers =
      new ReplicaFetchers(List.of(KafkaSourceRig.idleFetcher()));

  @AfterEach
  void close() {
    idleFetchers.close();
  }

  private final class RecordingFollower implements Follower {
    @Override
    public void follow(FollowedPartition partition) {
      followed.add(partition);
    }

    @Override
    public void unfollow(FollowedPartition partition) {
      followed.remove(partition);
    }
  }

  private StartOffsets rule(StartPoint point) {
    return new StartOffsets(leaders, point, clock, TestPartitions.LIMIT);
  }

  private StartOffsetResolver newResolver(StartPoint point) {
    return new StartOffsetResolver(leaders, rule(point), new RecordingFollower(), Runnable::run);
  }

  private FollowedPartition partition(TopicPartition name, StartPoint point) {
    return new TestPartitions(directory, rule(point), idleFetchers).make(name);
  }

  @Test
  void startPointIsEarliest_beginsFetchingWithoutListOffsets() {
    StartPoint point = new StartPoint.Earliest();
    FollowedPartition partition = partition(A, point);
    newResolver(point).follow(partition);

    assertThat(followed).containsExactly(partition);
    assertThat(partition.position().nextOffset()).isZero();
    assertThat(leaders.requests()).isEmpty();
  }

  @Test
  void followTogether_passesOnTheRemainingPartitionsAtTheEnd() {
    StartPoint point = new StartPoint.Earliest();
    StartOffsetResolver resolver = newResolver(point);
    FollowedPartition kept = partition(A, point);
    FollowedPartition closed = partition(B, point);

    resolver.followTogether(
        () -> {
          List.of(kept, closed).forEach(resolver::follow);
          resolver.unfollow(closed);
          assertThat(followed).isEmpty();
        });

    assertThat(followed).containsExactly(kept);
  }

  @Test
  void startPointIsLatest_beginsFetchingAtTheLogEnd() {
    StartPoint point = new StartPoint.Latest();
    leaders.log(A).add(1, 2, 3);
    leaders.log(B).add(1);
    StartOffsetResolver resolver = newResolver(point);
    FollowedPartition a = partition(A, point);
    FollowedPartition b = partition(B, point);
    FollowedPartition c = partition(C, point);
    List.of(a, b, c).forEach(resolver::follow);
    assertThat(followed).isEmpty();

    resolver.lookUpOffsets();
    assertThat(followed).containsExactlyInAnyOrder(a, b, c);
    assertThat(a.position().nextOffset()).isEqualTo(3);
    assertThat(b.position().nextOffset()).isEqualTo(1);
    assertThat(c.position().nextOffset()).isZero();
    assertThat(leaders.requests()).as("one request for each of two leaders").hasSize(2);
    resolver.lookUpOffsets();
    assertThat(leaders.requests()).hasSize(2);
  }

  @Test
  void startPointIsTenSecondsAgo_beginsFetchingAtFirstRecordAtOrAfterThatTime() {
    StartPoint point = new StartPoint.Ago(Duration.ofSeconds(10));
    leaders.log(A).add(80_000, 85_000, 90_000, 70_000);
    leaders.log(C).add(89_999);
    FollowedPartition a = partition(A, point);
    FollowedPartition c = partition(C, point);
    StartOffsetResolver resolver = newResolver(point);
    List.of(a, c).forEach(resolver::follow);
    resolver.lookUpOffsets();

    assertThat(a.position().nextOffset()).isEqualTo(2);
    assertThat(c.position().nextOffset())
        .as("the log end, because no record is recent")
        .isEqualTo(1);
    assertThat(leaders.requests())
        .as("the log end is listed before the timestamp")
        .extracting(request -> request.get(A))
        .containsExactly(new Position.Latest(), new Position.AtOrAfter(90_000));
    TestPartitions.catchUp(a, leaders.log(A));
    assertThat(a.log().snapshot().unreplicatedPrefix().timestampBoundMs()).isEqualTo(90_000);
  }

  @Test
  void existingReplica_resumesAtItsEndWithoutListOffsets() {
    StartPoint point = new StartPoint.Latest();
    FakeLeaders.Log log = leaders.log(A).add(1, 2, 3);
    FollowedPartition partition =
        new TestPartitions(directory, rule(point), idleFetchers).following(A, log, 1);
    log.add(4, 5);
    StartOffsetResolver resolver = newResolver(point);
    resolver.follow(partition);

    assertThat(followed).containsExactly(partition);
    assertThat(partition.position().nextOffset()).isEqualTo(3);
    assertThat(leaders.requests()).isEmpty();
  }

  @Test
  void failedOffsetLookup_isReportedAndRetriedWithoutDelayingOtherPartitions() {
    StartPoint point = new StartPoint.Latest();
    TopicPartition d = new TopicPartition("t", 3);
    leaders.log(A).add(1, 2);
    leaders.loseLeader(B);
    leaders.fail(C, new TopicAuthorizationException("access denied"));
    leaders.hang(d);
    StartOffsetResolver resolver = newResolver(point);
    List<FollowedPartition> all =
        List.of(A, B, C, d).stream().map(p -> partition(p, point)).toList();
    all.forEach(resolver::follow);
    resolver.lookUpOffsets();

    assertThat(followed).containsExactly(all.get(0));
    assertThat(all.get(1).fault())
        .get()
        .extracting(KafkaFault::reason)
        .isEqualTo(ErrorReason.LEADER_UNAVAILABLE);
    assertThat(all.get(1).fault().orElseThrow().message()).contains("has no leader");
    assertThat(all.get(2).fault())
        .get()
        .extracting(KafkaFault::reason)
        .isEqualTo(ErrorReason.NOT_AUTHORIZED);
    assertThat(leaders.requests())
        .as("omits the partition without a leader")
        .allSatisfy(request -> assertThat(request).doesNotContainKey(B));

    int before = leaders.requests().size();
    resolver.lookUpOffsets();
    assertThat(leaders.requests().subList(before, leaders.requests().size()))
        .as("omits the partition whose lookup is in flight")
        .allSatisfy(request -> assertThat(request).containsOnlyKeys(C));
    leaders.clearFailures();
    resolver.lookUpOffsets();
    assertThat(followed).containsExactlyInAnyOrderElementsOf(all.subList(0, 3));
    assertThat(all.get(1).fault()).isEmpty();
  }

  @Test
  void partitionRemovedDuringTheOffsetLookup_isNeverFetched() {
    StartPoint point = new StartPoint.Latest();
    leaders.log(A).add(1, 2);
    FollowedPartition partition = partition(A, point);
    List<Runnable> tasks = new ArrayList<>();
    StartOffsetResolver resolver =
        new StartOffsetResolver(leaders, rule(point), new RecordingFollower(), tasks::add);
    resolver.follow(partition);
    resolver.lookUpOffsets();
    resolver.unfollow(partition);
    tasks.forEach(Runnable::run);

    assertThat(tasks).hasSize(1);
    assertThat(followed).isEmpty();
    assertThat(partition.position().nextOffset()).isZero();
  }

  @Test
  void offsetOutOfRangeWhenStartPointIsLatest_restartsAtTheLogEnd() {
    StartPoint point = new StartPoint.Latest();
    FakeLeaders.Log log = leaders.log(A).add(1, 2, 3);
    FollowedPartition partition =
        new TestPartitions(directory, rule(point), idleFetchers).following(A, log, 3);
    log.add(4, 5, 6);
    log.start = 5;
    partition.outOfRange();

    assertThat(partition.position().nextOffset()).isEqualTo(6);
    assertThat(partition.isCaughtUp()).isFalse();
  }
}
