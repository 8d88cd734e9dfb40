package io.whence.commit.kafka;

import static io.whence.commit.kafka.GroupBroker.await;
import static io.whence.commit.kafka.GroupBroker.commit;
import static io.whence.commit.kafka.GroupBroker.committed;
import static io.whence.commit.kafka.Writes.anywhere;
import static io.whence.commit.kafka.Writes.named;
import static io.whence.commit.kafka.Writes.request;
import static io.whence.commit.kafka.Writes.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.whence.commit.CommitReply;
import io.whence.kafka.RetryPolicy;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.testkit.Tags;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls time out during an outage, and succeed again after it. */
@Tag(Tags.ENDURANCE)
class KafkaGroupOutageIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Three times the retry limit, but less than the Kafka client's default timeout. */
  private static final Duration HANG_LIMIT = new RetryPolicy(TIMEOUT).limit().multipliedBy(3);

  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(60);

  @Test
  void brokerOutage_callsFailWithinTimeoutAndSucceedAfterRestart() {
    try (GroupBroker cluster = GroupBroker.start(Map.of())) {
      KafkaGroupOffsets offsets = cluster.open(TIMEOUT, "whence-");
      commit(cluster.open(), request("g", write(0, 3)));
      // If a Kafka 4.4 broker is killed before it writes a transaction marker and restarts
      // immediately, it may consider the transaction complete and never write the marker.
      KafkaGroupOffsets longTimeout = cluster.open();
      Awaitility.await().atMost(RECOVERY_LIMIT).until(() -> committed(longTimeout, "g", 0) == 3);
      cluster.broker.kill();

      CommitReply reply = offsets.commit(named(request("g", write(0, 4)), "r"), Cancellation.NONE);
      assertThat(reply.durable()).as("commit() does not wait for the broker").isNotDone();
      assertThat(reply.hasResults()).isFalse();
      assertUnavailable(() -> await(reply.durable()));
      assertUnavailable(() -> offsets.group("g"));
      assertUnavailable(offsets::groups);
      assertUnavailable(() -> commit(offsets, request("g", anywhere(0, 4))));
      assertUnavailable(() -> await(offsets.deleteGroup("g", Cancellation.NONE)));

      cluster.broker.restart();
      Awaitility.await()
          .atMost(RECOVERY_LIMIT)
          .ignoreExceptionsMatching(KafkaGroupOutageIT::isUnavailable)
          .until(() -> commit(offsets, request("g", write(0, 4))).get(0).failure().isEmpty());
      CommitReply retry = offsets.commit(named(request("g", write(0, 4)), "r"), Cancellation.NONE);
      assertThat(retry.replayed()).as("a request that failed entirely runs again").isFalse();
      await(retry.durable());
      assertThat(committed(longTimeout, "g", 0)).isEqualTo(4);
    }
  }

  /**
   * The guard check reads the clock just before the write, so the test's clock pauses the broker.
   */
  @Test
  void brokerHangsDuringCommit_outcomeIsUnknownOnlyIfCommitRequestWasSent() {
    try (GroupBroker cluster = GroupBroker.start(Map.of())) {
      AtomicBoolean hangs = new AtomicBoolean();
      InstantSource clock =
          () -> {
            if (hangs.getAndSet(false)) {
              cluster.broker.pause();
            }
            return Instant.now();
          };
      KafkaGroupOffsets offsets = cluster.open(TIMEOUT, "whence-", Map.of(), clock);
      commit(offsets, request("g", write(0, 3)));
      try {
        hangs.set(true);
        assertThat(isOutcomeUnknown(() -> commit(offsets, request("g", anywhere(0, 4))))).isTrue();
        cluster.broker.resume();
        Awaitility.await()
            .atMost(Duration.ofSeconds(60))
            .ignoreExceptionsMatching(
                e -> e instanceof WhenceException w && w.reason() == ErrorReason.LEADER_UNAVAILABLE)
            .until(() -> commit(offsets, request("g", write(0, 5))).get(0).failure().isEmpty());

        hangs.set(true);
        assertThat(isOutcomeUnknown(() -> commit(offsets, request("g", write(0, 6))))).isFalse();
      } finally {
        cluster.broker.resume();
      }
    }
  }

  private static boolean isOutcomeUnknown(ThrowingCallable work) {
    WhenceException failure = catchThrowableOfType(WhenceException.class, work);
    assertThat(failure.reason()).isEqualTo(ErrorReason.LEADER_UNAVAILABLE);
    return failure.isOutcomeUnknown();
  }

  @Test
  void brokerHangsWhileReadingOffsetHistory_readFails() {
    try (GroupBroker cluster = GroupBroker.start(Map.of())) {
      // One batch per Fetch response, so that the read can be interrupted halfway.
      KafkaGroupOffsets offsets =
          cluster.open(TIMEOUT, "whence-", Map.of("max.partition.fetch.bytes", 1));
      KafkaGroupOffsets longTimeout = cluster.open();
      for (int i = 0; i < 60; i++) {
        commit(longTimeout, request("g", anywhere(0, i)));
      }
      TopicPartition partition = new TopicPartition(Writes.TOPIC, 0);
      AtomicInteger checks = new AtomicInteger();
      Cancellation pausing =
          () -> {
            if (checks.incrementAndGet() == 20) {
              cluster.broker.pause();
            }
          };
      try {
        assertUnavailable(() -> offsets.history("g", partition, 5, pausing));
        assertThat(checks).hasValueGreaterThan(20);
      } finally {
        cluster.broker.resume();
      }
      Awaitility.await()
          .atMost(RECOVERY_LIMIT)
          .ignoreExceptionsMatching(KafkaGroupOutageIT::isUnavailable)
          .untilAsserted(
              () ->
                  assertThat(offsets.history("g", partition, 100, Cancellation.NONE)).hasSize(60));
    }
  }

  @Test
  void commitOrDeleteCancelledWhileQueued_leavesOffsetsUnchanged() {
    try (GroupBroker cluster = GroupBroker.start(Map.of())) {
      KafkaGroupOffsets offsets = cluster.open();
      Cancellation cancelled =
          () -> {
            throw WhenceException.of(ErrorReason.DEADLINE_EXCEEDED, "gone");
          };
      CommitReply first = offsets.commit(named(request("g", write(0, 3)), "r"), cancelled);
      assertCancelled(() -> await(first.durable()));
      assertCancelled(
          () -> await(offsets.commit(request("g", anywhere(0, 3)), cancelled).durable()));
      assertThat(offsets.group("g")).isEmpty();

      CommitReply retry = offsets.commit(named(request("g", write(0, 3)), "r"), Cancellation.NONE);
      await(retry.durable());
      assertThat(retry.replayed()).isFalse();
      List<TopicPartition> all = List.of(new TopicPartition(Writes.TOPIC, 0));
      assertCancelled(() -> await(offsets.deleteOffsets("g", all, cancelled)));
      assertCancelled(() -> await(offsets.deleteGroup("g", cancelled)));
      assertThat(committed(offsets, "g", 0)).isEqualTo(3);
    }
  }

  private static void assertCancelled(ThrowingCallable work) {
    assertThatThrownBy(work)
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.reason()).isEqualTo(ErrorReason.DEADLINE_EXCEEDED));
  }

  @Test
  void close_rejectsLaterCalls() {
    try (GroupBroker cluster = GroupBroker.start(Map.of())) {
      KafkaGroupOffsets offsets = cluster.open();
      offsets.close();
      assertThatThrownBy(() -> offsets.commit(request("g", write(0, 1)), Cancellation.NONE))
          .isInstanceOfSatisfying(
              WhenceException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.DRAINING));
    }
  }

  private static boolean isUnavailable(Throwable failure) {
    return failure instanceof WhenceException known
        && known.reason() == ErrorReason.LEADER_UNAVAILABLE;
  }

  private static void assertUnavailable(ThrowingCallable work) {
    Throwable failure = assertTimeoutPreemptively(HANG_LIMIT, () -> catchThrowable(work));
    assertThat(failure)
        .isInstanceOfSatisfying(
            WhenceException.class,
            e ->
                assertThat(e.reason())
                    .as(e.getMessage())
                    .isEqualTo(ErrorReason.LEADER_UNAVAILABLE));
  }
}
