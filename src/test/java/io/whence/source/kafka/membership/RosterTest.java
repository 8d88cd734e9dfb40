package io.whence.source.kafka.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.cluster.Member;
import io.whence.cluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RosterTest {
  private static Candidate candidate(String id, String address, boolean admitted, long startedMs) {
    Member member = new Member(id, address, "z", ClusterMembership.hash(id + startedMs));
    return new Candidate(
        new Node(member, Node.State.WARM), admitted, startedMs, Map.of(), Map.of());
  }

  @Test
  void newNodeWithSameIdOrAddressAsMember_isRejectedEvenIfItStartedEarlier() {
    Candidate member = candidate("a", "h:1", true, 9);
    Candidate sameId = candidate("a", "h:2", false, 1);
    Candidate sameAddress = candidate("b", "h:1", false, 1);
    Admission admission = new Admission(List.of(sameId, sameAddress, member, member));
    assertThat(admission.roster().nodes()).containsExactly(member.node());
    assertThat(admission.rejection(member)).isEmpty();
    assertThat(admission.rejection(sameId).orElseThrow()).contains("whence.cluster.node-id");
    assertThat(admission.rejection(sameAddress).orElseThrow()).contains("--advertise");
  }

  @Test
  void persistedMemberNeverRejoins_isRemovedAfterReassignDelay() {
    Node self = candidate("a", "h:1", true, 1).node();
    KnownNodes known = new KnownNodes(Duration.ofNanos(10));
    known.restore(candidate("b", "h:2", true, 1).node().member());
    known.expire(100);
    known.update(List.of(self), 100);
    known.update(List.of(self), 105);
    known.expire(109);
    assertThat(known.list()).extracting(Node::isLive).containsExactly(true, false);
    assertThat(known.isConfirmed()).isFalse();
    known.expire(110);
    assertThat(known.list()).containsExactly(self);
    assertThat(known.isConfirmed()).isTrue();
  }

  @Test
  void readOfCorruptMemberListFile_neverReturnsMembersThatWereNotWritten(@TempDir Path directory)
      throws IOException {
    Node node = candidate("a", "h:1", true, 1).node();
    RosterFile file = new RosterFile(directory, "c");
    file.write(List.of(node));
    assertThat(file.read()).containsExactly(node.member());
    Path path = directory.resolve("c.nodes");
    byte[] valid = Files.readAllBytes(path);
    for (int i = 0; i < valid.length; i++) {
      Files.write(path, Arrays.copyOf(valid, i));
      assertThat(file.read()).isEmpty();
      byte[] flipped = valid.clone();
      flipped[i] ^= 1;
      Files.write(path, flipped);
      assertThat(file.read()).isSubsetOf(node.member());
    }
  }
}
