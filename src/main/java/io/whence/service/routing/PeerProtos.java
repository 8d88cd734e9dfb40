package io.whence.service.routing;

import io.whence.model.ErrorReason;
import io.whence.model.Position;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.request.TopicIdCheck;
import io.whence.source.LogSource;
import io.whence.source.TopicInfo;
import io.whence.v1.EarliestPosition;
import io.whence.v1.LatestPosition;
import io.whence.v1.MaxTimestampPosition;
import io.whence.v1.PartitionError;
import io.whence.v1.TimePoint;
import io.whence.v1.peer.TopicRef;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Protobuf conversions shared by all requests to peers (other Whence nodes). */
public final class PeerProtos {
  private PeerProtos() {}

  public static TopicRef topic(TopicInfo topic) {
    return TopicRef.newBuilder()
        .setName(topic.name())
        .setId(topic.topicId().orElseThrow().toString())
        .build();
  }

  /**
   * Throws unless this node has the same topics, with the same IDs. Call this before and after
   * reading their logs.
   */
  public static void requireSameTopics(LogSource source, List<TopicRef> topics) {
    for (TopicRef topic : topics) {
      TopicIdCheck.require(source, topic.getName(), Optional.of(TopicId.parse(topic.getId())));
    }
  }

  public static TimePoint time(long epochMs) {
    return TimePoint.newBuilder().setEpochMs(epochMs).build();
  }

  /**
   * Converts a position to protobuf. Positions that only a Kafka broker can resolve are not
   * supported.
   */
  public static io.whence.v1.Position position(Position position) {
    io.whence.v1.Position.Builder proto = io.whence.v1.Position.newBuilder();
    if (position instanceof Position.AtOrAfter timed) {
      proto.setAtOrAfter(time(timed.targetTimestampMs()));
    } else if (position instanceof Position.AtOrBefore timed) {
      proto.setAtOrBefore(time(timed.targetTimestampMs()));
    } else if (position instanceof Position.AllAfter timed) {
      proto.setAllAfter(time(timed.targetTimestampMs()));
    } else if (position instanceof Position.Earliest) {
      proto.setEarliest(EarliestPosition.getDefaultInstance());
    } else if (position instanceof Position.Latest) {
      proto.setLatest(LatestPosition.getDefaultInstance());
    } else if (position instanceof Position.MaxTimestamp) {
      proto.setMaxTimestamp(MaxTimestampPosition.getDefaultInstance());
    } else {
      throw new IllegalArgumentException("only brokers resolve " + position);
    }
    return proto.build();
  }

  /**
   * Returns the error for a lookup that received no response from any peer and may not fall back to
   * the brokers ({@code local_only}).
   */
  public static WhenceException noReplica(TopicPartition partition) {
    return unavailable(
        partition, "has no reachable replica; run 'whence nodes' to check the nodes");
  }

  static WhenceException unavailable(TopicPartition partition, String problem) {
    return WhenceException.of(
        ErrorReason.LEADER_UNAVAILABLE,
        "partition " + partition.partition() + " of topic '" + partition.topic() + "' " + problem,
        "topic",
        partition.topic(),
        "partition",
        partition.partition());
  }

  static WhenceException failure(PartitionError error) {
    ErrorReason reason =
        Stream.of(ErrorReason.values())
            .filter(candidate -> CallErrors.proto(candidate) == error.getReason())
            .findFirst()
            .orElse(ErrorReason.INTERNAL);
    return WhenceException.withMetadata(reason, error.getMessage(), error.getMetadataMap());
  }
}
