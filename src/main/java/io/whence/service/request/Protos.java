package io.whence.service.request;

import io.whence.model.LogBounds;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.source.PartitionLogs;
import io.whence.v1.IsolationLevel;
import io.whence.v1.OffsetRange;
import io.whence.v1.RecordInfo;
import java.util.function.LongConsumer;

/** Conversions between model and protobuf values. */
public final class Protos {
  private Protos() {}

  public static io.whence.model.IsolationLevel isolation(IsolationLevel level, int number) {
    return switch (level) {
      case ISOLATION_LEVEL_UNSPECIFIED, ISOLATION_LEVEL_READ_UNCOMMITTED ->
          io.whence.model.IsolationLevel.READ_UNCOMMITTED;
      case ISOLATION_LEVEL_READ_COMMITTED -> io.whence.model.IsolationLevel.READ_COMMITTED;
      case UNRECOGNIZED ->
          throw BadRequests.invalid(
              FieldPath.of("isolation_level"), number, number + " is not a valid isolation level");
    };
  }

  public static io.whence.v1.Outcome outcome(Outcome outcome) {
    return switch (outcome) {
      case FOUND -> io.whence.v1.Outcome.OUTCOME_FOUND;
      case AFTER_END -> io.whence.v1.Outcome.OUTCOME_AFTER_END;
      case BEFORE_START -> io.whence.v1.Outcome.OUTCOME_BEFORE_START;
      case EMPTY -> io.whence.v1.Outcome.OUTCOME_EMPTY;
      case NO_TIMESTAMP -> io.whence.v1.Outcome.OUTCOME_NO_TIMESTAMP;
      case NONE_IN_WINDOW -> io.whence.v1.Outcome.OUTCOME_NONE_IN_WINDOW;
    };
  }

  public static io.whence.v1.Origin origin(Origin origin) {
    return switch (origin) {
      case MEMORY -> io.whence.v1.Origin.ORIGIN_MEMORY;
      case LOG_SCAN -> io.whence.v1.Origin.ORIGIN_LOG_SCAN;
      case BROKER -> io.whence.v1.Origin.ORIGIN_BROKER;
      case PEER -> io.whence.v1.Origin.ORIGIN_PEER;
    };
  }

  public static io.whence.v1.LogBounds bounds(LogBounds bounds) {
    return io.whence.v1.LogBounds.newBuilder()
        .setLogStartOffset(bounds.logStartOffset())
        .setEndOffset(bounds.endOffset())
        .build();
  }

  public static OffsetRange range(io.whence.model.OffsetRange range) {
    return OffsetRange.newBuilder()
        .setStartOffset(range.startOffset())
        .setEndOffset(range.endOffset())
        .build();
  }

  public static RecordInfo record(RecordStamp stamp) {
    RecordInfo.Builder info =
        RecordInfo.newBuilder()
            .setOffset(stamp.offset())
            .setTimestampType(timestampType(stamp.timestampType()));
    if (stamp.hasTimestamp()) {
      info.setTimestampMs(stamp.timestampMs());
    }
    stamp.leaderEpoch().ifPresent(info::setLeaderEpoch);
    return info.build();
  }

  public static io.whence.v1.TimestampType timestampType(TimestampType type) {
    return switch (type) {
      case CREATE_TIME -> io.whence.v1.TimestampType.TIMESTAMP_TYPE_CREATE_TIME;
      case LOG_APPEND_TIME -> io.whence.v1.TimestampType.TIMESTAMP_TYPE_LOG_APPEND_TIME;
      case UNKNOWN -> io.whence.v1.TimestampType.TIMESTAMP_TYPE_UNSPECIFIED;
    };
  }

  /**
   * Sets an optional protobuf field to an age in milliseconds. Leaves the field unset if the age is
   * {@link PartitionLogs#NO_AGE}.
   */
  public static void setAge(long ageMs, LongConsumer setter) {
    if (ageMs != PartitionLogs.NO_AGE) {
      setter.accept(ageMs);
    }
  }
}
