package io.whence.cli.output;

import io.whence.v1.TopicPartitions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;

/**
 * A set of partitions with a compact text form, such as {@code orders partitions 0-3,7}. Not
 * thread-safe.
 */
public final class PartitionSet {
  private final Map<String, TreeSet<Integer>> topics = new LinkedHashMap<>();

  public static PartitionSet of(List<TopicPartitions> selections) {
    PartitionSet set = new PartitionSet();
    selections.forEach(
        selection ->
            selection
                .getPartitionsList()
                .forEach(partition -> set.add(selection.getTopic(), partition)));
    selections.stream()
        .filter(selection -> selection.getPartitionsCount() == 0)
        .forEach(selection -> set.topics.put(selection.getTopic(), new TreeSet<>()));
    return set;
  }

  public void add(String topic, int partition) {
    add(topic, OptionalInt.of(partition));
  }

  /**
   * Adds a partition of the named topic. If {@code partition} is empty, only the name is added and
   * it is printed without partition numbers. In that case, the name may be a topic name or a group
   * ID.
   */
  void add(String name, OptionalInt partition) {
    partition.ifPresent(topics.computeIfAbsent(name, key -> new TreeSet<>())::add);
  }

  public boolean isEmpty() {
    return topics.isEmpty();
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(", ");
    topics.forEach((topic, partitions) -> text.add((topic + ranges(partitions)).strip()));
    return DisplayText.printable(text.toString());
  }

  private static String ranges(Set<Integer> sortedPartitions) {
    StringJoiner text =
        new StringJoiner(",", sortedPartitions.size() == 1 ? " partition " : " partitions ", "")
            .setEmptyValue("");
    int rangeStart = 0;
    for (int partition : sortedPartitions) {
      rangeStart = sortedPartitions.contains(partition - 1) ? rangeStart : partition;
      if (!sortedPartitions.contains(partition + 1)) {
        text.add(
            rangeStart == partition ? String.valueOf(rangeStart) : rangeStart + "-" + partition);
      }
    }
    return text.toString();
  }
}
