package io.whence.cli.histogram;

import com.google.protobuf.util.Timestamps;
import io.grpc.Status;
import io.whence.cli.options.Client;
import io.whence.cli.options.Window;
import io.whence.cli.output.CallFailedException;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.MaxTimestampPosition;
import io.whence.v1.PartitionDescription;
import io.whence.v1.Position;
import io.whence.v1.RecordInfo;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampHealth;
import java.util.stream.LongStream;

/**
 * Resolves {@code --from earliest} and {@code --to latest} to the topic's smallest and largest
 * timestamps, because a histogram needs a finite time range.
 */
record HistogramTimeRange(Client client, GetHistogramRequest.Builder request) {
  /**
   * Sets the request's time range. If the topic has no timestamps, {@code earliest} and {@code
   * latest} are replaced with the current time.
   */
  GetHistogramRequest apply(Window window) {
    request
        .setFrom(window.from())
        .setTo(window.to())
        .setAllowUnusualTime(window.allowUnusualTime());
    long nowMs = System.currentTimeMillis();
    if (window.startsAtEarliest()) {
      request.setFrom(timePoint(minTimestampCandidates().min().orElse(nowMs - 1)));
    }
    if (window.endsAtLatest()) {
      Position maxTimestampPosition =
          Position.newBuilder().setMaxTimestamp(MaxTimestampPosition.getDefaultInstance()).build();
      request.setTo(
          timePoint(
              Math.min(
                      Long.MAX_VALUE - 1,
                      lookUpTimestamps(maxTimestampPosition).max().orElse(nowMs))
                  + 1));
    }
    return request.build();
  }

  /**
   * Returns candidates for the topic's smallest timestamp: the smallest timestamp in each
   * partition's time index, and the timestamp of each partition's first record. An unindexed record
   * may have an even smaller timestamp. That inaccuracy is acceptable, because buckets that cover
   * unindexed records are marked as incomplete.
   */
  private LongStream minTimestampCandidates() {
    DescribeTopicRequest describeRequest =
        DescribeTopicRequest.newBuilder()
            .setSource(request.getSource())
            .setTopic(request.getTopic())
            .addAllPartitions(request.getPartitionsList())
            .build();
    LongStream indexedMinTimestamps =
        client.log(log -> log.describeTopic(describeRequest)).getPartitionsList().stream()
            .map(PartitionDescription::getTimestamps)
            .filter(TimestampHealth::hasMinTimestampMs)
            .mapToLong(TimestampHealth::getMinTimestampMs);
    TimePoint epoch = TimePoint.newBuilder().setTimestamp(Timestamps.EPOCH).build();
    return LongStream.concat(
        indexedMinTimestamps, lookUpTimestamps(Position.newBuilder().setAtOrAfter(epoch).build()));
  }

  private LongStream lookUpTimestamps(Position position) {
    ResolveTimestampRequest.Builder lookup =
        ResolveTimestampRequest.newBuilder()
            .setSource(request.getSource())
            .setIsolationLevel(request.getIsolationLevel());
    lookup
        .addQueriesBuilder()
        .setTopic(request.getTopic())
        .addAllPartitions(request.getPartitionsList())
        .setPosition(position);
    return client.resolver(stub -> stub.resolveTimestamp(lookup.build())).getResultsList().stream()
        .flatMap(result -> result.getAnswersList().stream())
        .map(this::recordOrThrow)
        .filter(RecordInfo::hasTimestampMs)
        .mapToLong(RecordInfo::getTimestampMs);
  }

  /**
   * Returns the record that the lookup found in one partition. Throws if the lookup failed, because
   * a time range computed from only the other partitions could silently omit records.
   */
  private RecordInfo recordOrThrow(TimestampAnswer answer) {
    if (answer.hasError()) {
      String problem =
          "cannot find the time range of %s partition %s: %s; to avoid this lookup, specify times for --from and --to"
              .formatted(request.getTopic(), answer.getPartition(), answer.getError().getMessage());
      Status status =
          answer.getError().getRetriable() ? Status.UNKNOWN : Status.FAILED_PRECONDITION;
      throw new CallFailedException(
          client.server(), status.withDescription(problem).asRuntimeException());
    }
    return answer.getRecord();
  }

  static TimePoint timePoint(long epochMs) {
    return TimePoint.newBuilder().setEpochMs(epochMs).build();
  }
}
