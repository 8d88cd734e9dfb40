package io.whence.source;

import io.whence.model.TopicPartition;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Distinct partitions, stored as one sorted array per topic instead of an object per partition. Not
 * thread-safe.
 */
public final class PartitionsByTopic extends AbstractCollection<TopicPartition> {
  private final Map<String, int[]> topics = new HashMap<>();

  /** Returns the argument if it is already a {@code PartitionsByTopic}, and a copy otherwise. */
  public static PartitionsByTopic of(Collection<TopicPartition> partitions) {
    if (partitions instanceof PartitionsByTopic set) {
      return set;
    }
    Map<String, IntStream.Builder> numbersByTopic = new HashMap<>();
    for (TopicPartition partition : partitions) {
      numbersByTopic
          .computeIfAbsent(partition.topic(), topic -> IntStream.builder())
          .add(partition.partition());
    }
    PartitionsByTopic set = new PartitionsByTopic();
    numbersByTopic.forEach(
        (topic, partitionNumbers) ->
            set.put(topic, partitionNumbers.build().sorted().distinct().toArray()));
    return set;
  }

  /** Sets a topic's partitions, which must be sorted and distinct. The array is not copied. */
  public void put(String topic, int[] partitions) {
    topics.put(topic, partitions);
  }

  /** Visits each topic with its partitions, which must not be modified. */
  public void forEachTopic(BiConsumer<String, int[]> action) {
    topics.forEach(action);
  }

  @Override
  public Iterator<TopicPartition> iterator() {
    return topics.entrySet().stream()
        .flatMap(
            topic ->
                IntStream.of(topic.getValue())
                    .mapToObj(partition -> new TopicPartition(topic.getKey(), partition)))
        .iterator();
  }

  @Override
  public int size() {
    return topics.values().stream().mapToInt(partitions -> partitions.length).sum();
  }
}
