package io.whence.service.group;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitResult;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallScope;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitOutcome;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;

/** Lists per-group commit results in the order of the request's entries. Immutable. */
final class CommitResponses {
  private static final List<io.whence.commit.CommitOutcome> OUTCOMES =
      List.of(io.whence.commit.CommitOutcome.values());

  private final CommitOffsetRequest request;
  private final CallScope scope;
  private final String source;
  private final CommitBatches batches;

  CommitResponses(
      CommitOffsetRequest request, CallScope scope, String source, CommitBatches batches) {
    this.request = request;
    this.scope = scope;
    this.source = source;
    this.batches = batches;
  }

  /**
   * Builds a {@link CommitOffsetResponse}. A batch contains the request's entries for one group,
   * and {@code groupResults} has one element per batch, in the same order.
   */
  CommitOffsetResponse build(List<GroupCommitResult> groupResults) {
    CommitOffsetResponse.Builder response = CommitOffsetResponse.newBuilder().setSource(source);
    int[] nextEntryInBatch = new int[groupResults.size()];
    for (int i = 0; i < request.getEntriesCount(); i++) {
      int batchIndex = batches.batchIndexOf(i);
      CommitBatches.Batch batch = batches.all().get(batchIndex);
      int entryIndex = nextEntryInBatch[batchIndex]++;
      response.addResults(
          toProto(
              batch.group(),
              batch.entries().get(entryIndex),
              groupResults.get(batchIndex).results().get(entryIndex)));
    }
    return response
        .setServerTimeMs(scope.serverTimeMs())
        .setReplayed(groupResults.stream().anyMatch(GroupCommitResult::replayed))
        .addAllWarnings(scope.groupOffsets(scope.source(source)).commitWarnings())
        .build();
  }

  /**
   * Records commit outcomes in metrics, except for a dry run. The results of a duplicate request,
   * which repeat those of the original request, are counted as "replayed".
   */
  void recordMetrics(List<GroupCommitResult> groupResults) {
    if (request.getDryRun()) {
      return;
    }
    int[] outcomeCounts = new int[OUTCOMES.size()];
    EnumMap<ErrorReason, Integer> failureCounts = new EnumMap<>(ErrorReason.class);
    int replayedCount = 0;
    for (GroupCommitResult group : groupResults) {
      if (group.replayed()) {
        replayedCount += group.results().size();
        continue;
      }
      for (CommitResult result : group.results()) {
        WhenceException error = result.error();
        if (error == null) {
          outcomeCounts[result.outcome().ordinal()]++;
        } else {
          failureCounts.merge(error.reason(), 1, Integer::sum);
        }
      }
    }
    OUTCOMES.stream()
        .filter(outcome -> outcomeCounts[outcome.ordinal()] > 0)
        .forEach(outcome -> recordCommitCount(outcome, outcomeCounts[outcome.ordinal()]));
    failureCounts.forEach(this::recordCommitCount);
    if (replayedCount > 0) {
      scope.listener().onCommits("replayed", replayedCount);
    }
  }

  private void recordCommitCount(Enum<?> result, int count) {
    scope.listener().onCommits(result.name().toLowerCase(Locale.ROOT), count);
  }

  private static io.whence.v1.CommitResult toProto(
      String group, CommitEntry entry, CommitResult result) {
    io.whence.v1.CommitResult.Builder proto =
        io.whence.v1.CommitResult.newBuilder()
            .setGroup(group)
            .setTopic(entry.partition().topic())
            .setPartition(entry.partition().partition())
            .setOutcome(toProto(result.outcome()));
    result.offsetBefore().ifPresent(proto::setOffsetBefore);
    result.offsetNow().ifPresent(proto::setOffsetNow);
    result.failure().map(CallErrors::partitionError).ifPresent(proto::setError);
    return proto.build();
  }

  private static CommitOutcome toProto(io.whence.commit.CommitOutcome outcome) {
    return switch (outcome) {
      case COMMITTED -> CommitOutcome.COMMIT_OUTCOME_COMMITTED;
      case UNCHANGED -> CommitOutcome.COMMIT_OUTCOME_UNCHANGED;
      case NOT_APPLIED -> CommitOutcome.COMMIT_OUTCOME_NOT_APPLIED;
      case FAILED -> CommitOutcome.COMMIT_OUTCOME_FAILED;
    };
  }
}
