package io.whence.client;

import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.ErrorReason;
import io.whence.v1.GroupOffsetsServiceGrpc;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/** Retries requests that are safe to repeat: lookups, and writes with a request ID or plan ID. */
public final class Retry {
  private static final int ATTEMPTS = 5;
  private static final long MIN_PAUSE_MS = 10;

  private Retry() {}

  /** Calls at most five times before the stub's deadline, and respects the server's retry delay. */
  public static <S extends AbstractStub<S>, T> T retrying(S stub, Function<S, T> call)
      throws InterruptedException {
    return repeat(stub, Failure::retriable, call);
  }

  /**
   * Like {@link #retrying}, but only under overload, because the channel itself retries lookups on
   * UNAVAILABLE.
   */
  public static <S extends AbstractStub<S>, T> T lookup(S stub, Function<S, T> call)
      throws InterruptedException {
    return repeat(stub, Failure::overloaded, call);
  }

  /**
   * The response to a commit.
   *
   * @param appliedEarlier whether the commit conflicts only with its own earlier attempt, which
   *     happens when the retry reaches a server that does not know the request ID
   */
  public record SentCommit(CommitOffsetResponse response, boolean appliedEarlier) {}

  /** Retries a commit that has a request ID. */
  public static SentCommit commit(
      GroupOffsetsServiceGrpc.GroupOffsetsServiceBlockingStub groups, CommitOffsetRequest request)
      throws InterruptedException {
    var attempts = new AtomicInteger();
    CommitOffsetResponse response =
        retrying(
            groups,
            stub -> {
              attempts.incrementAndGet();
              return stub.commitOffset(request);
            });
    Set<ErrorReason> reasons = new HashSet<>();
    boolean stored = true;
    for (int i = 0; i < response.getResultsCount(); i++) {
      var result = response.getResults(i);
      if (result.hasError()) {
        reasons.add(result.getError().getReason());
      }
      stored &=
          result.hasOffsetNow() && result.getOffsetNow() == request.getEntries(i).getNextOffset();
    }
    return new SentCommit(
        response,
        attempts.get() > 1 && stored && reasons.equals(Set.of(ErrorReason.ERROR_REASON_CONFLICT)));
  }

  private static <S extends AbstractStub<S>, T> T repeat(
      S stub, Predicate<Failure> shouldRetry, Function<S, T> call) throws InterruptedException {
    Deadline deadline = stub.getCallOptions().getDeadline();
    for (int attempt = 1; ; attempt++) {
      try {
        return call.apply(stub);
      } catch (StatusRuntimeException e) {
        Failure failure = Failure.of(e);
        if (attempt == ATTEMPTS
            || !shouldRetry.test(failure)
            || !waitToRetry(failure, attempt, deadline)) {
          throw e;
        }
      }
    }
  }

  /**
   * Waits before the next attempt. Returns false if the failure is permanent or the deadline would
   * pass.
   */
  public static boolean waitToRetry(Failure failure, int attempt, Deadline deadline)
      throws InterruptedException {
    long pauseMs = pauseMs(failure, attempt);
    boolean tooLate = deadline.timeRemaining(TimeUnit.MILLISECONDS) <= pauseMs;
    if (tooLate || !failure.retriable()) {
      return false;
    }
    Thread.sleep(pauseMs);
    return true;
  }

  /** Adds jitter, so that clients that were rejected together do not return together. */
  static long pauseMs(Failure failure, int attempt) {
    var random = ThreadLocalRandom.current();
    if (failure.retryAfterMs().isPresent()) {
      long delayMs = Math.max(failure.retryAfterMs().get(), MIN_PAUSE_MS);
      return (long) (delayMs * random.nextDouble(1, 1.5));
    }
    return (long) (Math.min(200L << Math.min(attempt - 1, 4), 2000) * random.nextDouble(0.8, 1.2));
  }
}
