package io.whence.commit.kafka;

import io.whence.kafka.Deadline;
import io.whence.kafka.protocol.commit.RetryListener;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps writes that wait for a broker from occupying the executor. A write normally starts without
 * checking its brokers, and blocks if one has failed. Only three quarters of the threads may do so.
 * The rest stay free for writes that have first waited for their brokers without a thread. A
 * coordinator can respond to reads and still reject writes, so those writes also release their
 * thread between retries. Thread-safe.
 */
final class WriteGate {
  static final int MAX_UNCHECKED_WRITES = KafkaGroupOptions.EXECUTOR_THREADS * 3 / 4;

  /** If no unchecked write ends within this time, they are waiting rather than busy. */
  private static final long STALL_MS = 500;

  private static final long MIN_RETRY_PAUSE_MS = 50;
  private static final long MAX_RETRY_PAUSE_MS = 1_000;

  private final Function<
          WriteReadiness.Needs, CompletableFuture<Map<TopicPartition, WhenceException>>>
      readiness;
  private final Semaphore uncheckedWrites = new Semaphore(MAX_UNCHECKED_WRITES, true);
  private volatile boolean stalled;

  WriteGate(
      Function<WriteReadiness.Needs, CompletableFuture<Map<TopicPartition, WhenceException>>>
          readiness) {
    this.readiness = readiness;
  }

  /** Creates the ticket of one task of {@link GroupQueues}. */
  Ticket newTicket(Supplier<WriteReadiness.Needs> needs) {
    return new Ticket(needs);
  }

  private boolean tryAcquire() {
    try {
      boolean acquired = uncheckedWrites.tryAcquire(stalled ? 0 : STALL_MS, TimeUnit.MILLISECONDS);
      stalled = !acquired;
      return acquired;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw WhenceException.of(ErrorReason.DRAINING, "the source is shutting down");
    }
  }

  /** Lets a write wait for its brokers once. Used by one thread at a time. */
  final class Ticket {
    private final Supplier<WriteReadiness.Needs> needs;
    private @Nullable CompletableFuture<Map<TopicPartition, WhenceException>> wait;
    private boolean mayBlock;
    private long retryPauseMs = MIN_RETRY_PAUSE_MS;

    /** The deadline of the first run that released its thread for a retry. */
    private @Nullable Deadline retryDeadline;

    private Ticket(Supplier<WriteReadiness.Needs> needs) {
      this.needs = needs;
    }

    /** Runs the write, or defers it if too many others are blocked. */
    <T> T run(Supplier<T> write) {
      if (wait == null) {
        mayBlock = tryAcquire();
        if (!mayBlock) {
          defer();
        }
      }
      try {
        return write.get();
      } finally {
        if (mayBlock) {
          mayBlock = false;
          stalled = false;
          uncheckedWrites.release();
        }
      }
    }

    /**
     * Returns a listener that throws {@link GroupQueues.Deferred} instead of letting a retry block
     * a reserved thread.
     */
    RetryListener retryListener(Deadline deadline) {
      return cause -> {
        if (retryDeadline != null && retryDeadline.isExpired()) {
          throw new TimeoutException(cause.getMessage(), cause);
        }
        mayBlock = mayBlock || uncheckedWrites.tryAcquire();
        if (!mayBlock) {
          throw retryLater(deadline);
        }
      };
    }

    private GroupQueues.Deferred retryLater(Deadline deadline) {
      retryDeadline = retryDeadlineOr(deadline);
      long pauseMs = Math.min(retryPauseMs, retryDeadline.remainingMs());
      retryPauseMs = Math.min(2 * retryPauseMs, MAX_RETRY_PAUSE_MS);
      return new GroupQueues.Deferred(
          new CompletableFuture<Boolean>().completeOnTimeout(true, pauseMs, TimeUnit.MILLISECONDS));
    }

    /**
     * Throws {@link GroupQueues.Deferred} to start over once the brokers respond, unless the write
     * has already waited. Call it only while nothing has been written.
     */
    void defer() {
      if (wait == null) {
        wait = readiness.apply(needs.get());
        throw new GroupQueues.Deferred(wait);
      }
    }

    Deadline retryDeadlineOr(Deadline deadline) {
      return retryDeadline == null ? deadline : retryDeadline;
    }

    boolean hasWaited() {
      return wait != null;
    }

    /** Returns the errors of the partitions for which the write has waited in vain. */
    Map<TopicPartition, WhenceException> unavailablePartitions() {
      return wait == null ? Map.of() : wait.join();
    }
  }
}
