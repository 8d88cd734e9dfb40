package io.whence.service.group;

import com.google.protobuf.ByteString;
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

/** Restores request order to per-group commit results. Thread safety: immutable. */
final class CommitAnswers {
  private static final List<io.whence.commit.CommitOutcome> OUTCOMES =
      List.of(io.whence.commit.CommitOutcome.values());

  private final CommitOffsetRequest request;
  private final CallScope scope;
  private final String source;
  private final CommitBatches batches;

  CommitAnswers(
      CommitOffsetRequest request, CallScope scope, String source, CommitBatches batches) {
    this.request = request;
    this.scope = scope;
    this.source = source;
    this.batches = batches;
  }

  /** {@code groups} has one element per batch, in order. */
  CommitOffsetResponse response(List<GroupAnswer> groups) {
    CommitOffsetResponse.Builder response =
        CommitOffsetResponse.newBuilder()
            .setSource(source)
            .addAllWarnings(scope.groupOffsets(scope.source(source)).commitWarnings())
            .setServerTimeMs(scope.serverTimeMs())
            .setReplayed(groups.stream().anyMatch(GroupAnswer::replayed));
    int[] next = new int[groups.size()];
    ResultBuilder results = new ResultBuilder();
    for (int i = 0; i < request.getEntriesCount(); i++) {
      int number = batches.batchOf(i);
      CommitBatches.Batch batch = batches.all().get(number);
      int at = next[number]++;
      response.addResults(
          results.build(
              batch.group(), batch.entries().get(at), groups.get(number).results().get(at)));
    }
    return response.build();
  }

  /** Records commit outcomes in metrics, except for a dry run. */
  void count(List<GroupAnswer> groups) {
    if (request.getDryRun()) {
      return;
    }
    int[] outcomes = new int[OUTCOMES.size()];
    EnumMap<ErrorReason, Integer> failures = new EnumMap<>(ErrorReason.class);
    int replayed = 0;
    for (GroupAnswer group : groups) {
      if (group.replayed()) {
        replayed += group.results().size();
        continue;
      }
      for (CommitResult result : group.results()) {
        WhenceException error = result.error();
        if (error == null) {
          outcomes[result.outcome().ordinal()]++;
        } else {
          failures.merge(error.reason(), 1, Integer::sum);
        }
      }
    }
    OUTCOMES.stream()
        .filter(outcome -> outcomes[outcome.ordinal()] > 0)
        .forEach(outcome -> report(outcome, outcomes[outcome.ordinal()]));
    failures.forEach(this::report);
    if (replayed > 0) {
      scope.listener().onCommits("replayed", replayed);
    }
  }

  private void report(Enum<?> result, int count) {
    scope.listener().onCommits(result.name().toLowerCase(Locale.ROOT), count);
  }

  /** Encodes a group or topic name once for a run of results, instead of twice per result. */
  private static final class ResultBuilder {
    private final io.whence.v1.CommitResult.Builder answer = io.whence.v1.CommitResult.newBuilder();
    private String group = "";
    private String topic = "";

    io.whence.v1.CommitResult build(String groupName, CommitEntry entry, CommitResult result) {
      if (!groupName.equals(group)) {
        group = groupName;
        answer.setGroupBytes(ByteString.copyFromUtf8(group));
      }
      if (!entry.partition().topic().equals(topic)) {
        topic = entry.partition().topic();
        answer.setTopicBytes(ByteString.copyFromUtf8(topic));
      }
      answer.setPartition(entry.partition().partition()).setOutcome(outcome(result.outcome()));
      answer.clearOffsetBefore().clearOffsetNow().clearError();
      if (result.before() >= 0) {
        answer.setOffsetBefore(result.before());
      }
      if (result.now() >= 0) {
        answer.setOffsetNow(result.now());
      }
      WhenceException error = result.error();
      if (error != null) {
        answer.setError(CallErrors.partitionError(error));
      }
      return answer.build();
    }
  }

  private static CommitOutcome outcome(io.whence.commit.CommitOutcome outcome) {
    return switch (outcome) {
      case COMMITTED -> CommitOutcome.COMMIT_OUTCOME_COMMITTED;
      case UNCHANGED -> CommitOutcome.COMMIT_OUTCOME_UNCHANGED;
      case NOT_APPLIED -> CommitOutcome.COMMIT_OUTCOME_NOT_APPLIED;
      case FAILED -> CommitOutcome.COMMIT_OUTCOME_FAILED;
    };
  }
}
