package io.whence.bench.replies;

import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/** Counts call outcomes. Thread safety: thread-safe. */
final class ReplyTally {
  private final LongAdder correct = new LongAdder();
  private final LongAdder wrong = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final AtomicReference<String> firstProblem = new AtomicReference<>("");

  void correct() {
    correct.increment();
  }

  /** Counts a call whose response was missing, duplicated or meant for another call. */
  void wrong(String problem) {
    wrong.increment();
    firstProblem.compareAndSet("", problem);
  }

  void failed(Status status) {
    failed.increment();
    firstProblem.compareAndSet("", status.toString());
  }

  long correctCount() {
    return correct.sum();
  }

  long wrongCount() {
    return wrong.sum();
  }

  long failedCount() {
    return failed.sum();
  }

  Optional<String> firstProblem() {
    return Optional.of(firstProblem.get()).filter(problem -> !problem.isEmpty());
  }
}
