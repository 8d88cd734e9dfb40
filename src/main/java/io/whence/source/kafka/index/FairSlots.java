package io.whence.source.kafka.index;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Divides a limited number of concurrent backfills (slots) evenly between topics. */
final class FairSlots {
  private FairSlots() {}

  /** Selects up to {@code slots} partitions, round-robin by topic and otherwise in list order. */
  static <P> Set<P> select(List<P> partitions, Function<P, ?> topic, int slots) {
    Map<Object, Integer> counts = new HashMap<>();
    Map<Integer, List<P>> rounds = new TreeMap<>();
    for (P partition : partitions) {
      int round = counts.merge(topic.apply(partition), 1, Integer::sum);
      rounds.computeIfAbsent(round, unused -> new ArrayList<>()).add(partition);
    }
    return rounds.values().stream().flatMap(List::stream).limit(slots).collect(Collectors.toSet());
  }
}
