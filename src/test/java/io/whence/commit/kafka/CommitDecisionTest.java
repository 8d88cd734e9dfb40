package io.whence.commit.kafka;

import static io.whence.commit.kafka.Writes.TOPIC;
import static io.whence.commit.kafka.Writes.atomic;
import static io.whence.commit.kafka.Writes.entry;
import static io.whence.commit.kafka.Writes.request;
import static io.whence.commit.kafka.Writes.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.Expected;
import io.whence.commit.Group;
import io.whence.commit.GroupState;
import io.whence.commit.rules.EntryPrecheck;
import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

class CommitDecisionTest {
  private static final TopicPartition P0 = new TopicPartition(TOPIC, 0);
  private static final TopicPartition P1 = new TopicPartition(TOPIC, 1);
  private static final WhenceException REJECTION =
      WhenceException.of(ErrorReason.NOT_AUTHORIZED, "no");

  /** Returns a group as OffsetFetch reports it, with null for a partition without an offset. */
  private static Group group(Map<TopicPartition, OffsetAndMetadata> offsets) {
    Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> results = new HashMap<>();
    results.put(new org.apache.kafka.common.TopicPartition(TOPIC, 9), null);
    offsets.forEach((partition, offset) -> results.put(KafkaTypes.toKafka(partition), offset));
    return OffsetReads.group("g", GroupState.SIMPLE, results);
  }

  private static OffsetAndMetadata at(long offset) {
    return new OffsetAndMetadata(offset);
  }

  private static CommitDecision decide(CommitRequest request, Group before) {
    return CommitDecision.of(request, facts(request), before, 0);
  }

  private static List<EntryPrecheck> facts(CommitRequest request) {
    return request.entries().stream()
        .map(entry -> new EntryPrecheck(entry.partition(), null, new LogBounds(0, 100), null))
        .toList();
  }

  @Test
  void nullOffsetInOffsetFetch_partitionIsOmittedFromGroup() {
    assertThat(group(Map.of(P0, at(5))).partitions()).containsExactly(P0);
  }

  @Test
  void identicalCommit_isReportedAsUnchangedButStillWritten() {
    CommitRequest request =
        request(
            "g",
            entry(P0, 5, 3, "m", Expected.ANYTHING, false),
            entry(P1, 5, -1, "m", Expected.ANYTHING, false));
    OffsetAndMetadata stored = new OffsetAndMetadata(5, Optional.of(3), "m");
    CommitDecision decision = decide(request, group(Map.of(P0, stored, P1, stored)));
    assertThat(decision.results())
        .extracting(CommitResult::outcome)
        .containsExactly(CommitOutcome.UNCHANGED, CommitOutcome.COMMITTED);
    assertThat(decision.offsets())
        .isEqualTo(
            Map.of(
                KafkaTypes.toKafka(P0),
                stored,
                KafkaTypes.toKafka(P1),
                new OffsetAndMetadata(5, Optional.empty(), "m")));
  }

  @Test
  void atomicCommitWithOneRejectedPartition_writesNoOffsets() {
    CommitRequest request = atomic(request("g", write(0, 4), write(1, 4)));
    CommitDecision decision = decide(request, group(Map.of(P0, at(5))));
    assertThat(decision.isEmpty()).isTrue();
    assertThat(decision.results())
        .extracting(CommitResult::outcome)
        .containsExactly(CommitOutcome.FAILED, CommitOutcome.NOT_APPLIED);
  }

  @Test
  void concurrentOffsetChange_conflictsOnlyIfThatPartitionIsBeingCommitted() {
    CommitRequest request = request("g", write(0, 6), write(1, 4));
    CommitDecision decision = decide(request, group(Map.of(P0, at(5), P1, at(5))));
    assertThat(decision.partitions()).containsExactly(P0);
    assertThat(decision.isStillValidFor(group(Map.of(P0, at(5), P1, at(9))))).isTrue();
    assertThat(decision.isStillValidFor(group(Map.of(P0, at(9), P1, at(5))))).isFalse();
    assertThat(decision.isStillValidFor(group(Map.of(P1, at(5))))).isFalse();
    assertThat(decision.isAppliedIn(group(Map.of(P0, at(6), P1, at(5))))).isTrue();
    assertThat(decision.isAppliedIn(group(Map.of(P0, at(5))))).isFalse();
  }

  @Test
  void coordinatorRejectsOnePartition_onlyThatPartitionFails() {
    CommitRequest request = request("g", write(0, 6), write(1, 7));
    CommitDecision decision = decide(request, group(Map.of(P0, at(5))));
    List<CommitResult> results = decision.withRejections(facts(request), Map.of(P0, REJECTION));
    assertThat(results.get(0).outcome()).isEqualTo(CommitOutcome.FAILED);
    assertThat(results.get(0).error()).isSameAs(REJECTION);
    assertThat(results.get(0).currentOffset()).isEqualTo(5);
    assertThat(results.get(1).outcome()).isEqualTo(CommitOutcome.COMMITTED);
  }

  @Test
  void partitionOfUnknownTopic_isExcludedFromOffsetFetch() {
    assertThat(
            CommitDecision.readablePartitions(
                List.of(
                    EntryPrecheck.rejected(P0, WhenceException.of(ErrorReason.UNKNOWN_TOPIC, "u")),
                    EntryPrecheck.rejected(P1, WhenceException.of(ErrorReason.STALE_TOPIC, "s")))))
        .containsExactly(P1);
  }
}
