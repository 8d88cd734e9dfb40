package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.Group;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.reset.ResetTarget;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.Rounding;
import io.whence.service.request.TimePoints;
import io.whence.source.LogSource;
import io.whence.v1.PartitionOffset;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.ResetToOffsets;
import io.whence.v1.ResetToSourceGroup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Validates the target of a PlanReset request, which specifies where a group's offsets should move,
 * and converts it from protobuf.
 */
final class ResetTargets {
  private static final FieldPath TARGET = FieldPath.of("target");

  private ResetTargets() {}

  /**
   * Validates and converts the target. If the target copies another group's offsets, also fetches
   * that group.
   */
  static Uni<ResetTarget> of(PlanResetRequest request, TimePoints times, CallScope scope) {
    io.whence.v1.ResetTarget target = request.getTarget();
    return switch (target.getKindCase()) {
      case AT_OR_AFTER ->
          completedUni(
              new ResetTarget.AtOrAfter(
                  times.epochMs(target.getAtOrAfter(), Rounding.UP, TARGET.child("at_or_after"))));
      case EARLIEST -> completedUni(new ResetTarget.Earliest());
      case LATEST -> completedUni(new ResetTarget.Latest());
      case MAX_TIMESTAMP -> completedUni(new ResetTarget.MaxTimestamp());
      case OFFSET -> completedUni(offset(target.getOffset()));
      case SHIFT_BY -> completedUni(shift(target.getShiftBy()));
      case CURRENT -> completedUni(new ResetTarget.Current());
      case GROUP -> {
        GroupChecks.requireGroup(target.getGroup(), TARGET.child("group"));
        yield fetchGroup(scope.source(request.getSource()), target.getGroup(), scope)
            .map(group -> new ResetTarget.OfGroup(requireOffsets(group, "target.group")));
      }
      case SOURCE_GROUP -> sourceGroup(request, scope);
      case OFFSETS -> completedUni(offsets(target.getOffsets()));
      case KIND_NOT_SET ->
          throw BadRequests.missing(
              TARGET,
              "specify one of at_or_after, earliest, latest, max_timestamp, offset, shift_by, current,"
                  + " group, offsets or source_group");
    };
  }

  private static Uni<ResetTarget> completedUni(ResetTarget target) {
    return Uni.createFrom().item(target);
  }

  /** Fetches a group. An unknown group is returned without offsets. */
  static Uni<Group> fetchGroup(LogSource source, String name, CallScope scope) {
    return scope
        .groupOffsets(source)
        .fetch(List.of(name), scope.brokerWait())
        .map(fetched -> fetched.group(name).orElseGet(() -> Group.empty(name)));
  }

  /**
   * Requires that the group being copied has offsets. If it has none, its name is probably
   * misspelled.
   */
  private static Group requireOffsets(Group group, String field) {
    if (group.isEmpty()) {
      String name = BadRequests.truncateForDisplay(group.name());
      throw WhenceException.of(
          ErrorReason.UNKNOWN_GROUP,
          field + ": group '" + name + "' has no committed offsets; check its name",
          "group",
          name);
    }
    return group;
  }

  private static Uni<ResetTarget> sourceGroup(PlanResetRequest request, CallScope scope) {
    ResetToSourceGroup target = request.getTarget().getSourceGroup();
    FieldPath field = TARGET.child("source_group").child("source");
    if (target.getSource().isEmpty()) {
      throw BadRequests.missing(field, "specify the source to copy from");
    }
    GroupChecks.requireKafkaString(target.getGroup(), TARGET.child("source_group").child("group"));
    LogSource sourceToCopyFrom = scope.source(target.getSource());
    if (sourceToCopyFrom.name().equals(scope.source(request.getSource()).name())) {
      throw BadRequests.invalid(
          field,
          target.getSource(),
          "is the source being reset; use target.group to copy offsets within a source, or configure the cluster as two sources of a server to move a group between its topics");
    }
    String name = target.getGroup().isEmpty() ? request.getGroup() : target.getGroup();
    return fetchGroup(sourceToCopyFrom, name, scope)
        .map(
            group ->
                MirrorTopics.target(
                    target, sourceToCopyFrom, requireOffsets(group, "target.source_group.group")));
  }

  private static ResetTarget offset(long offset) {
    QueryChecks.requireOffset(offset, TARGET.child("offset"));
    return new ResetTarget.Offset(offset);
  }

  private static ResetTarget shift(long distance) {
    if (distance == 0) {
      throw BadRequests.invalid(
          TARGET.child("shift_by"),
          distance,
          "must not be 0; use target.current to keep the offsets");
    }
    return new ResetTarget.ShiftBy(distance);
  }

  private static ResetTarget offsets(ResetToOffsets target) {
    FieldPath field = TARGET.child("offsets");
    if (target.getOffsetsCount() == 0) {
      throw BadRequests.missing(field.child("offsets"), "specify at least one");
    }
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (int i = 0; i < target.getOffsetsCount(); i++) {
      PartitionOffset requested = target.getOffsets(i);
      FieldPath offsetField = field.child("offsets", i);
      QueryChecks.requireTopic(requested.getTopic(), offsetField);
      QueryChecks.requirePartition(requested.getPartition(), offsetField.child("partition"));
      QueryChecks.requireOffset(requested.getOffset(), offsetField.child("offset"));
      TopicPartition partition = new TopicPartition(requested.getTopic(), requested.getPartition());
      if (offsets.put(partition, requested.getOffset()) != null) {
        throw ResetPartitions.duplicatePartitionError(offsetField, partition);
      }
    }
    return new ResetTarget.Offsets(offsets);
  }
}
