package io.whence.commit.kafka;

import static io.whence.commit.kafka.Writes.named;
import static io.whence.commit.kafka.Writes.request;
import static io.whence.commit.kafka.Writes.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.WhenceException;
import io.whence.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RequestIdCacheTest {
  private static final List<CommitResult> RESULTS =
      List.of(new CommitResult(CommitOutcome.COMMITTED, -1, 5, null));
  private static final CommitRequest REQUEST = named(request("g", write(0, 5)), "r");

  private final ManualClock clock = new ManualClock(1_000);
  private final RequestIdCache requests =
      new RequestIdCache(
          new KafkaGroupOptions.RequestCacheLimits(Duration.ofSeconds(10), 2), clock);
  private final List<CompletableFuture<List<CommitResult>>> work = new ArrayList<>();
  private final List<CommitRequest> submitted = new ArrayList<>();
  private final List<Cancellation> cancellations = new ArrayList<>();

  private CommitReply submit(CommitRequest request) {
    return submit(request, Cancellation.NONE);
  }

  private CommitReply submit(CommitRequest request, Cancellation cancellation) {
    return requests.commit(
        request,
        cancellation,
        (unfinished, waiting) -> {
          submitted.add(unfinished);
          cancellations.add(waiting);
          work.add(new CompletableFuture<>());
          return work.get(work.size() - 1);
        });
  }

  @Test
  void retryDuringFirstAttempt_sharesItsResult() {
    CommitReply first = submit(REQUEST);
    CommitReply second = submit(REQUEST);
    assertThat(work).hasSize(1);
    assertThat(first.replayed()).isFalse();
    assertThat(second.replayed()).isTrue();
    assertThat(second.hasResults()).isFalse();
    assertThatThrownBy(second::results).isInstanceOf(IllegalStateException.class);

    work.get(0).complete(RESULTS);

    assertThat(first.durable().toCompletableFuture()).isCompleted();
    assertThat(second.results()).isEqualTo(RESULTS);
    assertThat(submit(REQUEST).results()).isEqualTo(RESULTS);
    assertThat(work).hasSize(1);
  }

  @Test
  void differentRequestWithTheSameId_isRejected() {
    submit(REQUEST);
    assertReason(
        () -> submit(named(request("g", write(0, 6)), "r")), ErrorReason.REQUEST_ID_REUSED);
    assertThat(submit(named(request("h", write(0, 6)), "r")).replayed()).isFalse();
  }

  @Test
  void requestFailedEntirely_retryRunsItAgain() {
    CommitReply first = submit(REQUEST);
    work.get(0).completeExceptionally(WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "away"));
    assertThat(first.durable().toCompletableFuture()).isCompletedExceptionally();
    assertThat(submit(REQUEST).replayed()).isFalse();
    assertThat(work).hasSize(2);
  }

  private static CommitResult failed(ErrorReason reason) {
    return new CommitResult(CommitOutcome.FAILED, 3, 3, WhenceException.of(reason, "why"));
  }

  @Test
  void retriableErrorAndNothingCommitted_retryRunsWholeRequest() {
    CommitRequest two = named(request("g", write(0, 5), write(1, 6)), "r");
    CommitReply first = submit(two);
    work.get(0)
        .complete(List.of(failed(ErrorReason.LEADER_UNAVAILABLE), failed(ErrorReason.CONFLICT)));
    assertThat(first.results()).hasSize(2);

    assertThat(submit(two).replayed()).isFalse();
    assertThat(submitted).containsExactly(two, two);
  }

  @Test
  void permanentRejection_isCached() {
    submit(REQUEST);
    work.get(0).complete(List.of(failed(ErrorReason.CONFLICT)));
    assertThat(submit(REQUEST).replayed()).isTrue();
    assertThat(work).hasSize(1);
  }

  @Test
  void retryOfPartlyAppliedCommit_resubmitsOnlyPartitionsWithRetriableErrors() {
    CommitRequest three = named(request("g", write(0, 5), write(1, 6), write(2, 7)), "r");
    CommitResult committed = RESULTS.get(0);
    CommitResult rejected = failed(ErrorReason.CONFLICT);
    CommitResult unavailable = failed(ErrorReason.LEADER_UNAVAILABLE);
    CommitResult committedLater = new CommitResult(CommitOutcome.COMMITTED, 3, 7, null);
    submit(three);
    work.get(0).complete(List.of(committed, rejected, unavailable));

    CommitReply second = submit(three);
    CommitReply concurrent = submit(three);
    assertThat(submitted.get(1)).isEqualTo(named(request("g", write(2, 7)), "r"));
    WhenceException groupFailure = WhenceException.of(ErrorReason.GROUP_ACTIVE, "members");
    work.get(1).completeExceptionally(groupFailure);
    assertThat(second.replayed()).isTrue();
    assertThat(second.results().subList(0, 2))
        .usingRecursiveFieldByFieldElementComparator()
        .containsExactly(committed, rejected);
    assertThat(second.results().get(2).error()).isSameAs(groupFailure);
    assertThat(concurrent.results()).isEqualTo(second.results());

    CommitReply third = submit(three);
    assertThat(submitted.get(2)).isEqualTo(submitted.get(1));
    work.get(2).complete(List.of(committedLater));
    assertThat(third.results())
        .usingRecursiveFieldByFieldElementComparator()
        .containsExactly(committed, rejected, committedLater);
    assertThat(submit(three).results())
        .usingRecursiveFieldByFieldElementComparator()
        .containsExactly(committed, rejected, committedLater);
    assertThat(work).hasSize(3);
  }

  @Test
  void firstCallCancelledWhileRetryWaits_commitIsNotCancelled() {
    boolean[] cancelled = new boolean[2];
    submit(REQUEST, () -> cancelIf(cancelled[0]));
    submit(REQUEST, () -> cancelIf(cancelled[1]));
    cancelled[0] = true;
    cancellations.get(0).check();
    cancelled[1] = true;

    assertReason(() -> cancellations.get(0).check(), ErrorReason.DEADLINE_EXCEEDED);
  }

  @Test
  void retriesOfCompletedRequest_areNotRetainedInMemory() {
    AtomicInteger submittedCalls = new AtomicInteger();
    Cancellation call =
        () -> {
          submittedCalls.incrementAndGet();
          cancelIf(true);
        };
    submit(REQUEST, call);
    submit(REQUEST, call);
    assertReason(() -> cancellations.get(0).check(), ErrorReason.DEADLINE_EXCEEDED);
    assertThat(submittedCalls.getAndSet(0)).isEqualTo(2);
    work.get(0).complete(RESULTS);

    for (int i = 0; i < 1_000; i++) {
      assertThat(submit(REQUEST, call).results()).isEqualTo(RESULTS);
    }

    cancellations.get(0).check();
    assertThat(submittedCalls).hasValue(0);
    assertThat(work).hasSize(1);
  }

  private static void cancelIf(boolean cancelled) {
    if (cancelled) {
      throw WhenceException.of(ErrorReason.DEADLINE_EXCEEDED, "over");
    }
  }

  @Test
  void requestRejectedBeforeItStarts_isNotCached() {
    WhenceException rejection = WhenceException.of(ErrorReason.OVERLOADED, "full");
    assertThatThrownBy(
            () ->
                requests.commit(
                    REQUEST,
                    Cancellation.NONE,
                    (unfinished, waiting) -> {
                      throw rejection;
                    }))
        .isSameAs(rejection);
    assertThat(submit(REQUEST).replayed()).isFalse();
  }

  @Test
  void deduplicationWindowElapses_cachedResultExpires() {
    submit(REQUEST);
    work.get(0).complete(RESULTS);
    clock.advance(9_999);
    assertThat(submit(REQUEST).replayed()).isTrue();
    clock.advance(1);
    assertThat(submit(REQUEST).replayed()).isFalse();
  }

  @Test
  void fullCache_rejectsNewIds() {
    submit(REQUEST);
    submit(named(REQUEST, "s"));
    assertReason(() -> submit(named(REQUEST, "t")), ErrorReason.OVERLOADED);
    work.get(0).complete(RESULTS);
    clock.advance(10_000);
    assertThat(submit(named(REQUEST, "t")).replayed()).isFalse();
  }

  @Test
  void fullCacheAndBlockedGroup_retryStillGetsItsResult() {
    submit(REQUEST);
    work.get(0).complete(RESULTS);
    submit(named(REQUEST, "blocked"));
    assertReason(() -> submit(named(REQUEST, "t")), ErrorReason.OVERLOADED);

    assertThat(submit(REQUEST).results()).isEqualTo(RESULTS);
    assertThat(work).hasSize(2);
  }

  @Test
  void idOfPartlyAppliedCommit_staysReservedAfterAFailedRetry() {
    CommitRequest two = named(request("g", write(0, 5), write(1, 6)), "r");
    submit(two);
    work.get(0).complete(List.of(RESULTS.get(0), failed(ErrorReason.LEADER_UNAVAILABLE)));
    CommitReply retry = submit(two);
    work.get(1).completeExceptionally(new IllegalStateException("unexpected"));

    assertThat(retry.durable().toCompletableFuture()).isCompletedExceptionally();
    assertReason(() -> submit(REQUEST), ErrorReason.REQUEST_ID_REUSED);
    submit(two);
    assertThat(submitted.get(2).entries()).containsExactly(write(1, 6));
  }

  private static void assertReason(Runnable work, ErrorReason reason) {
    assertThatThrownBy(work::run)
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  private static CommitReply commit(RequestIdCache cache, int id, List<CommitResult> results) {
    return cache.commit(
        named(REQUEST, "r" + id),
        Cancellation.NONE,
        (request, waiting) -> CompletableFuture.completedFuture(results));
  }

  /** The serial collector reports a 128 MiB heap as 123 MiB. */
  private RequestIdCache sidecarCache() {
    return new RequestIdCache(
        new KafkaGroupOptions.RequestCacheLimits(
            Duration.ofMinutes(15),
            1_000_000,
            Duration.ofMinutes(1),
            HeapShare.REQUEST_IDS.bytes(123 << 20)),
        clock);
  }

  private static List<CommitResult> wideResults(int partitions) {
    return LongStream.range(0, partitions)
        .mapToObj(
            p ->
                new CommitResult(
                    CommitOutcome.COMMITTED, (1L << 40) + p, (1L << 40) + 5_000 * p, null))
        .toList();
  }

  @Test
  void sixtyCommitsASecondOnASidecar_shortenTheWindowButKeepAMinute() {
    RequestIdCache cache = sidecarCache();
    List<CommitResult> results = wideResults(63);
    assertThat(cache.window()).isEqualTo(Duration.ofMinutes(15));
    for (int second = 0; second < 1_200; second++) {
      for (int i = 0; i < 60; i++) {
        assertThat(commit(cache, 60 * second + i, results).replayed()).isFalse();
      }
      assertThat(commit(cache, 60 * Math.max(0, second - 59), RESULTS).results())
          .isEqualTo(results);
      clock.advance(1_000);
    }
    assertThat(cache.window()).isBetween(Duration.ofMinutes(1), Duration.ofMinutes(2));
  }

  @Test
  void burstThatFillsTheShare_rejectsNewIdsUntilTheOldestIsAMinuteOld() {
    RequestIdCache cache = sidecarCache();
    List<CommitResult> results = wideResults(250);
    assertReason(
        () -> IntStream.range(0, 10_000).forEach(id -> commit(cache, id, results)),
        ErrorReason.OVERLOADED);
    assertThat(commit(cache, 0, RESULTS).results()).isEqualTo(results);

    clock.advance(60_000);

    assertThat(commit(cache, 10_000, RESULTS).results()).isEqualTo(RESULTS);
  }
}
