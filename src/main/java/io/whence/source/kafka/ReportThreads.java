package io.whence.source.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the blocking admin requests that compute reports (download estimates and statistics), with
 * one thread per report. Reports are optional parts of a response, so a report that fails or finds
 * no free thread returns an empty result instead of an error. {@link #close} does not stop running
 * reports; they end when the admin client is closed. Thread-safe.
 */
final class ReportThreads implements AutoCloseable {
  private static final int MAX_RUNNING = 8;

  private final Semaphore threadPermits = new Semaphore(MAX_RUNNING);
  private final ThreadFactory threadFactory;
  private final Duration maxWait;
  private final Consumer<RuntimeException> onFailure;
  private volatile boolean closed;

  ReportThreads(
      ThreadFactory threadFactory, Duration maxWait, Consumer<RuntimeException> onFailure) {
    this.threadFactory = threadFactory;
    this.maxWait = maxWait;
    this.onFailure = onFailure;
  }

  /** Computes a report by sending blocking admin requests. */
  @FunctionalInterface
  interface Report<T> {
    T get() throws InterruptedException;
  }

  <T> CompletableFuture<Optional<T>> submit(Report<T> report) {
    return closed || !threadPermits.tryAcquire()
        ? CompletableFuture.completedFuture(Optional.empty())
        : CompletableFuture.supplyAsync(
            () -> run(report), task -> threadFactory.newThread(task).start());
  }

  private <T> Optional<T> run(Report<T> report) {
    try {
      return Optional.of(report.get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      if (!closed) {
        onFailure.accept(e);
      }
    } finally {
      threadPermits.release();
    }
    return Optional.empty();
  }

  /** Waits for a report, for at most half of the caller's remaining time. */
  <T> Uni<Optional<T>> await(
      BrokerWait wait, Supplier<CompletableFuture<Optional<T>>> startReport) {
    long nanos = Math.min(maxWait.toNanos(), wait.cancellation().remainingNanos() / 2);
    return wait.await(Duration.ofNanos(Math.max(0, nanos)), startReport, List::of)
        .map(report -> report.getNow(Optional.empty()));
  }

  @Override
  public void close() {
    closed = true;
  }
}
