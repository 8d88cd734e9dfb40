package io.whence.service.topic;

import io.whence.model.Failures;
import io.whence.model.TopicPartition;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.QueryChecks;
import io.whence.source.SourceWriter;
import io.whence.v1.TrimEntry;
import io.whence.v1.TrimLogRequest;
import io.whence.v1.TrimLogResponse;
import io.whence.v1.TrimResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Handles the TrimLog RPC, which advances log start offsets, like Kafka's DeleteRecords. */
public final class TrimHandler {
  private TrimHandler() {}

  public static TrimLogResponse trim(TrimLogRequest request, CallScope scope) {
    validate(request, scope.limits());
    SourceWriter writer = scope.writer(request.getSource());
    scope.listener().onPartitions(scope.rpc(), request.getEntriesCount());
    TrimLogResponse.Builder response = TrimLogResponse.newBuilder();
    List<CompletableFuture<Long>> outcomes =
        writer.trim(
            request.getEntriesList().stream().map(TrimHandler::toTrim).toList(),
            scope.cancellation());
    for (int i = 0; i < outcomes.size(); i++) {
      response.addResults(result(request.getEntries(i), outcomes.get(i), scope));
    }
    // Respond only after every reachable Whence node has applied the new log start offsets.
    ChangeBarrier.TRIMMED.await(response.build(), scope.source(request.getSource()), scope);
    return response.build();
  }

  private static void validate(TrimLogRequest request, CallLimits limits) {
    QueryChecks.requireNonEmpty(request.getEntriesList(), "entries");
    PartitionBudget budget = new PartitionBudget(limits.partitions(), "entries");
    for (int i = 0; i < request.getEntriesCount(); i++) {
      TrimEntry entry = request.getEntries(i);
      FieldPath field = FieldPath.of("entries", i);
      budget.add(1, field);
      QueryChecks.requireTopic(entry.getTopic(), field);
      QueryChecks.requirePartition(entry.getPartition(), field.child("partition"));
      if (!entry.hasBeforeOffset()) {
        throw BadRequests.missing(field.child("before_offset"), "specify the new log start offset");
      }
      QueryChecks.requireOffset(entry.getBeforeOffset(), field.child("before_offset"));
    }
  }

  private static TrimResult result(
      TrimEntry entry, CompletableFuture<Long> outcome, CallScope scope) {
    TrimResult.Builder result =
        TrimResult.newBuilder().setTopic(entry.getTopic()).setPartition(entry.getPartition());
    try {
      return result.setLogStartOffset(outcome.join()).build();
    } catch (CompletionException e) {
      scope.cancellation().check();
      return result
          .setError(
              PartitionGuard.error(
                  scope, entry.getTopic(), entry.getPartition(), Failures.unwrap(e)))
          .build();
    }
  }

  private static SourceWriter.Trim toTrim(TrimEntry entry) {
    return new SourceWriter.Trim(
        new TopicPartition(entry.getTopic(), entry.getPartition()), entry.getBeforeOffset());
  }
}
