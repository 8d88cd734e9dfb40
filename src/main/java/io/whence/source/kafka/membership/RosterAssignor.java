package io.whence.source.kafka.membership;

import io.whence.model.FailureText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.jspecify.annotations.Nullable;

/**
 * A partition assignor that assigns no partitions and instead sends every member the {@link
 * Roster}, which lists the nodes of the Whence cluster, as user data. KafkaConsumer instantiates it
 * by reflection.
 */
public final class RosterAssignor implements ConsumerPartitionAssignor, Configurable {
  /** The consumer setting that holds the {@link GroupSession.Listener}. */
  static final String LISTENER = "whence.membership.listener";

  private GroupSession.@Nullable Listener listener;

  @Override
  public void configure(Map<String, ?> settings) {
    listener = (GroupSession.Listener) settings.get(LISTENER);
  }

  @Override
  public String name() {
    return "whence";
  }

  @Override
  public ByteBuffer subscriptionUserData(Set<String> topics) {
    return ByteBuffer.wrap(GroupCodec.encode(Objects.requireNonNull(listener).candidate()));
  }

  @Override
  public GroupAssignment assign(Cluster metadata, GroupSubscription group) {
    Map<String, Candidate> candidates = new HashMap<>();
    Map<String, Assignment> assignments = new HashMap<>();
    group
        .groupSubscription()
        .forEach(
            (id, subscription) -> {
              try {
                candidates.put(id, GroupCodec.decodeCandidate(subscription.userData()));
              } catch (IOException e) {
                assignments.put(id, assignment(GroupCodec.encode(incompatibleFormatRejection(e))));
              }
            });
    Admission admission = new Admission(candidates.values());
    byte[] roster = GroupCodec.encode(admission.roster());
    candidates.forEach(
        (id, candidate) ->
            assignments.put(
                id,
                assignment(
                    admission
                        .rejection(candidate)
                        .map(Roster::rejected)
                        .map(GroupCodec::encode)
                        .orElse(roster))));
    return new GroupAssignment(assignments);
  }

  private static Assignment assignment(byte[] roster) {
    return new Assignment(List.of(), ByteBuffer.wrap(roster));
  }

  @Override
  public void onAssignment(Assignment assignment, ConsumerGroupMetadata metadata) {
    Roster roster;
    try {
      roster = GroupCodec.decodeRoster(assignment.userData());
    } catch (IOException e) {
      roster = incompatibleFormatRejection(e);
    }
    Objects.requireNonNull(listener).assigned(roster);
  }

  private static Roster incompatibleFormatRejection(IOException cause) {
    return Roster.rejected(
        "this node and the group leader use different formats ("
            + FailureText.of(cause)
            + "); run the same release on all nodes");
  }
}
