package io.whence.service.topic;

import io.smallrye.mutiny.Uni;
import io.whence.log.leader.AppendBatch;
import io.whence.lookup.PartitionLookups;
import io.whence.record.RecordBatchBuilder;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallScope;
import io.whence.source.MetadataCheck;
import io.whence.source.SourceWriter;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendLimits;
import io.whence.v1.AppendRequest;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import java.util.List;

/** Handles the {@code check_writable} and {@code trial_batch} fields of DescribeTopic. */
final class WritableTopicCheck {
  private WritableTopicCheck() {}

  /** Fails unless the caller can append to the topic. Returns the fields to add to the response. */
  static Uni<DescribeTopicResponse> check(DescribeTopicRequest request, CallScope scope) {
    SourceWriter writer = scope.writer(request.getSource());
    // The topic may be new, and a producer that partitions by key needs its current partitions.
    return PartitionLookups.checkTopics(
            scope.source(request.getSource()),
            MetadataCheck.CURRENT,
            List.of(request.getTopic()),
            scope.brokerWait())
        .map(
            unused -> {
              DescribeTopicResponse.Builder response =
                  DescribeTopicResponse.newBuilder()
                      .putAllConfig(writer.fetchAppendSettings(request.getTopic()))
                      .setAppendLimits(limits(scope.limits()));
              if (request.hasTrialBatch()) {
                response.setTrialBatchBytes(encodedSize(request.getTrialBatch(), scope));
              }
              return response.build();
            });
  }

  private static int encodedSize(AppendEntry entry, CallScope scope) {
    AppendBatch batch =
        AppendBatches.of(AppendRequest.newBuilder().addEntries(entry).build(), scope.limits())
            .get(0);
    return RecordBatchBuilder.buildWithCreateTime(
            batch.records(), batch.codec(), scope.serverTimeMs())
        .limit();
  }

  private static AppendLimits limits(CallLimits limits) {
    return AppendLimits.newBuilder()
        .setMaxRequestBytes(limits.requestBytes())
        .setMaxRecordCount(limits.appendRecords())
        .setMaxEntryCount(limits.partitions())
        .build();
  }
}
