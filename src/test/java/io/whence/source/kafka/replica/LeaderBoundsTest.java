package io.whence.source.kafka.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.kafka.Retries;
import io.whence.kafka.RetryPolicy;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionLogs;
import io.whence.testkit.Deadlines;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderBoundsTest {
  private static final TopicPartition FAULTY = new TopicPartition("t", 0);
  private static final RetryPolicy PATIENT = new RetryPolicy(Duration.ofMinutes(1));

  private final FakeLeaders leaders = new FakeLeaders();
  private final FollowedTopic topic =
      new FollowedTopic("prod", "t", TestPartitions.id("t"), 2, List.of());

  @BeforeEach
  void append() {
    leaders.log(FAULTY).add(10, 20, 30);
    leaders.log(new TopicPartition("t", 1)).add(10);
  }

  private PartitionLogs list(Retries<TopicPartition> retries, Cancellation cancellation) {
    return BrokerWait.block(
        cancellation,
        wait -> LeaderBounds.list(leaders.asBrokers(), topic, List.of(0, 1), retries, wait));
  }

  @Test
  void leaderless_waitsForTheElectionWithoutAThread() throws InterruptedException {
    leaders.loseLeader(FAULTY);
    BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    BrokerWait wait = new BrokerWait(Cancellation.NONE, tasks::add, new Semaphore(256));

    var logs =
        LeaderBounds.list(leaders.asBrokers(), topic, List.of(0, 1), new Retries<>(PATIENT), wait)
            .subscribeAsCompletionStage();
    while (!logs.isDone()) {
      tasks.take().run();
      if (leaders.requests().size() > 6) {
        leaders.clearFailures();
      }
    }

    assertThat(logs.join().snapshot(0).highWatermark()).isEqualTo(3);
    assertThat(logs.join().snapshot(1).highWatermark()).isEqualTo(1);
  }

  @Test
  void leaderHangsUntilTheDeadline_returnsTheOtherPartitions() {
    leaders.hang(FAULTY);

    PartitionLogs logs = list(new Retries<>(PATIENT), Deadlines.remaining(Duration.ofMillis(100)));

    assertThatThrownBy(() -> logs.snapshot(0)).hasMessageContaining("no ListOffsets response");
    assertThat(logs.snapshot(1).highWatermark()).isEqualTo(1);
  }

  @Test
  void offlineForLongerThanTheLimit_laterCallsDoNotWaitAgain() {
    leaders.loseLeader(FAULTY);
    Retries<TopicPartition> retries = new Retries<>(PATIENT);
    long nowMs = Retries.nowMs();
    retries.outages().recordFailure(FAULTY, nowMs - PATIENT.limit().toMillis(), nowMs);

    PartitionLogs logs = list(retries, Cancellation.NONE);

    assertThatThrownBy(() -> logs.snapshot(0)).hasMessageContaining("has no leader");
    // Each attempt sends three requests, and the minimum retry time allows at most six attempts.
    assertThat(leaders.requests())
        .filteredOn(request -> request.containsKey(FAULTY))
        .hasSizeLessThanOrEqualTo(18);
  }
}
