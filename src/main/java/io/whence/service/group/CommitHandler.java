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
import io.whence.service.encoding.EncodedMessage;
import io.whence.source.LogSource;
import io.whence.v1.CommitOffsetRequest;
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
   * After these errors, the group's offsets are not read back, because that read would block too.
   */
  private static final Set<ErrorReason> SKIP_READ_BACK =
      EnumSet.of(
          ErrorReason.LEADER_UNAVAILABLE,
          ErrorReason.OVERLOADED,
          ErrorReason.DEADLINE_EXCEEDED,
          ErrorReason.DRAINING);

  private static final Logger LOG = Logger.getLogger("io.whence.grpc.CommitCalls");

  private final CommitOffsetRequest request;
  private final CallScope scope;
  private final GroupOffsets groups;
  private final CommitBatches batches;
  private final CommitEncoder encoder;
  private final String writer;

  private CommitHandler(CommitOffsetRequest request, CallScope scope, CommitBatches batches) {
    LogSource source = scope.source(request.getSource());
    this.request = request;
    this.scope = scope;
    this.batches = batches;
    groups = scope.groupOffsets(source);
    encoder = new CommitEncoder(request, scope, source.name(), batches);
    writer = request.getWriter().isEmpty() ? scope.caller().name() : request.getWriter();
  }

  /** Emits an encoded {@code CommitOffsetResponse}. */
  public static Uni<EncodedMessage> commit(CommitOffsetRequest request, CallScope scope) {
    CommitBatches batches = CommitBatches.of(request, scope.limits());
    CommitHandler call = new CommitHandler(request, scope, batches);
    scope.listener().onPartitions(scope.rpc(), request.getEntriesCount());
    return call.result();
  }

  private Uni<EncodedMessage> result() {
    List<GroupCommitResult> predicted = new ArrayList<>(batches.all().size());
    List<CompletableFuture<GroupCommitResult>> durable = new ArrayList<>(batches.all().size());
    boolean predictable = true;
    for (CommitBatches.Batch batch : batches.all()) {
      scope.cancellation().check();
      try {
        CommitReply reply = groups.commit(request(batch), scope.cancellation());
        if (reply.hasResults()) {
          predicted.add(GroupCommitResult.of(reply));
        } else {
          predictable = false;
        }
        durable.add(durable(batch, reply));
      } catch (RuntimeException e) {
        GroupCommitResult rejected = rejected(batch, e);
        predicted.add(rejected);
        durable.add(CompletableFuture.completedFuture(rejected));
      }
    }
    if (!predictable) {
      return allOf(durable).map(done -> actualResponse(durable));
    }
    failIfAllRejected(predicted);
    // Encode the expected results while the fsync is in progress. The response needs to be rebuilt
    // only if a write fails.
    EncodedMessage response = encoder.response(predicted);
    return allOf(durable).map(done -> confirmedResponse(response, predicted, durable));
  }

  private static Uni<Void> allOf(List<CompletableFuture<GroupCommitResult>> durable) {
    return Uni.createFrom()
        .completionStage(CompletableFuture.allOf(durable.toArray(CompletableFuture<?>[]::new)));
  }

  /** Builds the response for commits whose results are known only after they complete. */
  private EncodedMessage actualResponse(List<CompletableFuture<GroupCommitResult>> durable) {
    List<GroupCommitResult> actual = durable.stream().map(CompletableFuture::join).toList();
    failIfAllRejected(actual);
    encoder.count(actual);
    return encoder.response(actual);
  }

  private EncodedMessage confirmedResponse(
      EncodedMessage response,
      List<GroupCommitResult> predicted,
      List<CompletableFuture<GroupCommitResult>> durable) {
    List<GroupCommitResult> actual = new ArrayList<>(durable.size());
    boolean predictionHeld = true;
    for (int i = 0; i < durable.size(); i++) {
      GroupCommitResult result = durable.get(i).join();
      predictionHeld &= result.isRejected() == predicted.get(i).isRejected();
      actual.add(result);
    }
    failIfAllRejected(actual);
    encoder.count(actual);
    return predictionHeld ? response : encoder.response(actual);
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

  private CompletableFuture<GroupCommitResult> durable(
      CommitBatches.Batch batch, CommitReply reply) {
    return reply
        .durable()
        .handle(
            (done, failure) ->
                failure == null ? GroupCommitResult.of(reply) : rejected(batch, failure))
        .toCompletableFuture();
  }

  private GroupCommitResult rejected(CommitBatches.Batch batch, Throwable failure) {
    WhenceException rejection = toClientError(batch, failure);
    Optional<Group> current =
        SKIP_READ_BACK.contains(rejection.reason()) ? Optional.empty() : readBack(batch.group());
    return GroupCommitResult.rejected(batch.entries(), current, rejection);
  }

  /**
   * Reads the current offsets of a group whose commit was rejected. A failure of this read is
   * ignored: it probably has the same cause as the rejection, and other groups must still get their
   * results.
   */
  private Optional<Group> readBack(String group) {
    try {
      return groups.group(group);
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
    scope.listener().onFault(scope.rpc());
    LOG.errorf(cause, "commit failed: rpc=%s group=%s", scope.rpc(), batch.group());
    return CallErrors.internal();
  }

  /** Fails the whole call if every group was rejected, so that clients retry on the gRPC status. */
  private void failIfAllRejected(List<GroupCommitResult> groups) {
    WhenceException first = groups.get(0).rejection();
    if (first != null && groups.stream().allMatch(GroupCommitResult::isRejected)) {
      encoder.count(groups);
      throw first;
    }
  }
}
