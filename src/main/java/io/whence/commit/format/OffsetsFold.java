package io.whence.commit.format;

import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupState;
import io.whence.model.TopicId;
import io.whence.record.SourceRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds groups from the records of the offsets topic, in log order. The last record of a key wins,
 * and a tombstone deletes the key. Not thread-safe.
 */
final class OffsetsFold {
  private final Map<String, Draft> groups = new HashMap<>();
  private final Map<String, String> topics = new HashMap<>();
  private final Map<TopicId, TopicId> topicIds = new HashMap<>();

  /** A group's state during replay. */
  private static final class Draft {
    private final TreeMap<String, TreeMap<Integer, CommittedOffset>> offsets = new TreeMap<>();
    private final Map<String, String> members = new HashMap<>();
    private GroupState state = GroupState.SIMPLE;
  }

  /**
   * Applies a record.
   *
   * @param position the record's offset
   * @throws MalformedRecordException if an offset value is malformed
   */
  void add(
      long position, OffsetsKey key, byte @Nullable [] value, List<SourceRecord.Header> headers) {
    if (key instanceof OffsetsKey.Offset offset) {
      addOffset(position, offset, value, headers);
    } else if (key instanceof OffsetsKey.ClassicGroup classic) {
      draft(classic.group()).state = value == null ? GroupState.SIMPLE : classicState(value);
    } else if (key instanceof OffsetsKey.ConsumerGroup consumer) {
      draft(consumer.group()).state =
          value == null ? GroupState.SIMPLE : new GroupState(GroupKind.CONSUMER, 0, -1);
    } else if (key instanceof OffsetsKey.StreamsGroup streams) {
      draft(streams.group()).state =
          value == null ? GroupState.SIMPLE : new GroupState(GroupKind.STREAMS, 0, -1);
    } else if (key instanceof OffsetsKey.ConsumerMember member) {
      Map<String, String> members = draft(member.group()).members;
      if (value == null) {
        members.remove(member.member());
      } else {
        members.put(member.member(), member.member());
      }
    }
  }

  private Draft draft(String group) {
    return groups.computeIfAbsent(group, name -> new Draft());
  }

  private static GroupState classicState(byte[] value) {
    try {
      return GroupMetadata.parse(value);
    } catch (MalformedRecordException e) {
      return GroupState.UNREADABLE; // The group's offsets are still valid.
    }
  }

  private void addOffset(
      long position,
      OffsetsKey.Offset key,
      byte @Nullable [] value,
      List<SourceRecord.Header> headers) {
    if (value == null) {
      remove(key);
      return;
    }
    OffsetValue parsed = OffsetValue.parse(value);
    if (parsed.nextOffset() < 0) {
      // Brokers store negative offsets, and consumers treat them as no committed offset.
      remove(key);
      return;
    }
    CommittedOffset committed = committed(position, parsed, headers);
    draft(key.group())
        .offsets
        .computeIfAbsent(topics.computeIfAbsent(key.topic(), name -> name), name -> new TreeMap<>())
        .put(key.partition(), committed);
  }

  private void remove(OffsetsKey.Offset key) {
    Draft draft = groups.get(key.group());
    TreeMap<Integer, CommittedOffset> ofTopic =
        draft == null ? null : draft.offsets.get(key.topic());
    if (draft != null && ofTopic != null) {
      ofTopic.remove(key.partition());
      if (ofTopic.isEmpty()) {
        draft.offsets.remove(key.topic());
      }
    }
  }

  private CommittedOffset committed(
      long position, OffsetValue value, List<SourceRecord.Header> headers) {
    Optional<ChangeNote> note = ChangeNote.find(headers);
    long changePosition =
        note.filter(ChangeNote::renewal).map(ChangeNote::previousPosition).orElse(position);
    TopicId id = value.id();
    return new CommittedOffset(
        value.nextOffset(),
        value.epoch(),
        value.metadata(),
        value.commitTimeMs(),
        value.expiryMs(),
        id == null ? null : topicIds.computeIfAbsent(id, same -> same),
        note.map(ChangeNote::fence).orElse(-1L),
        changePosition);
  }

  /** Returns the groups that have offsets, by name. */
  Map<String, Group> groups() {
    Map<String, Group> result = new HashMap<>();
    groups.forEach(
        (name, draft) -> {
          if (!draft.offsets.isEmpty()) {
            result.put(name, Group.of(name, stateOf(draft), draft.offsets));
          }
        });
    return result;
  }

  private static GroupState stateOf(Draft draft) {
    GroupKind kind = draft.state.kind();
    return kind == GroupKind.CONSUMER || kind == GroupKind.STREAMS
        ? new GroupState(kind, draft.members.size(), -1)
        : draft.state;
  }
}
