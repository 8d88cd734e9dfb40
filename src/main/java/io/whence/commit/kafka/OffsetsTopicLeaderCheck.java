package io.whence.commit.kafka;

import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Checks that every partition of the offsets topic has a leader, in order to detect an incomplete
 * ListGroups result. A broker lists only the groups in the partitions of {@code __consumer_offsets}
 * that it leads, so the groups in a leaderless partition are silently missing. Thread-safe.
 */
final class OffsetsTopicLeaderCheck {
  private final ReconnectingAdmin admin;
  private final GroupFailures failures;
  private final String source;

  OffsetsTopicLeaderCheck(ReconnectingAdmin admin, GroupFailures failures, String source) {
    this.admin = admin;
    this.failures = failures;
    this.source = source;
  }

  /**
   * Returns an error if the response to {@link #describe} shows that the group listing may be
   * incomplete.
   */
  Optional<WhenceException> failure(KafkaFuture<TopicDescription> response) {
    try {
      return leaderlessFailure(AdminFutures.result(response));
    } catch (UnknownTopicOrPartitionException | AuthorizationException e) {
      return Optional.empty(); // No group has committed yet, or the Describe ACL is missing.
    } catch (RuntimeException e) {
      return Optional.of(failures.toClusterError(e));
    }
  }

  /** Requests the current leaders of the offsets topic. */
  KafkaFuture<TopicDescription> describe(Deadline deadline) {
    var options = new DescribeTopicsOptions().timeoutMs(deadline.remainingMs());
    return Objects.requireNonNull(
        admin.topics().describe(List.of(OffsetsHistory.TOPIC), options).get(OffsetsHistory.TOPIC),
        "the requested topic");
  }

  private Optional<WhenceException> leaderlessFailure(TopicDescription topic) {
    long count =
        topic.partitions().stream()
            .filter(partition -> partition.leader() == null || partition.leader().isEmpty())
            .count();
    if (count == 0) {
      return Optional.empty();
    }
    return Optional.of(
        WhenceException.of(
            ErrorReason.LEADER_UNAVAILABLE,
            count
                + " of "
                + topic.partitions().size()
                + " partitions of "
                + OffsetsHistory.TOPIC
                + " have no leader, so their groups cannot be listed; retry later",
            "source",
            source));
  }
}
