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
import io.whence.kafka.ReconnectingAdmin;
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
  List<DeletedOffset> offsets(String group, List<TopicPartition> partitions, Deadline deadline) {
    try {
      Group before = reads.stableOrLatest(group, partitions, deadline);
      List<DeletedOffset> deleted =
          partitions.stream().map(partition -> deleted(before, partition)).toList();
      List<DeletedOffset> existingOffsets = deleted.stream().filter(entry -> entry.before() >= 0).toList();
      if (!existingOffsets.isEmpty()) {
        remove(group, existingOffsets, deadline);
      }
      return deleted;
    } catch (RuntimeException e) {
      throw failures.ofGroup(e, group);
    }
  }

  private static DeletedOffset deleted(Group before, TopicPartition partition) {
    return new DeletedOffset(
        partition, before.offset(partition).map(CommittedOffset::nextOffset).orElse(-1L));
  }

  private void remove(String group, List<DeletedOffset> existingOffsets, Deadline deadline) {
    int maxRecordBytes = OffsetBatches.recordBytes(group, "", "") + TopicName.MAX_LENGTH;
    RuntimeException firstFailure = null;
    Map<String, Long> deletedOffsets = new LinkedHashMap<>();
    for (List<DeletedOffset> batch :
        Lists.partition(existingOffsets, OffsetBatches.MAX_BYTES / maxRecordBytes)) {
      DeleteConsumerGroupOffsetsResult response = send(group, batch, deadline);
      for (DeletedOffset offset : batch) {
        RuntimeException failure = failure(response, offset.partition(), deadline);
        if (failure != null) {
          firstFailure = firstFailure == null ? failure : firstFailure;
        } else {
          deletedOffsets.put(offset.partition().toString(), offset.before());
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
                .map(KafkaTypes::kafka)
                .collect(Collectors.toSet()),
            new DeleteConsumerGroupOffsetsOptions().timeoutMs(deadline.remainingMs()));
  }

  private static @Nullable RuntimeException failure(
      DeleteConsumerGroupOffsetsResult response, TopicPartition partition, Deadline deadline) {
    try {
      AdminFutures.await(response.partitionResult(KafkaTypes.kafka(partition)), deadline);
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
      case LEADER_UNAVAILABLE -> failures.unknownDeletion(failure, group);
      default -> failures.ofGroup(failure, group);
    };
  }

  /**
   * Deletes a group and returns how many offsets it had.
   *
   * @throws WhenceException {@code UNKNOWN_GROUP} if it does not exist, or {@code GROUP_ACTIVE} if
   *     it has members
   */
  int group(String group, Deadline deadline) {
    int count = count(group, deadline);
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

  private int count(String group, Deadline deadline) {
    try {
      return reads.all(group, deadline).offsetCount();
    } catch (GroupIdNotFoundException e) {
      throw CommitFailures.unknownGroup(group);
    } catch (RuntimeException e) {
      throw failures.ofGroup(e, group);
    }
  }
}
