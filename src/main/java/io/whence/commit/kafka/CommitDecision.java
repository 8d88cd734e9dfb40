package io.whence.commit.kafka;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.rules.CommitRules;
import io.whence.commit.rules.EntryPrecheck;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * Determines which entries of a commit request are written, by checking the request's guards
 * (preconditions, such as an expected offset) against the group's committed offsets. Immutable.
 *
 * @param before the committed offsets that the guards were checked against
 * @param results the result of each entry, in request order
 * @param writes the entries to commit, by partition
 */
record CommitDecision(
    Group before, List<CommitResult> results, Map<TopicPartition, CommitEntry> writes) {

  static CommitDecision of(
      CommitRequest request, List<EntryPrecheck> prechecks, Group before, long nowMs) {
    List<CommitResult> results = new ArrayList<>(prechecks.size());
    Map<TopicPartition, CommitEntry> writes = new LinkedHashMap<>();
    List<CommitResult> validationResults = CommitRules.validate(request, prechecks, before, nowMs);
    for (int i = 0; i < validationResults.size(); i++) {
      CommitResult result = validationResults.get(i);
      CommitEntry entry = request.entries().get(i);
      if (result.outcome() == CommitOutcome.COMMITTED) {
        writes.put(prechecks.get(i).partition(), entry);
        Optional<CommittedOffset> stored = before.offset(prechecks.get(i).partition());
        boolean alreadyStored = stored.isPresent() && matchesStoredOffset(entry, stored.get());
        result = alreadyStored ? unchanged(result) : result;
      }
      results.add(result);
    }
    return new CommitDecision(before, List.copyOf(results), writes);
  }

  private static CommitResult unchanged(CommitResult result) {
    return new CommitResult(
        CommitOutcome.UNCHANGED, result.previousOffset(), result.currentOffset(), null);
  }

  private static boolean matchesStoredOffset(CommitEntry entry, CommittedOffset stored) {
    return entry.nextOffset() == stored.nextOffset()
        && Math.max(entry.leaderEpoch(), -1) == Math.max(stored.storedLeaderEpoch(), -1)
        && entry.metadata().equals(stored.metadata());
  }

  /**
   * Returns the partitions whose committed offsets can be fetched from the group coordinator. This
   * excludes partitions that are unknown, unauthorized or without a leader.
   */
  static List<TopicPartition> readablePartitions(List<EntryPrecheck> prechecks) {
    return prechecks.stream()
        .filter(CommitDecision::isReadable)
        .map(EntryPrecheck::partition)
        .toList();
  }

  private static boolean isReadable(EntryPrecheck precheck) {
    WhenceException rejection = precheck.rejection();
    return rejection == null
        || switch (rejection.reason()) {
          case UNKNOWN_TOPIC, UNKNOWN_PARTITION, NOT_AUTHORIZED, LEADER_UNAVAILABLE -> false;
          default -> true;
        };
  }

  boolean isEmpty() {
    return writes.isEmpty();
  }

  /**
   * Returns whether this decision is still valid, given a newer read of the group's offsets. It is
   * valid if the committed offset of every partition to be written is unchanged.
   */
  boolean isStillValidFor(Group current) {
    return writes.keySet().stream()
        .allMatch(partition -> current.offset(partition).equals(before.offset(partition)));
  }

  /**
   * Returns whether a newer read of the group's offsets contains every offset that this decision
   * writes.
   */
  boolean isAppliedIn(Group current) {
    return writes.entrySet().stream()
        .allMatch(
            write ->
                current
                    .offset(write.getKey())
                    .filter(stored -> matchesStoredOffset(write.getValue(), stored))
                    .isPresent());
  }

  /** Returns the group as the coordinator will report it after these writes. */
  Group groupAfterWrites() {
    Map<String, TreeMap<Integer, Optional<CommittedOffset>>> changes = new HashMap<>();
    writes.forEach(
        (partition, entry) ->
            changes
                .computeIfAbsent(partition.topic(), topic -> new TreeMap<>())
                .put(
                    partition.partition(),
                    Optional.of(KafkaTypes.committed(KafkaTypes.toKafka(entry)))));
    return before.with(changes);
  }

  /**
   * Merges the writes of consecutive decisions, keeping the last write to each partition. The
   * merged decision has an empty {@code results} list.
   */
  static CommitDecision combine(List<CommitDecision> sequence) {
    Map<TopicPartition, CommitEntry> writes = new LinkedHashMap<>();
    sequence.forEach(decision -> writes.putAll(decision.writes()));
    return new CommitDecision(sequence.get(0).before(), List.of(), writes);
  }

  Set<TopicPartition> partitions() {
    return writes.keySet();
  }

  /** Returns the offsets to commit, converted to the types of the Kafka client. */
  Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> offsets() {
    Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    writes.forEach(
        (partition, entry) ->
            offsets.put(KafkaTypes.toKafka(partition), KafkaTypes.toKafka(entry)));
    return offsets;
  }

  /** Returns the results, with each write that the coordinator rejected marked as failed. */
  List<CommitResult> withRejections(
      List<EntryPrecheck> prechecks, Map<TopicPartition, WhenceException> rejected) {
    List<CommitResult> updated = new ArrayList<>(results);
    for (int i = 0; i < updated.size(); i++) {
      TopicPartition partition = prechecks.get(i).partition();
      if (writes.containsKey(partition) && rejected.containsKey(partition)) {
        long stored = updated.get(i).previousOffset();
        WhenceException rejection = Objects.requireNonNull(rejected.get(partition));
        updated.set(i, new CommitResult(CommitOutcome.FAILED, stored, stored, rejection));
      }
    }
    return List.copyOf(updated);
  }
}
