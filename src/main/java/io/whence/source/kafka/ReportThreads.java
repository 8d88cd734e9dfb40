package io.whence.source.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the blocking admin requests behind estimates and statistics. These are optional parts of a
 * response, so a failure or a full queue yields no result instead of an error. Thread-safe.
 */
final class ReportThreads implements AutoCloseable {
  private static final int THREADS = 2;
  private static final int QUEUED = 16;

  private final ThreadPoolExecutor pool;
  private final Duration maxWait;
  private final Consumer<RuntimeException> onFailure;

  ReportThreads(ThreadFactory threads, Duration maxWait, Consumer<RuntimeException> onFailure) {
    this.maxWait = maxWait;
    this.onFailure = onFailure;
    pool =
        new ThreadPoolExecutor(
            THREADS, THREADS, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(QUEUED), threads);
    pool.allowCoreThreadTimeOut(true);
  }

  /** A sequence of admin requests. */
  @FunctionalInterface
  interface Report<T> {
    T get() throws InterruptedException;
  }

  <T> CompletableFuture<Optional<T>> submit(Report<T> report) {
    try {
      return CompletableFuture.supplyAsync(() -> run(report), pool);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
  }

  private <T> Optional<T> run(Report<T> report) {
    try {
      return Optional.of(report.get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      if (!pool.isShutdown()) {
        onFailure.accept(e);
      }
    }
    return Optional.empty();
  }

  /** Waits for at most half of the caller's remaining time. */
  <T> Uni<Optional<T>> await(BrokerWait wait, Supplier<CompletableFuture<Optional<T>>> start) {
    long nanos = Math.min(maxWait.toNanos(), wait.cancellation().remainingNanos() / 2);
    return wait.await(Duration.ofNanos(Math.max(0, nanos)), start, List::of)
        .map(report -> report.getNow(Optional.empty()));
  }

  @Override
  public void close() {
    pool.shutdownNow();
  }
}
