package io.whence.service.group;

import io.whence.commit.DescribedGroups;
import io.whence.commit.Membership;
import io.whence.lag.Assignments;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupLag;
import io.whence.v1.PartitionLag;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adds a group's membership information to a lag response. If the group could not be described,
 * adds the error instead. Immutable.
 */
final class LagMembers {
  private final @Nullable Membership membership;
  private final @Nullable WhenceException failure;
  private final Map<TopicPartition, Membership.Member> owners;
  private final Assignments assignments;

  private LagMembers(@Nullable Membership membership, @Nullable WhenceException failure) {
    this.membership = membership;
    this.failure = failure;
    this.owners = membership == null ? Map.of() : membership.owners();
    this.assignments = membership == null ? Assignments.UNKNOWN : Assignments.of(membership);
  }

  static LagMembers of(String group, DescribedGroups described) {
    try {
      return new LagMembers(described.membership(group).orElse(null), null);
    } catch (WhenceException e) {
      return new LagMembers(null, e);
    }
  }

  Assignments assignments() {
    return assignments;
  }

  void addTo(GroupLag.Builder result) {
    if (failure != null) {
      result.setMembersError(CallErrors.partitionError(failure));
    } else if (membership != null) {
      result
          .setKind(GroupKind.valueOf("GROUP_KIND_" + membership.kind().name()))
          .setState(MembershipProtos.state(membership.state()))
          .setMemberCount(membership.members().size());
    }
  }

  void addTo(PartitionLag.Builder result, TopicPartition partition) {
    Membership.Member owner = owners.get(partition);
    if (owner != null) {
      result.setMemberId(owner.id()).setClientId(owner.clientId()).setHost(owner.host());
    }
  }
}
