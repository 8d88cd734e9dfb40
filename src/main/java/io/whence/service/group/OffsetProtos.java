package io.whence.service.group;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallScope;
import io.whence.service.request.PartitionGuard;
import io.whence.source.ExcludedTopic;
import io.whence.source.LogSource;
import io.whence.source.TopicInfo;
import io.whence.v1.OffsetChange;
import io.whence.v1.OffsetResult;
import io.whence.v1.OffsetStatus;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Converts committed offsets to the protobuf results of a FetchOffset call, including each offset's
 * status, expiry time and change history. Topic metadata is cached for the duration of the call.
 * Not thread-safe.
 */
final class OffsetProtos {
  private static final String STATUS_PREFIX = "OFFSET_STATUS_";

  private final CallScope scope;
  private final LogSource source;
  private final GroupOffsets groups;
  private final int history;
  private final EpochEndOffsets epochEnds;
  private final Map<String, Optional<TopicInfo>> topics = new HashMap<>();
  private final Map<String, Function<TopicPartition, List<io.whence.commit.OffsetChange>>>
      histories = new HashMap<>();
  private final EnumMap<OffsetStatus, Integer> statusCounts = new EnumMap<>(OffsetStatus.class);

  OffsetProtos(
      CallScope scope,
      LogSource source,
      GroupOffsets groups,
      int maxChanges,
      EpochEndOffsets epochEnds) {
    this.epochEnds = epochEnds;
    this.scope = scope;
    this.source = source;
    this.groups = groups;
    this.history = maxChanges;
  }

  /** Returns a topic's partition count, or 0 if the topic cannot be looked up. */
  int partitionCount(String topic) {
    try {
      return topic(topic).map(TopicInfo::partitionCount).orElse(0);
    } catch (RuntimeException e) {
      return 0; // The error is reported later, in each partition's result.
    }
  }

  /** Returns the result for a group's committed offset in one partition. */
  OffsetResult of(Group group, String topic, int partition) {
    scope.cancellation().check();
    OffsetResult result =
        PartitionGuard.isolate(
            scope,
            topic,
            partition,
            () -> describe(group, topic, partition),
            error ->
                resultBuilder(topic, partition)
                    .setStatus(OffsetStatus.OFFSET_STATUS_FAILED)
                    .setError(error)
                    .build());
    statusCounts.merge(result.getStatus(), 1, Integer::sum);
    return result;
  }

  /** Counts a group that could not be read as one failed result in the metrics. */
  void countFailedGroup() {
    statusCounts.merge(OffsetStatus.OFFSET_STATUS_FAILED, 1, Integer::sum);
  }

  void reportMetrics() {
    statusCounts.forEach(
        (status, count) ->
            scope
                .listener()
                .onResults(
                    scope.rpc(),
                    "none",
                    status.name().substring(STATUS_PREFIX.length()).toLowerCase(Locale.ROOT),
                    count));
  }

  private OffsetResult describe(Group group, String topic, int partition) {
    Optional<CommittedOffset> committed = group.offset(topic, partition);
    OffsetResult.Builder result =
        resultBuilder(topic, partition).setStatus(status(topic, partition, committed));
    if (committed.isPresent() && result.getStatus() == OffsetStatus.OFFSET_STATUS_CURRENT) {
      truncatedAt(new TopicPartition(topic, partition), committed.get())
          .ifPresent(
              end -> result.setStatus(OffsetStatus.OFFSET_STATUS_TRUNCATED).setSafeNextOffset(end));
    }
    committed.ifPresent(offset -> result.setCommitted(committedOffsetProto(group, offset)));
    if (history > 0) {
      histories
          .computeIfAbsent(group.name(), this::history)
          .apply(new TopicPartition(topic, partition))
          .forEach(change -> result.addHistory(offsetChangeProto(change)));
    }
    return result.build();
  }

