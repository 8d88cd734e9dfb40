package io.whence.commit.kafka;

import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.Group;
import io.whence.commit.kafka.cluster.CommitCall;
import io.whence.commit.kafka.cluster.ResultStore;
import io.whence.commit.rules.CommitFailures;
import io.whence.commit.rules.CommitRules;
import io.whence.commit.rules.EntryPrecheck;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Tracks a queued or running commit until it has an outcome. Used by one thread at a time. */
final class PendingCommit {
  private final CommitCall call;
  private final Cancellation cancellation;

  /** The result of validating each entry against its topic and partition. */
  private List<EntryPrecheck> prechecks = List.of();

  private EarlierResults earlier = EarlierResults.NONE;
  private Optional<CommitDecision> plainWrite = Optional.empty();
  private CommitCall.@Nullable Result result;
  private @Nullable Throwable failure;

  PendingCommit(CommitCall call, Cancellation cancellation) {
    this.call = call;
    this.cancellation = cancellation;
  }

  CommitCall call() {
    return call;
  }

  CommitRequest request() {
    return call.request();
  }

  List<EntryPrecheck> prechecks() {
    return prechecks;
  }

  void setPrechecks(List<EntryPrecheck> updated) {
    this.prechecks = updated;
  }

  /**
   * Returns the decision that was sent without a transaction. It may have been applied despite an
   * error, so a deferred commit sends it again, and is neither checked again nor cancelled.
   */
  Optional<CommitDecision> plainWrite() {
    return plainWrite;
  }

  void setPlainWrite(CommitDecision decision) {
    plainWrite = Optional.of(decision);
  }

  Cancellation cancellation() {
    return cancellation;
  }

  boolean isDone() {
    return result != null || failure != null;
  }

  /**
   * Returns whether the commit should run. If the commit was cancelled while queued, marks it as
   * failed and returns false.
   */
  boolean start() {
    try {
      if (plainWrite.isEmpty()) {
        cancellation.check();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
    return !isDone();
  }

  /**
   * Fails a forwarded commit as a whole if a partition has no leader. The forwarding node grants
   * less time than an election takes, and can wait for the rest of the client's deadline itself.
   */
  void handBackIfLeaderIsUnavailable() {
    if (call.forwarded()) {
      prechecks.stream()
          .map(EntryPrecheck::rejection)
          .filter(
              rejection ->
                  rejection != null && rejection.reason() == ErrorReason.LEADER_UNAVAILABLE)
          .findFirst()
          .ifPresent(this::fail);
    }
  }

  /**
   * Looks for a result that any Whence node has stored for this request. A final result becomes the
   * result of this commit. If the request ID was used for a different request, this commit fails.
   */
  void deduplicate(ResultStore.Session store) {
    ResultStore.StoredCommitResult stored = store.find(call).orElse(null);
    if (stored == null) {
      store.capacityError(call).ifPresent(this::fail);
      return;
    }
    boolean sameCall = stored.callId().equals(call.id());
    EarlierResults results = new EarlierResults(stored.entries());
    if (!sameCall && results.releasesId()) {
      return;
    }
    if (stored.fingerprint() != CommitRules.fingerprint(request())) {
      fail(CommitFailures.requestIdReused(request().group(), request().requestId()));
    } else if (sameCall || !results.hasRetriable()) {
      result = new CommitCall.Result(stored.entries(), !sameCall);
    } else {
      earlier = results;
    }
  }

  /**
   * Checks the commit's preconditions, such as expected offsets. The returned decision has a result
   * for every entry, including the entries that an earlier call already completed.
   */
  CommitDecision checkPreconditions(Group before, long nowMs) {
    CommitRequest unfinished = request().withEntries(earlier.unfinished(request().entries()));
    CommitDecision decision =
        CommitDecision.of(unfinished, earlier.unfinished(prechecks), before, nowMs);
    return new CommitDecision(before, earlier.merge(decision.results()), decision.writes());
  }

  void succeed(List<CommitResult> entries) {
    result = new CommitCall.Result(entries, !earlier.isEmpty());
  }

  /**
   * Fails the commit, unless it already has an outcome. Entries that an earlier call applied stay
   * successful.
   */
  void fail(Throwable cause) {
    if (isDone()) {
      return;
    }
    // If this call may still succeed on another node, the error reports an unknown outcome.
    if (!earlier.isEmpty()
        && call.markUnknownIfDelivered(cause) instanceof WhenceException whenceError) {
      succeed(earlier.failRetriable(whenceError));
    } else {
      failure = cause;
    }
  }

  /**
   * Returns a future that completes with this commit's outcome once the batch of commits that
   * contains it has finished.
   */
  CompletableFuture<CommitCall.Result> outcomeAfter(CompletableFuture<?> batch) {
    return batch.handle(
        (ignored, thrown) -> {
          if (thrown != null) {
            fail(thrown);
          }
          if (failure != null) {
            throw new CompletionException(failure);
          }
          return Objects.requireNonNull(result);
        });
  }
}
