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
 * Rebuilds the state of consumer groups by replaying the records of the offsets topic in log order.
 * The last record for each key takes effect, and a tombstone deletes the key. Not thread-safe.
 */
final class GroupsBuilder {
  private final Map<String, MutableGroup> groups = new HashMap<>();
  private final Map<String, String> internedTopicNames = new HashMap<>();
  private final Map<TopicId, TopicId> internedTopicIds = new HashMap<>();

  /** A group's mutable state during replay. */
  private static final class MutableGroup {
    private final TreeMap<String, TreeMap<Integer, CommittedOffset>> offsets = new TreeMap<>();
    private final Map<String, String> members = new HashMap<>();
    private GroupState state = GroupState.SIMPLE;
  }

  /**
   * Applies a record.
   *
   * @param position the record's offset in the offsets topic
   * @throws MalformedRecordException if an offset value is malformed
   */
  void add(
      long position, OffsetsKey key, byte @Nullable [] value, List<SourceRecord.Header> headers) {
    if (key instanceof OffsetsKey.Offset offset) {
      addOffset(position, offset, value, headers);
    } else if (key instanceof OffsetsKey.ClassicGroup classic) {
      mutableGroup(classic.group()).state = value == null ? GroupState.SIMPLE : classicState(value);
    } else if (key instanceof OffsetsKey.ConsumerGroup consumer) {
      mutableGroup(consumer.group()).state =
          value == null ? GroupState.SIMPLE : new GroupState(GroupKind.CONSUMER, 0, -1);
    } else if (key instanceof OffsetsKey.StreamsGroup streams) {
      mutableGroup(streams.group()).state =
          value == null ? GroupState.SIMPLE : new GroupState(GroupKind.STREAMS, 0, -1);
    } else if (key instanceof OffsetsKey.ConsumerMember member) {
      Map<String, String> members = mutableGroup(member.group()).members;
      if (value == null) {
        members.remove(member.member());
      } else {
        members.put(member.member(), member.member());
      }
    }
  }

  private MutableGroup mutableGroup(String group) {
    return groups.computeIfAbsent(group, name -> new MutableGroup());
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
    CommittedOffset committed = toCommittedOffset(position, parsed, headers);
    mutableGroup(key.group())
        .offsets
        .computeIfAbsent(
            internedTopicNames.computeIfAbsent(key.topic(), name -> name), name -> new TreeMap<>())
        .put(key.partition(), committed);
  }

  private void remove(OffsetsKey.Offset key) {
    MutableGroup mutableGroup = groups.get(key.group());
    TreeMap<Integer, CommittedOffset> topicOffsets =
        mutableGroup == null ? null : mutableGroup.offsets.get(key.topic());
    if (mutableGroup != null && topicOffsets != null) {
      topicOffsets.remove(key.partition());
      if (topicOffsets.isEmpty()) {
        mutableGroup.offsets.remove(key.topic());
      }
    }
  }

  private CommittedOffset toCommittedOffset(
      long position, OffsetValue value, List<SourceRecord.Header> headers) {
    // Whence stores commit history in a record header (the ChangeNote). A renewal commits the same
    // offset again, so the last change is still the earlier record that the header points to.
    Optional<ChangeNote> note = ChangeNote.find(headers);
    long changePosition =
        note.filter(ChangeNote::renewal).map(ChangeNote::previousPosition).orElse(position);
    TopicId id = value.storedTopicId();
    return new CommittedOffset(
        value.nextOffset(),
        value.leaderEpoch(),
        value.metadata(),
        value.commitTimeMs(),
        value.expiryMs(),
        id == null ? null : internedTopicIds.computeIfAbsent(id, firstInstance -> firstInstance),
        note.map(ChangeNote::highestWriterEpoch).orElse(-1L),
        changePosition);
  }

  /** Returns the groups that have offsets, by name. */
  Map<String, Group> groups() {
    Map<String, Group> result = new HashMap<>();
    groups.forEach(
        (name, mutableGroup) -> {
          if (!mutableGroup.offsets.isEmpty()) {
            result.put(name, Group.of(name, stateOf(mutableGroup), mutableGroup.offsets));
          }
        });
    return result;
  }

  private static GroupState stateOf(MutableGroup mutableGroup) {
    GroupKind kind = mutableGroup.state.kind();
    return kind == GroupKind.CONSUMER || kind == GroupKind.STREAMS
        ? new GroupState(kind, mutableGroup.members.size(), -1)
        : mutableGroup.state;
  }
}
