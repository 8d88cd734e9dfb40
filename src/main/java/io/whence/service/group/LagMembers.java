package io.whence.service.group;

import io.whence.commit.DescribedGroups;
import io.whence.commit.Membership;
import io.whence.lag.TopicLagSum.Assigned;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupLag;
import io.whence.v1.PartitionLag;
import java.util.List;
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

  private LagMembers(@Nullable Membership membership, @Nullable WhenceException failure) {
    this.membership = membership;
    this.failure = failure;
    this.owners = membership == null ? Map.of() : membership.owners();
  }

  static LagMembers of(String group, DescribedGroups described) {
    try {
      return new LagMembers(described.membership(group).orElse(null), null);
    } catch (WhenceException e) {
      return new LagMembers(null, e);
    }
  }

  /**
   * Returns the topics that are assigned to the group's members. Returns an empty list for a share
   * group, because share groups never commit offsets.
   */
  List<String> topics() {
    return isShareGroup()
        ? List.of()
        : owners.keySet().stream().map(TopicPartition::topic).distinct().toList();
  }

  Assigned assigned(TopicPartition partition) {
    if (membership == null || isShareGroup()) {
      return Assigned.UNKNOWN;
    }
    return owners.containsKey(partition) ? Assigned.YES : Assigned.NO;
  }

  private boolean isShareGroup() {
    return membership != null && membership.kind() == io.whence.commit.GroupKind.SHARE;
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
