package io.whence.commit.format;

import io.whence.commit.ChangeCause;
import io.whence.commit.OffsetChange;
import io.whence.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the most recent changes to one group's committed offsets from the records of a Kafka
 * offsets topic, which must be added in log order. A tombstone clears a partition's history. For a
 * partition's oldest commit record, the previously committed offset is unknown, because the log
 * cleaner may have removed older records. Not thread-safe.
 */
public final class OffsetChanges {
  private final String group;
  private final int limit;
  private final Map<TopicPartition, Deque<OffsetChange>> changes = new HashMap<>();

  /**
   * Creates a collector that keeps up to {@code limit} changes per partition. The limit must be
   * positive.
   */
  public OffsetChanges(String group, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit: " + limit + " is not positive");
    }
    this.group = group;
    this.limit = limit;
  }

  /**
   * Adds the next record, ignoring other groups and other record types.
   *
   * @param partition the partition of the offsets topic, for error messages
   * @param position the record's offset in that partition
   * @param value null for a tombstone
   * @throws io.whence.model.WhenceException {@code UNSUPPORTED_FORMAT} if the record is malformed
   */
  public void add(
      TopicPartition partition, long position, byte @Nullable [] key, byte @Nullable [] value) {
    if (key == null) {
      return;
    }
    try {
      if (OffsetsKey.parse(key) instanceof OffsetsKey.Offset offset
          && offset.group().equals(group)) {
        add(new TopicPartition(offset.topic(), offset.partition()), value);
      }
    } catch (MalformedRecordException e) {
      throw StoredCommits.malformed(partition.toString(), position, e);
    }
  }

  private void add(TopicPartition partition, byte @Nullable [] value) {
    if (value == null) {
      changes.remove(partition);
      return;
    }
    OffsetValue committed = OffsetValue.parse(value);
    Deque<OffsetChange> history = changes.computeIfAbsent(partition, key -> new ArrayDeque<>());
    OffsetChange last = history.peekLast();
    long before = last == null ? -1 : last.newOffset();
    if (history.size() == limit) {
      history.removeFirst();
    }
    history.addLast(
        new OffsetChange(
            committed.commitTimeMs(), "", before, committed.nextOffset(), "", ChangeCause.UNKNOWN));
  }

  /** Returns the changes of a partition, newest first. */
  public List<OffsetChange> of(TopicPartition partition) {
    List<OffsetChange> newestFirst = new ArrayList<>();
    changes
        .getOrDefault(partition, new ArrayDeque<>())
        .descendingIterator()
        .forEachRemaining(newestFirst::add);
    return newestFirst;
  }
}
