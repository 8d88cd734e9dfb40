package io.whence.cluster;

import io.whence.model.TopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Zone-aware rendezvous hashing over a list of nodes ordered by ID. All releases must compute the
 * same scores, because otherwise a rolling upgrade would reassign partitions. Immutable.
 */
final class Rendezvous {
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  private final List<Node> nodes;
  private final long[] seeds;
  private final int[] zones;
  private final int zoneCount;

  Rendezvous(List<Node> nodes) {
    List<String> zoneNames = nodes.stream().map(node -> node.member().zone()).distinct().toList();
    this.nodes = nodes;
    this.seeds = nodes.stream().mapToLong(node -> key(node.member().id())).toArray();
    this.zones = nodes.stream().mapToInt(node -> zoneNames.indexOf(node.member().zone())).toArray();
    this.zoneCount = zoneNames.size();
  }

  static long key(TopicId topic, int partition) {
    UUID id = topic.uuid();
    return mix(
        mix(mix(id.getMostSignificantBits()) ^ id.getLeastSignificantBits())
            + partition * GOLDEN_RATIO);
  }

  static long key(String text) {
    long hash = 0;
    for (int i = 0; i < text.length(); i++) {
      hash = mix(hash + GOLDEN_RATIO + text.charAt(i));
    }
    return hash;
  }

  /** The SplitMix64 finalizer. */
  private static long mix(long value) {
    long bits = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return bits ^ (bits >>> 31);
  }

  /**
   * Selects up to {@code count} nodes. To spread the nodes across zones, each iteration considers
   * only the zones with the fewest nodes selected so far, and picks their highest-scoring remaining
   * node.
   */
  List<Node> select(long key, int count) {
    List<Node> selected = new ArrayList<>(count);
    boolean[] isSelected = new boolean[seeds.length];
    int[] selectedPerZone = new int[zoneCount];
    while (selected.size() < Math.min(count, seeds.length)) {
      int best = 0;
      int bestZoneCount = Integer.MAX_VALUE;
      long bestScore = 0;
      for (int i = 0; i < seeds.length; i++) {
        long score = mix(key ^ seeds[i]);
        int selectedInZone = selectedPerZone[zones[i]];
        if (!isSelected[i]
            && (selectedInZone < bestZoneCount
                || (selectedInZone == bestZoneCount && score > bestScore))) {
          best = i;
          bestZoneCount = selectedInZone;
          bestScore = score;
        }
      }
      isSelected[best] = true;
      selectedPerZone[zones[best]]++;
      selected.add(nodes.get(best));
    }
    return selected;
  }

  /** Returns all members by descending score, ignoring zones. */
  List<Member> rank(long key) {
    return IntStream.range(0, seeds.length)
        .boxed()
        .sorted(Comparator.<Integer>comparingLong(i -> mix(key ^ seeds[i])).reversed())
        .map(i -> nodes.get(i).member())
        .toList();
  }
}
