package io.whence.commit;

import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A snapshot of a group's committed offsets. Immutable.
 *
 * <p>A server may hold a hundred thousand groups, so this class uses parallel arrays instead of
 * maps.
 */
public final class Group {
  private static final String[] NO_TOPICS = {};
  private static final TopicOffsets[] NO_OFFSETS = {};

  private final String name;
  private final GroupState state;

  /** The topic names, in ascending order. */
  private final String[] topics;

  /** Element {@code i} holds the offsets of {@code topics[i]}, and contains at least one offset. */
  private final TopicOffsets[] offsets;

  private Group(String name, GroupState state, String[] topics, TopicOffsets[] offsets) {
    this.name = name;
    this.state = state;
    this.topics = topics;
    this.offsets = offsets;
  }

  public static Group empty(String name) {
    return new Group(name, GroupState.SIMPLE, NO_TOPICS, NO_OFFSETS);
  }

  /** Creates a group from offsets by topic and partition. Every topic must have an offset. */
  public static Group of(
      String name,
      GroupState state,
      SortedMap<String, ? extends SortedMap<Integer, CommittedOffset>> offsets) {
    return new Group(
        name,
        state,
        offsets.keySet().toArray(String[]::new),
        offsets.values().stream().map(TopicOffsets::of).toArray(TopicOffsets[]::new));
  }

  public String name() {
    return name;
  }

  public GroupState state() {
    return state;
  }

  public boolean isEmpty() {
    return topics.length == 0;
  }

  /** Returns the topics with committed offsets, sorted. */
  public List<String> topics() {
    return List.of(topics);
  }

  public int offsetCount() {
    int count = 0;
    for (TopicOffsets topicOffsets : offsets) {
      count += topicOffsets.size();
    }
    return count;
  }

  public Optional<CommittedOffset> offset(TopicPartition partition) {
    return offset(partition.topic(), partition.partition());
  }

  public Optional<CommittedOffset> offset(String topic, int partition) {
    int topicIndex = Arrays.binarySearch(topics, topic);
    return topicIndex < 0 ? Optional.empty() : offsets[topicIndex].find(partition);
  }

  /** Returns the partitions with committed offsets, sorted. */
  public List<TopicPartition> partitions() {
    List<TopicPartition> partitions = new ArrayList<>();
    forEach((topic, partition, offset) -> partitions.add(new TopicPartition(topic, partition)));
    return partitions;
  }

  /** Visits all offsets, ordered by topic and partition. */
  public void forEach(Visitor visitor) {
    for (int i = 0; i < topics.length; i++) {
      String topic = topics[i];
      offsets[i].forEach((partition, offset) -> visitor.visit(topic, partition, offset));
    }
  }

  /**
   * Returns a copy with the given changes applied. The changes are keyed by topic and partition,
   * and an empty {@code Optional} deletes that partition's offset.
   */
  public Group with(Map<String, ? extends Map<Integer, Optional<CommittedOffset>>> changes) {
    TreeMap<String, TopicOffsets> next = new TreeMap<>();
    for (int i = 0; i < topics.length; i++) {
      next.put(topics[i], offsets[i]);
    }
    changes.forEach(
        (topic, topicOffsets) -> {
          TopicOffsets changed = next.getOrDefault(topic, TopicOffsets.NONE).with(topicOffsets);
          if (changed.size() == 0) {
            next.remove(topic);
          } else {
            next.put(topic, changed);
          }
        });
    return new Group(
        name,
        state,
        next.keySet().toArray(String[]::new),
        next.values().toArray(TopicOffsets[]::new));
  }

  /**
   * Returns a copy with the given commits applied. As an optimization, no intermediate maps are
   * built if every commit replaces an existing offset.
   */
  public <T> Group with(
      List<T> commits, Function<T, TopicPartition> partition, Function<T, CommittedOffset> offset) {
    TopicOffsets[] next = offsets.clone();
    Map<String, Map<Integer, Optional<CommittedOffset>>> added = new HashMap<>();
    int topicIndex = -1;
    for (T commit : commits) {
      TopicPartition topicPartition = partition.apply(commit);
      if (topicIndex < 0 || !topics[topicIndex].equals(topicPartition.topic())) {
        topicIndex = Arrays.binarySearch(topics, topicPartition.topic());
        if (topicIndex >= 0 && next[topicIndex] == offsets[topicIndex]) {
          next[topicIndex] = offsets[topicIndex].copy();
        }
      }
      if (topicIndex < 0
          || !next[topicIndex].replace(topicPartition.partition(), offset.apply(commit))) {
        added
            .computeIfAbsent(topicPartition.topic(), topic -> new HashMap<>())
            .put(topicPartition.partition(), Optional.of(offset.apply(commit)));
      }
    }
    Group replaced = new Group(this.name, state, topics, next);
    return added.isEmpty() ? replaced : replaced.with(added);
  }

  public Group without(List<TopicPartition> partitions) {
    Map<String, TreeMap<Integer, Optional<CommittedOffset>>> changes = new TreeMap<>();
    for (TopicPartition partition : partitions) {
      changes
          .computeIfAbsent(partition.topic(), topic -> new TreeMap<>())
          .put(partition.partition(), Optional.empty());
    }
    return with(changes);
  }

  /** Receives each committed offset. */
  @FunctionalInterface
  public interface Visitor {
    void visit(String topic, int partition, CommittedOffset offset);
  }
}
