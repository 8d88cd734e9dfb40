package io.whence.service.lookup;

import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.Resolution;
import io.whence.service.request.Protos;
import io.whence.service.request.Target;
import io.whence.v1.PartitionError;
import io.whence.v1.TimestampAnswer;

/**
 * Converts the results of timestamp lookups to protobuf messages. Immutable.
 *
 * @param serverTimeMs the server's clock, in epoch milliseconds
 * @param stalenessMs the time since the replica that served the lookup was last known to be up to
 *     date with its leader
 */
public record TimestampProtos(long serverTimeMs, long stalenessMs) {

  public TimestampAnswer answer(int partition, Target target, Resolution resolution) {
    // The start_cut field means that deleted records could have changed the result.
    TimestampAnswer.Builder answer =
        TimestampAnswer.newBuilder()
            .setPartition(partition)
            .setOutcome(Protos.outcome(resolution.outcome()))
            .setBounds(Protos.bounds(resolution.bounds()))
            .setStartCut(resolution.affectedByDeletion())
            .setOrigin(Protos.origin(resolution.origin()))
            .setStalenessMs(stalenessMs);
    if (target.position() instanceof Position.AllAfter) {
      answer.setBoundaryOffset(resolution.boundaryOffset());
    }
    RecordStamp record = resolution.record();
    if (record != null) {
      answer
          .setRecord(Protos.record(record))
          .setFutureTimestamp(record.timestampMs() > serverTimeMs);
    }
    if (resolution.outcome() == Outcome.FOUND) {
      answer.setOffset(resolution.offset());
      if (target.timed() && record != null && record.hasTimestamp()) {
        answer.setDistanceMs(distance(record.timestampMs(), target.timestampMs()));
      }
    }
    return answer.build();
  }

  /** Returns whether records without a timestamp could have changed a target's result. */
  static boolean dependsOnTimestamps(Target target) {
    return target.timed() || target.position() instanceof Position.MaxTimestamp;
  }

  public static TimestampAnswer failed(int partition, PartitionError error) {
    return TimestampAnswer.newBuilder()
        .setPartition(partition)
        .setOutcome(io.whence.v1.Outcome.OUTCOME_FAILED)
        .setError(error)
        .build();
  }

  /**
   * Returns {@code timestampMs - targetMs}, clamped to the range of a long. The difference can
   * overflow, because a request that sets {@code allow_unusual_time} may use any long as its target
   * timestamp.
   */
  static long distance(long timestampMs, long targetMs) {
    long distance = timestampMs - targetMs;
    boolean overflow = ((timestampMs ^ targetMs) & (timestampMs ^ distance)) < 0;
    return overflow ? (timestampMs < targetMs ? Long.MIN_VALUE : Long.MAX_VALUE) : distance;
  }
}
