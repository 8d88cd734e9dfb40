package io.whence.service.group;

import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.reset.AppliedReset;
import io.whence.reset.PlanOutcome;
import io.whence.reset.PlannedOffset;
import io.whence.reset.PlannedReset;
import io.whence.reset.ResetEffect;
import io.whence.service.call.CallErrors;
import io.whence.service.request.Protos;

/** Converts planned and applied resets to protobuf. */
final class PlanProtos {
  private PlanProtos() {}

  static io.whence.v1.PlannedReset planned(PlannedReset reset) {
    io.whence.v1.PlannedReset.Builder proto =
        io.whence.v1.PlannedReset.newBuilder()
            .setTopic(reset.partition().topic())
            .setPartition(reset.partition().partition())
            .setOutcome(outcome(reset.outcome()))
            .setReason(reset.reason())
            .addAllWarnings(reset.warnings());
    reset.offsetBefore().ifPresent(proto::setOffsetBefore);
    addPosition(reset, proto);
    ResetEffect effect = reset.effect();
    if (effect != null && effect.recordsSkipped() != UnreadRecords.UNCOUNTED) {
      proto.setRecordsSkipped(effect.recordsSkipped());
    }
    if (effect != null && effect.recordsReplayed() != UnreadRecords.UNCOUNTED) {
      proto.setRecordsReplayed(effect.recordsReplayed());
    }
    reset.timeDistanceMs().ifPresent(proto::setTimeDistanceMs);
    WhenceException error = reset.error();
    if (error != null) {
      proto.setError(CallErrors.partitionError(error));
    }
    return proto.build();
  }

  private static void addPosition(PlannedReset reset, io.whence.v1.PlannedReset.Builder proto) {
    LogBounds bounds = reset.bounds();
    if (bounds != null) {
      proto.setBounds(Protos.bounds(bounds));
    }
    PlannedOffset planned = reset.target();
    if (planned != null) {
      proto.setPlannedOffset(planned.offset());
      RecordStamp record = planned.record();
      if (record != null) {
        proto.setRecord(Protos.record(record));
      }
    }
  }

  static io.whence.v1.AppliedReset applied(AppliedReset reset) {
    io.whence.v1.AppliedReset.Builder proto =
        io.whence.v1.AppliedReset.newBuilder()
            .setTopic(reset.partition().topic())
            .setPartition(reset.partition().partition())
            .setOffsetAfter(reset.after());
    reset.offsetBefore().ifPresent(proto::setOffsetBefore);
    return proto.build();
  }

  private static io.whence.v1.PlanOutcome outcome(PlanOutcome outcome) {
    return switch (outcome) {
      case MOVE -> io.whence.v1.PlanOutcome.PLAN_OUTCOME_MOVE;
      case UNCHANGED -> io.whence.v1.PlanOutcome.PLAN_OUTCOME_UNCHANGED;
      case FALLBACK -> io.whence.v1.PlanOutcome.PLAN_OUTCOME_FALLBACK;
      case SKIP -> io.whence.v1.PlanOutcome.PLAN_OUTCOME_SKIP;
      case FAILED -> io.whence.v1.PlanOutcome.PLAN_OUTCOME_FAILED;
    };
  }
}
