package io.whence.source.kafka.index;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Divides the available backfill slots evenly between topics. A backfill extends a partition's
 * replica to older offsets, and each running backfill occupies one slot.
 */
final class FairSlots {
  private FairSlots() {}

  /**
   * Selects up to {@code slots} partitions, in rounds that take one partition from each topic.
   * Within a round, the order of the list is kept.
   */
  static <P> Set<P> select(List<P> partitions, Function<P, ?> topicOf, int slots) {
    Map<Object, Integer> counts = new HashMap<>();
    Map<Integer, List<P>> rounds = new TreeMap<>();
    for (P partition : partitions) {
      int round = counts.merge(topicOf.apply(partition), 1, Integer::sum);
      rounds.computeIfAbsent(round, unused -> new ArrayList<>()).add(partition);
    }
    return rounds.values().stream().flatMap(List::stream).limit(slots).collect(Collectors.toSet());
  }
}
