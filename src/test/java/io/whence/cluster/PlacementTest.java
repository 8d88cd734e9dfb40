package io.whence.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementTest {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

  private static Node node(int number, int zones, Node.State state) {
    return new Node(new Member("whence-" + number, "", "zone" + number % zones, ""), state);
  }

  private static Placement placement(
      int warmNodes, int zones, int replicationFactor, Node... extraNodes) {
    Stream<Node> nodes =
        IntStream.range(0, warmNodes).mapToObj(i -> node(i, zones, Node.State.WARM));
    return new Placement(
        "whence-0", Stream.concat(nodes, Stream.of(extraNodes)).toList(), replicationFactor);
  }

  @Test
  void replicas_areSpreadEvenlyAndMoveOnlyToTheNewNodeWhenANodeJoins() {
    Placement fiveNodes = placement(5, 1, 2);
    Placement sixNodes = placement(6, 1, 2);
    for (int seed = 0; seed < 100; seed++) {
      TopicId topic = new TopicId(new UUID(seed, seed));
      Map<Member, Integer> replicasPerNode = new HashMap<>();
      List<Member> newReplicaHosts = new ArrayList<>();
      for (int partition = 0; partition < 1_000; partition++) {
        List<Member> before = fiveNodes.replicas(topic, partition);
        before.forEach(member -> replicasPerNode.merge(member, 1, Integer::sum));
        sixNodes.replicas(topic, partition).stream()
            .filter(member -> !before.contains(member))
            .forEach(newReplicaHosts::add);
      }
      assertThat(replicasPerNode.values())
          .as("seed %d", seed)
          .hasSize(5)
          .allMatch(count -> Math.abs(count - 400) <= 60);
      assertThat(newReplicaHosts)
          .as("seed %d", seed)
          .hasSizeLessThanOrEqualTo(400)
          .containsOnly(sixNodes.members().get(5));
    }
  }

  @ParameterizedTest
  @CsvSource({"6,3,2", "6,3,3", "5,2,3", "2,2,3"})
  void replicas_useAsManyZonesAsPossible(int nodes, int zones, int replicationFactor) {
    Placement placement = placement(nodes, zones, replicationFactor);
    for (int partition = 0; partition < 300; partition++) {
      List<Member> replicas = placement.replicas(TOPIC, partition);
      assertThat(replicas).doesNotHaveDuplicates().hasSize(Math.min(nodes, replicationFactor));
      assertThat(replicas.stream().map(Member::zone).distinct())
          .hasSize(Math.min(zones, replicationFactor));
    }
  }

  @Test
  void newNodeStillCatchingUp_existingNodesKeepTheirReplicasAndAreListedFirst() {
    Placement before = placement(3, 1, 2);
    Placement duringJoin = placement(3, 1, 2, node(3, 1, Node.State.WARMING));
    for (int partition = 0; partition < 300; partition++) {
      assertThat(duringJoin.replicas(TOPIC, partition).subList(0, 2))
          .isEqualTo(before.replicas(TOPIC, partition));
      assertThat(List.of(before.role(TOPIC, partition), duringJoin.role(TOPIC, partition)))
          .isNotEqualTo(List.of(Role.OWNER, Role.NONE));
    }
  }

  @Test
  void nodeRecentlyLeftCluster_receivesNoRequestsAndItsPartitionsAreNotReassigned() {
    Node absent = node(3, 1, Node.State.ABSENT);
    Placement before = placement(4, 1, 2);
    Placement after = placement(3, 1, 2, absent);
    for (int i = 0; i < 300; i++) {
      assertThat(after.replicas(TOPIC, i)).isNotEmpty().doesNotContain(absent.member());
      assertThat(after.role(TOPIC, i) == Role.OWNER).isEqualTo(before.role(TOPIC, i) == Role.OWNER);
      assertThat(after.owners("g" + i))
          .isEqualTo(before.owners("g" + i).stream().filter(after.members()::contains).toList());
    }
  }

  @Test
  void clusterWithoutMembers_localNodeHasStandbyRole() {
    assertThat(placement(0, 1, 2).role(TOPIC, Integer.MAX_VALUE)).isEqualTo(Role.STANDBY);
  }

  @Test
  void placementOfFixedTopicId_matchesEarlierReleases() {
    Placement placement = placement(5, 1, 1);
    assertThat(
            IntStream.range(0, 12)
                .map(i -> placement.members().indexOf(placement.replicas(TOPIC, i).get(0))))
        .containsExactly(3, 2, 2, 3, 4, 4, 2, 3, 0, 0, 4, 0);
  }
}
