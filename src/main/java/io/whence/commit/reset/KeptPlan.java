package io.whence.commit.reset;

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
 * A stored plan and the state of applying it. A plan is applied at most once: concurrent and later
 * callers get the same result, including a {@code PLAN_OUTDATED} failure. Any other failure allows
 * a retry, and one with an unknown outcome is remembered. Thread safety: thread-safe.
 */
final class KeptPlan {
  private final ResetPlan plan;

  /** Null until the first attempt. */
  private final AtomicReference<@Nullable CompletableFuture<List<AppliedReset>>> application =
      new AtomicReference<>();

  private volatile long untilMs;
  private volatile boolean maybeApplied;

  KeptPlan(ResetPlan plan) {
    this.plan = plan;
    untilMs = plan.expiresAtMs();
  }

  /** Returns the exclusive end of the plan's lifetime, in epoch milliseconds. */
  long untilMs() {
    return untilMs;
  }

  void keepUntil(long untilMs) {
    this.untilMs = untilMs;
  }

  ResetPlan plan() {
    return plan;
  }

  /** Returns whether a failed attempt may have committed the offsets. */
  boolean isMaybeApplied() {
    return maybeApplied;
  }

  /** Returns the running or final attempt, or empty if a new one may start. */
  Optional<CompletionStage<List<AppliedReset>>> applied() {
    CompletableFuture<List<AppliedReset>> known = application.get();
    return known == null || allowsRetry(known) ? Optional.empty() : Optional.of(known.copy());
  }

  /** Starts an attempt, or returns the running or final one. */
  CompletionStage<List<AppliedReset>> applyOnce(
      Supplier<CompletionStage<List<AppliedReset>>> work) {
    CompletableFuture<List<AppliedReset>> own = new CompletableFuture<>();
    CompletableFuture<List<AppliedReset>> known = application.get();
    while (known == null || allowsRetry(known)) {
      if (application.compareAndSet(known, own)) {
        run(work, own);
        return own.copy();
      }
      known = application.get();
    }
    return known.copy();
  }

  private static boolean allowsRetry(CompletableFuture<List<AppliedReset>> known) {
    if (!known.isCompletedExceptionally()) {
      return false;
    }
    // An outdated plan stays outdated, and the rejection is stored under its request ID.
    Throwable failure = known.handle((result, thrown) -> thrown).join();
    return !(Failures.unwrap(failure) instanceof WhenceException rejection
        && rejection.reason() == ErrorReason.PLAN_OUTDATED);
  }

  private static boolean isOutcomeUnknownAfter(Throwable failure) {
    return !(Failures.unwrap(failure) instanceof WhenceException known)
        || known.isOutcomeUnknown()
        || known.reason() == ErrorReason.INTERNAL;
  }

  private void run(
      Supplier<CompletionStage<List<AppliedReset>>> work,
      CompletableFuture<List<AppliedReset>> own) {
    try {
      work.get()
          .whenComplete(
              (result, failure) -> {
                if (failure == null) {
                  own.complete(result);
                } else {
                  maybeApplied |= isOutcomeUnknownAfter(failure); // Set before a retry can start.
                  own.completeExceptionally(failure);
                }
              });
    } catch (RuntimeException | Error e) {
      own.completeExceptionally(e);
    }
  }
}
