package io.whence.commit.kafka;

import com.google.common.collect.Lists;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DeletedOffset;
import io.whence.commit.Group;
import io.whence.commit.PartialDeletion;
import io.whence.commit.rules.CommitFailures;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaErrors;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.kafka.protocol.commit.OffsetBatches;
import io.whence.model.TopicName;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DeleteConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.DeleteConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.DeleteConsumerGroupsOptions;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.jspecify.annotations.Nullable;

/**
 * Deletes consumer groups and their committed offsets. The methods block. Thread-safe, provided
 * that calls for the same group do not overlap.
 */
final class GroupDeletion {
  private final ReconnectingAdmin admin;
  private final OffsetReads reads;
  private final GroupMembers members;
  private final GroupFailures failures;

  GroupDeletion(ReconnectingAdmin admin, GuardedCommitContext context) {
    this.admin = admin;
    reads = context.reads();
    members = context.members();
    failures = context.failures();
  }

  /**
   * Deletes offsets. If the coordinator rejects some partitions, the error lists the offsets that
   * were deleted.
   */
  List<DeletedOffset> deleteOffsets(
      String group, List<TopicPartition> partitions, Deadline deadline) {
    try {
      Group before = reads.readStableOrLatest(group, partitions, deadline);
      List<DeletedOffset> deleted =
          partitions.stream().map(partition -> toDeletedOffset(before, partition)).toList();
      List<DeletedOffset> existingOffsets =
          deleted.stream().filter(entry -> entry.previousOffset() >= 0).toList();
      if (!existingOffsets.isEmpty()) {
        deleteInBatches(group, existingOffsets, deadline);
      }
      return deleted;
    } catch (RuntimeException e) {
      throw failures.ofGroup(e, group);
    }
  }

  private static DeletedOffset toDeletedOffset(Group before, TopicPartition partition) {
    return new DeletedOffset(
        partition, before.offset(partition).map(CommittedOffset::nextOffset).orElse(-1L));
  }

  private void deleteInBatches(
      String group, List<DeletedOffset> existingOffsets, Deadline deadline) {
    int maxRecordBytes = OffsetBatches.recordBytes(group, "", "") + TopicName.MAX_LENGTH;
    RuntimeException firstFailure = null;
    Map<String, Long> deletedOffsets = new LinkedHashMap<>();
    for (List<DeletedOffset> batch :
        Lists.partition(existingOffsets, OffsetBatches.MAX_BYTES / maxRecordBytes)) {
      DeleteConsumerGroupOffsetsResult response = send(group, batch, deadline);
      for (DeletedOffset offset : batch) {
        RuntimeException failure = awaitPartitionError(response, offset.partition(), deadline);
        if (failure != null) {
          firstFailure = firstFailure == null ? failure : firstFailure;
        } else {
          deletedOffsets.put(offset.partition().toString(), offset.previousOffset());
        }
      }
    }
    if (firstFailure != null) {
      throw PartialDeletion.annotate(toClientError(firstFailure, group, deadline), deletedOffsets);
    }
  }

  private DeleteConsumerGroupOffsetsResult send(
      String group, List<DeletedOffset> offsets, Deadline deadline) {
    return admin
        .client()
        .deleteConsumerGroupOffsets(
            group,
            offsets.stream()
                .map(DeletedOffset::partition)
                .map(KafkaTypes::toKafka)
                .collect(Collectors.toSet()),
            new DeleteConsumerGroupOffsetsOptions().timeoutMs(deadline.remainingMs()));
  }

  private static @Nullable RuntimeException awaitPartitionError(
      DeleteConsumerGroupOffsetsResult response, TopicPartition partition, Deadline deadline) {
    try {
      AdminFutures.await(response.partitionResult(KafkaTypes.toKafka(partition)), deadline);
      return null;
    } catch (GroupIdNotFoundException e) {
      return null; // Another client deleted the whole group.
    } catch (RuntimeException e) {
      return e;
    }
  }

  private WhenceException toClientError(RuntimeException failure, String group, Deadline deadline) {
    return switch (KafkaErrors.GROUP.reason(failure)) {
      case GROUP_ACTIVE -> members.activeGroupError(group, deadline);
      case LEADER_UNAVAILABLE -> failures.deletionOutcomeUnknown(failure, group);
      default -> failures.ofGroup(failure, group);
    };
  }

  /**
   * Deletes a group and returns how many offsets it had.
   *
   * @throws WhenceException {@code UNKNOWN_GROUP} if it does not exist, or {@code GROUP_ACTIVE} if
   *     it has members
   */
  int deleteGroup(String group, Deadline deadline) {
    int count = countOffsets(group, deadline);
    try {
      AdminFutures.await(
          admin
              .client()
              .deleteConsumerGroups(
                  List.of(group),
                  new DeleteConsumerGroupsOptions().timeoutMs(deadline.remainingMs()))
              .all(),
          deadline);
      return count;
    } catch (GroupIdNotFoundException e) {
      throw CommitFailures.unknownGroup(group);
    } catch (RuntimeException e) {
      throw toClientError(e, group, deadline);
    }
  }

  private int countOffsets(String group, Deadline deadline) {
    try {
      return reads.readAll(group, deadline).offsetCount();
    } catch (GroupIdNotFoundException e) {
      throw CommitFailures.unknownGroup(group);
    } catch (RuntimeException e) {
      throw failures.ofGroup(e, group);
    }
  }
}
