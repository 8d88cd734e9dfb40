package io.whence.reset;

import io.whence.model.ErrorReason;
import io.whence.model.Failures;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stored reset plan and the state of the attempts to apply it. A plan is applied at most once:
 * concurrent and later callers get the same result, including a {@code PLAN_OUTDATED} failure. Any
 * other failure allows a retry. If the outcome of a failed attempt is unknown, {@link
 * #isMaybeApplied} returns true from then on. Thread-safe.
 */
final class PlanState {
  private final ResetPlan plan;

  /** The result of the latest attempt, or null before the first attempt. */
  private final AtomicReference<@Nullable CompletableFuture<List<AppliedReset>>> latestAttempt =
      new AtomicReference<>();

  private volatile long expiresAtMs;
  private volatile boolean maybeApplied;

  PlanState(ResetPlan plan) {
    this.plan = plan;
    expiresAtMs = plan.expiresAtMs();
  }

  /** Returns the exclusive end of the plan's lifetime, in epoch milliseconds. */
  long expiresAtMs() {
    return expiresAtMs;
  }

  void keepUntil(long untilMs) {
    this.expiresAtMs = untilMs;
  }

  ResetPlan plan() {
    return plan;
  }

  /** Returns whether a failed attempt may have committed the offsets. */
  boolean isMaybeApplied() {
    return maybeApplied;
  }

  /**
   * Returns the result of the previous attempt if it is still running or cannot be retried. Returns
   * empty if a new attempt may start.
   */
  Optional<CompletionStage<List<AppliedReset>>> existingAttempt() {
    CompletableFuture<List<AppliedReset>> previous = latestAttempt.get();
    return previous == null || allowsRetry(previous)
        ? Optional.empty()
        : Optional.of(previous.copy());
  }

  /**
   * Starts an attempt and returns its result. If an earlier attempt is in progress or cannot be
   * retried, returns that attempt's result instead.
   */
  CompletionStage<List<AppliedReset>> applyOnce(
      Supplier<CompletionStage<List<AppliedReset>>> applyPlan) {
    CompletableFuture<List<AppliedReset>> attempt = new CompletableFuture<>();
    CompletableFuture<List<AppliedReset>> previous = latestAttempt.get();
    while (previous == null || allowsRetry(previous)) {
      if (latestAttempt.compareAndSet(previous, attempt)) {
        run(applyPlan, attempt);
        return attempt.copy();
      }
      previous = latestAttempt.get();
    }
    return previous.copy();
  }

  private static boolean allowsRetry(CompletableFuture<List<AppliedReset>> previous) {
    if (!previous.isCompletedExceptionally()) {
      return false;
    }
    // A retry after PLAN_OUTDATED cannot succeed. Every attempt uses the plan ID as its request ID,
    // so the offset store would deduplicate the retry and return the same rejection.
    Throwable failure = previous.handle((result, thrown) -> thrown).join();
    return !(Failures.unwrap(failure) instanceof WhenceException rejection
        && rejection.reason() == ErrorReason.PLAN_OUTDATED);
  }

  private static boolean hasUnknownOutcome(Throwable failure) {
    return !(Failures.unwrap(failure) instanceof WhenceException error)
        || error.isOutcomeUnknown()
        || error.reason() == ErrorReason.INTERNAL;
  }

  private void run(
      Supplier<CompletionStage<List<AppliedReset>>> applyPlan,
      CompletableFuture<List<AppliedReset>> attempt) {
    try {
      applyPlan
          .get()
          .whenComplete(
              (result, failure) -> {
                if (failure == null) {
                  attempt.complete(result);
                } else {
                  // The flag must be set first, because completing the future allows a retry.
                  maybeApplied |= hasUnknownOutcome(failure);
                  attempt.completeExceptionally(failure);
                }
              });
    } catch (RuntimeException | Error e) {
      attempt.completeExceptionally(e);
    }
  }
}