  /**
   * Returns the offset at which the log was truncated, if the end offset of the commit's leader
   * epoch shows that the log was truncated below the committed offset.
   */
  private OptionalLong truncatedAt(TopicPartition partition, CommittedOffset offset) {
    if (offset.leaderEpoch().isEmpty()) {
      return OptionalLong.empty();
    }
    OptionalLong end;
    try {
      end = epochEnds.endOffset(partition, offset.leaderEpoch().getAsInt());
    } catch (WhenceException e) {
      return OptionalLong.empty(); // An unavailable log must not fail the offset fetch.
    }
    return end.isPresent() && end.getAsLong() < offset.nextOffset() ? end : OptionalLong.empty();
  }

  private Function<TopicPartition, List<io.whence.commit.OffsetChange>> history(String group) {
    try {
      return groups.histories(group, history, scope.cancellation());
    } catch (WhenceException e) {
      scope.cancellation().check();
      return partition -> {
        throw e; // Fail every partition without repeating the read.
      };
    }
  }

  private OffsetStatus status(String name, int partition, Optional<CommittedOffset> committed) {
    Optional<TopicInfo> topic = topic(name);
    if (topic.isEmpty()) {
      // The topic may exist in Kafka but be excluded by this source's topic filter. Kafka deletes
      // committed offsets when their topic is deleted, so an offset of such a topic is still valid.
      return committed.isPresent() && ExcludedTopic.find(source, name).isPresent()
          ? OffsetStatus.OFFSET_STATUS_CURRENT
          : OffsetStatus.OFFSET_STATUS_UNKNOWN_TOPIC;
    }
    if (committed.isPresent() && committed.get().isStaleFor(topic.get().topicId())) {
      return OffsetStatus.OFFSET_STATUS_STALE_TOPIC;
    }
    if (partition >= topic.get().partitionCount()) {
      return OffsetStatus.OFFSET_STATUS_UNKNOWN_PARTITION;
    }
    return committed.isPresent()
        ? OffsetStatus.OFFSET_STATUS_CURRENT
        : OffsetStatus.OFFSET_STATUS_NO_OFFSET;
  }

  private Optional<TopicInfo> topic(String topic) {
    return topics.computeIfAbsent(topic, this::lookUpTopic);
  }

  private Optional<TopicInfo> lookUpTopic(String topic) {
    try {
      return Optional.of(source.topic(topic));
    } catch (WhenceException e) {
      if (e.reason() == ErrorReason.UNKNOWN_TOPIC) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private io.whence.v1.CommittedOffset committedOffsetProto(Group group, CommittedOffset offset) {
    io.whence.v1.CommittedOffset.Builder proto =
        io.whence.v1.CommittedOffset.newBuilder()
            .setNextOffset(offset.nextOffset())
            .setMetadata(offset.metadata())
            .setCommitTimeMs(Math.max(0, offset.commitTimeMs()))
            .setTopicId(offset.topicId().map(TopicId::toString).orElse(""));
    offset.leaderEpoch().ifPresent(proto::setLeaderEpoch);
    offset.writerEpoch().ifPresent(proto::setWriterEpoch);
    groups.expiresAtMs(group, offset).ifPresent(proto::setExpiresAtMs);
    return proto.build();
  }

  private static OffsetChange offsetChangeProto(io.whence.commit.OffsetChange change) {
    OffsetChange.Builder proto =
        OffsetChange.newBuilder()
            .setChangedAtMs(change.changedAtMs())
            .setWriter(change.writer())
            .setOffsetAfter(change.newOffset())
            .setRequestId(change.requestId())
            .setCause(cause(change.cause()));
    change.offsetBefore().ifPresent(proto::setOffsetBefore);
    return proto.build();
  }

  private static io.whence.v1.ChangeCause cause(ChangeCause cause) {
    return switch (cause) {
      case UNKNOWN -> io.whence.v1.ChangeCause.CHANGE_CAUSE_UNSPECIFIED;
      case COMMIT -> io.whence.v1.ChangeCause.CHANGE_CAUSE_COMMIT;
      case RESET -> io.whence.v1.ChangeCause.CHANGE_CAUSE_RESET;
    };
  }

  private static OffsetResult.Builder resultBuilder(String topic, int partition) {
    return OffsetResult.newBuilder().setTopic(topic).setPartition(partition);
  }
}
