package io.whence.commit.kafka;

import io.whence.commit.Membership;
import io.whence.commit.Membership.Member;
import io.whence.commit.StopAdvice;
import io.whence.kafka.Deadline;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/**
 * Looks up a group's members to explain why the group coordinator rejected an offset change. The
 * lookup is needed because the coordinator's error does not list the members, and because the
 * coordinator returns the same error for a share group. Methods block until the brokers respond.
 * Thread-safe.
 */
final class GroupMembers {
  private final ReconnectingAdmin admin;

  GroupMembers(ReconnectingAdmin admin) {
    this.admin = admin;
  }

  private Membership describe(String group, Deadline deadline) {
    Membership membership =
        BrokerWait.block(
                Cancellation.NONE,
                wait -> new GroupDescriber(admin, deadline, wait).run(List.of(group)))
            .membership(group);
    membership.rejectShareGroup(group);
    return membership;
  }

  /**
   * Fails with {@code GROUP_ACTIVE} if there are members, or {@code UNSUPPORTED} for a share group.
   */
  void requireNoMembers(String group, Deadline deadline) {
    List<Member> members = describe(group, deadline).members();
    if (!members.isEmpty()) {
      throw activeGroupError(group, members);
    }
  }

  /**
   * Returns a client error that explains why the coordinator rejected a change with a membership
   * error such as UNKNOWN_MEMBER_ID. Returns empty if the group has no members.
   */
  Optional<WhenceException> explainRejection(String group, Deadline deadline) {
    try {
      Membership membership = describe(group, deadline);
      return membership.isInactive()
          ? Optional.empty()
          : Optional.of(activeGroupError(group, membership.members()));
    } catch (WhenceException e) {
      return Optional.of(e);
    } catch (KafkaException e) {
      return Optional.of(activeGroupError(group, List.of()));
    }
  }

  /**
   * Converts a membership error to a client error, even if the members have left in the meantime.
   */
  WhenceException activeGroupError(String group, Deadline deadline) {
    return explainRejection(group, deadline).orElseGet(() -> activeGroupError(group, List.of()));
  }

  static WhenceException activeGroupError(String group, List<Member> members) {
    String summary = members.isEmpty() ? "member list unavailable" : Membership.summary(members);
    return WhenceException.of(
        ErrorReason.GROUP_ACTIVE,
        "group '"
            + group
            + "' has active members that would overwrite the new offsets; stop them first: "
            + summary
            + StopAdvice.of(members),
        "group",
        group,
        "members",
        summary);
  }
}
