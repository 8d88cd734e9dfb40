package io.whence.service.call;

import io.whence.model.ByteBudget;
import io.whence.model.CallMemory;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The heap for all calls in progress. An eighth of it is kept for small calls, so that a burst of
 * scans does not reject ordinary lookups and commits. Thread-safe.
 */
final class CallMemoryPool {
  static final long SMALL_CALL_BYTES = 128 << 10;

  /** One call may use the whole pool, and at least this much. */
  private static final long MIN_CALL_LIMIT_BYTES = 16 << 20;

  private final long callLimitBytes;
  private final ByteBudget general;
  private final ByteBudget smallCalls;

  CallMemoryPool(long limitBytes) {
    callLimitBytes = Math.max(limitBytes, MIN_CALL_LIMIT_BYTES);
    smallCalls = new ByteBudget(limitBytes / 8);
    general = new ByteBudget(limitBytes - smallCalls.limitBytes());
  }

  long usedBytes() {
    return general.usedBytes() + smallCalls.usedBytes();
  }

  private WhenceException tooLarge() {
    return WhenceException.of(
        ErrorReason.LIMIT_EXCEEDED,
        "the call needs more than "
            + (callLimitBytes >> 20)
            + " MiB of the server's memory (whence.limits.call-memory); split or narrow it, or add heap",
        "limit",
        callLimitBytes);
  }

  /** Opens a call's account. {@code onRejected} runs at most once, with the reason. */
  Account open(Connection connection, Function<String, WhenceException> onRejected) {
    return new Account(connection, onRejected);
  }

  /** The reservations of one call. */
  final class Account implements CallMemory {
    private final Connection connection;
    private final Function<String, WhenceException> onRejected;
    private volatile @Nullable WhenceException rejection;
    private long generalBytes;
    private long smallCallBytes;

    /** Keeps the reservations of a write that continues after its caller's deadline. */
    private @Nullable CompletableFuture<?> write;

    // These let a lookup that never reserves anything end without a lock.
    private volatile boolean used;
    private volatile boolean closed;

    private Account(Connection connection, Function<String, WhenceException> onRejected) {
      this.connection = connection;
      this.onRejected = onRejected;
    }

    @Override
    public synchronized void reserve(long bytes) {
      used = true;
      if (closed) {
        return; // The call's remaining work stops at its next cancellation check.
      }
      long totalBytes = generalBytes + smallCallBytes + bytes;
      if (totalBytes > callLimitBytes) {
        throw reject(CallMemoryPool.this::tooLarge);
      }
      boolean isSmall = totalBytes <= SMALL_CALL_BYTES;
      Optional<String> unread = connection.unreadResponses().serverRejection();
      if ((isSmall || unread.isEmpty()) && general.tryReserve(bytes, generalBytes)) {
        generalBytes += bytes;
      } else if (isSmall && smallCalls.tryReserve(bytes, smallCallBytes)) {
        smallCallBytes += bytes;
      } else {
        throw reject(() -> onRejected.apply(unread.orElse(Overload.MEMORY_FULL)));
      }
    }

    @Override
    public synchronized void release(long bytes) {
      long fromSmallCalls = Math.min(bytes, smallCallBytes);
      long fromGeneral = Math.min(bytes - fromSmallCalls, generalBytes);
      smallCallBytes -= fromSmallCalls;
      generalBytes -= fromGeneral;
      smallCalls.release(fromSmallCalls);
      general.release(fromGeneral);
    }

    private WhenceException reject(Supplier<WhenceException> error) {
      WhenceException first = Objects.requireNonNullElseGet(rejection, error);
      rejection = first;
      return first;
    }

    /**
     * Throws a rejection that a handler reported for a partition, where clients do not retry it.
     */
    void requireNoRejection() {
      WhenceException first = rejection;
      if (first != null) {
        throw first;
      }
    }

    synchronized void holdUntil(CompletableFuture<?> completion) {
      write = completion;
    }

    void close() {
      closed = true;
      if (used) {
        releaseAfterWrite();
      }
    }

    private synchronized void releaseAfterWrite() {
      if (write == null || write.isDone()) {
        release(Long.MAX_VALUE);
      } else {
        var unused = write.whenComplete((response, failure) -> release(Long.MAX_VALUE));
      }
    }
  }
}
