package io.whence.source.kafka.membership;

import io.whence.cluster.Member;
import io.whence.cluster.Node;
import io.whence.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides which of the joining nodes (candidates) are admitted to the Whence cluster, and builds
 * the list of admitted nodes (the roster). It runs on the leader of the consumer group that tracks
 * the cluster's membership. Two nodes conflict if they have the same ID or address, or different
 * settings. The more senior node is then admitted: a current member is senior to a new node, and
 * otherwise the node that started earlier is senior. Not thread-safe.
 */
final class Admission {
  private static final Comparator<Candidate> SENIORITY =
      Comparator.comparing((Candidate candidate) -> !candidate.admitted())
          .thenComparingLong(Candidate::startedMs)
          .thenComparing(candidate -> candidate.node().member().keyFingerprint());

  private final Map<String, Node> admittedNodes = new TreeMap<>();
  private final Map<Member, String> rejections = new HashMap<>();

  /**
   * For each topic that is indexed on demand, the earliest timestamp from which any admitted node
   * indexes it.
   */
  private final Map<TopicId, Long> indexStartMsByTopic = new HashMap<>();

  Admission(Collection<Candidate> candidates) {
    List<Candidate> ordered = candidates.stream().sorted(SENIORITY).toList();
    for (Candidate candidate : ordered) {
      Member member = candidate.node().member();
      Optional<String> rejection =
          duplicateNodeError(member).or(() -> settingsConflictError(candidate, ordered.get(0)));
      if (rejection.isPresent()) {
        rejections.put(member, rejection.get());
      } else {
        admittedNodes.put(member.id(), candidate.node());
        candidate
            .indexStartTimes()
            .forEach((topic, fromMs) -> indexStartMsByTopic.merge(topic, fromMs, Math::min));
      }
    }
  }

  Roster roster() {
    return new Roster(
        "",
        List.copyOf(admittedNodes.values()),
        Roster.truncateIndexStartTimes(indexStartMsByTopic, admittedNodes.size()));
  }

  Optional<String> rejection(Candidate candidate) {
    return Optional.ofNullable(rejections.get(candidate.node().member()));
  }

  private Optional<String> duplicateNodeError(Member member) {
    List<Member> others =
        admittedNodes.values().stream()
            .map(Node::member)
            .filter(
                other -> !other.equals(member)) // One process can appear twice after reconnecting.
            .toList();
    for (Member other : others) {
      if (other.id().equals(member.id())) {
        return Optional.of(
            "node ID '%s' is already used by the node at %s; stop that node or set a unique whence.cluster.node-id"
                .formatted(member.id(), other.address()));
      }
    }
    return others.stream()
        .filter(other -> other.address().equals(member.address()))
        .findFirst()
        .map(
            other ->
                "node '%s' already advertises %s; set --advertise to this node's own address"
                    .formatted(other.id(), other.address()));
  }

  /**
   * Describes the settings in which the candidate differs from the most senior node. A setting that
   * only one of them reports is ignored, because they may run different releases.
   */
  private static Optional<String> settingsConflictError(Candidate candidate, Candidate senior) {
    List<String> differences = new ArrayList<>();
    candidate
        .settings()
        .forEach(
            (key, value) -> {
              String expected = senior.settings().getOrDefault(key, value);
              if (!expected.equals(value)) {
                differences.add("%s is '%s' here but '%s' there".formatted(key, value, expected));
              }
            });
    return differences.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "settings conflict with node '%s': %s; use the same values, or restart all nodes with the new ones"
                .formatted(senior.node().member().id(), String.join(", ", differences)));
  }
}
