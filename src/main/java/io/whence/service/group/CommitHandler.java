package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.ChangeCause;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.model.ErrorReason;
import io.whence.model.Failures;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallScope;
import io.whence.source.LogSource;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;

/**
 * Handles one CommitOffset call, with one commit per group. Each group can fail on its own, during
 * validation or while being written. If all groups fail, nothing was committed and the call fails.
 * Immutable.
 */
public final class CommitHandler {
  /**
   * When a commit is rejected, the group's current offsets are normally read back for the response.
   * After these errors the read is skipped, because it would block for the same reason as the
   * commit.
   */
  private static final Set<ErrorReason> SKIP_READ_BACK =
      EnumSet.of(
          ErrorReason.LEADER_UNAVAILABLE,
          ErrorReason.OVERLOADED,
          ErrorReason.DEADLINE_EXCEEDED,
          ErrorReason.DRAINING);

  private static final Logger LOG = Logger.getLogger("io.whence.grpc.CommitCalls");

  /** The heap of one entry's checks and result. */
  private static final long ENTRY_BYTES = 500;

  private final CommitOffsetRequest request;
  private final CallScope scope;
  private final GroupOffsets groupOffsets;
  private final CommitBatches batches;
  private final CommitResponses responses;
  private final String writer;

  private CommitHandler(CommitOffsetRequest request, CallScope scope, CommitBatches batches) {
    LogSource source = scope.source(request.getSource());
    this.request = request;
    this.scope = scope;
    this.batches = batches;
    groupOffsets = scope.groupOffsets(source);
    responses = new CommitResponses(request, scope, source.name(), batches);
    writer = request.getWriter().isEmpty() ? scope.caller().name() : request.getWriter();
  }

  public static Uni<CommitOffsetResponse> commit(CommitOffsetRequest request, CallScope scope) {
    CommitBatches batches = CommitBatches.of(request, scope.limits());
    scope.memory().reserve(ENTRY_BYTES * request.getEntriesCount());
    CommitHandler handler = new CommitHandler(request, scope, batches);
    scope.listener().onPartitions(scope.rpc(), request.getEntriesCount());
    return handler.commitAllGroups();
  }

  private Uni<CommitOffsetResponse> commitAllGroups() {
    List<GroupCommitResult> provisionalResults = new ArrayList<>(batches.all().size());
    List<CompletableFuture<GroupCommitResult>> resultFutures =
        new ArrayList<>(batches.all().size());
    boolean allResultsKnown = true;
    for (CommitBatches.Batch batch : batches.all()) {
      scope.cancellation().check();
      try {
        CommitReply reply = groupOffsets.commit(request(batch), scope.cancellation());
        if (reply.hasResults()) {
          provisionalResults.add(GroupCommitResult.of(reply));
        } else {
          allResultsKnown = false;
        }
        resultFutures.add(resultWhenDurable(batch, reply));
      } catch (RuntimeException e) {
        GroupCommitResult failedResult = rejectedResult(batch, e);
        provisionalResults.add(failedResult);
        resultFutures.add(CompletableFuture.completedFuture(failedResult));
      }
    }
    if (!allResultsKnown) {
      return allOf(resultFutures).map(done -> finalResponse(resultFutures));
    }
    failIfAllRejected(provisionalResults);
    // When Whence stores the offsets itself, the results are known before the fsync completes.
    // Build the response from them while waiting. The response needs to be rebuilt only if a
    // write fails.
    CommitOffsetResponse response = responses.build(provisionalResults);
    return allOf(resultFutures)
        .map(done -> reuseOrRebuildResponse(response, provisionalResults, resultFutures));
  }

  private static Uni<Void> allOf(List<CompletableFuture<GroupCommitResult>> resultFutures) {
    return Uni.createFrom()
        .completionStage(
            CompletableFuture.allOf(resultFutures.toArray(CompletableFuture<?>[]::new)));
  }

  /** Builds the response for commits whose results are known only after they complete. */
  private CommitOffsetResponse finalResponse(
      List<CompletableFuture<GroupCommitResult>> resultFutures) {
    List<GroupCommitResult> finalResults =
        resultFutures.stream().map(CompletableFuture::join).toList();
    failIfAllRejected(finalResults);
    responses.recordMetrics(finalResults);
    return responses.build(finalResults);
  }

  private CommitOffsetResponse reuseOrRebuildResponse(
      CommitOffsetResponse response,
      List<GroupCommitResult> provisionalResults,
      List<CompletableFuture<GroupCommitResult>> resultFutures) {
    List<GroupCommitResult> finalResults = new ArrayList<>(resultFutures.size());
    boolean provisionalResultsCorrect = true;
    for (int i = 0; i < resultFutures.size(); i++) {
      GroupCommitResult result = resultFutures.get(i).join();
      provisionalResultsCorrect &= result.isRejected() == provisionalResults.get(i).isRejected();
      finalResults.add(result);
    }
    failIfAllRejected(finalResults);
    responses.recordMetrics(finalResults);
    return provisionalResultsCorrect ? response : responses.build(finalResults);
  }

  private CommitRequest request(CommitBatches.Batch batch) {
    return new CommitRequest(
        batch.group(),
        batch.entries(),
        request.getRequestId(),
        request.getAtomic(),
        request.getDryRun(),
        writer,
        ChangeCause.COMMIT);
  }

  private CompletableFuture<GroupCommitResult> resultWhenDurable(
      CommitBatches.Batch batch, CommitReply reply) {
    return reply
        .durable()
        .handle(
            (done, failure) ->
                failure == null ? GroupCommitResult.of(reply) : rejectedResult(batch, failure))
        .toCompletableFuture();
  }

  private GroupCommitResult rejectedResult(CommitBatches.Batch batch, Throwable failure) {
    WhenceException rejection = toClientError(batch, failure);
    Optional<Group> currentGroup =
        SKIP_READ_BACK.contains(rejection.reason()) ? Optional.empty() : readBack(batch.group());
    return GroupCommitResult.rejected(batch.entries(), currentGroup, rejection);
  }

  /**
   * Reads the current offsets of a group whose commit was rejected. A failure of this read is
   * ignored: it probably has the same cause as the rejection, and other groups must still get their
   * results.
   */
  private Optional<Group> readBack(String group) {
    try {
      return groupOffsets.readBack(group, scope.cancellation());
    } catch (RuntimeException e) {
      LOG.debugf(e, "cannot read group after a rejected commit: group=%s", group);
      return Optional.empty();
    }
  }

  private WhenceException toClientError(CommitBatches.Batch batch, Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    if (cause instanceof WhenceException whenceError) {
      return whenceError;
    }
    scope.listener().onInternalError(scope.rpc());
    LOG.errorf(cause, "commit failed: rpc=%s group=%s", scope.rpc(), batch.group());
    return CallErrors.internal();
  }

  /**
   * Fails the whole call if every group was rejected, so that clients can use the gRPC status to
   * decide whether to retry.
   */
  private void failIfAllRejected(List<GroupCommitResult> results) {
    WhenceException firstRejection = results.get(0).rejection();
    if (firstRejection != null && results.stream().allMatch(GroupCommitResult::isRejected)) {
      responses.recordMetrics(results);
      throw firstRejection;
    }
  }
}
