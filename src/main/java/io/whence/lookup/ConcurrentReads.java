package io.whence.lookup;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.whence.model.Cancellation;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the independent reads of one call, and shares them with idle workers if they are slow.
 *
 * <p>Every thread claims its next read from one counter. The calling thread starts alone and times
 * its own reads, because nothing else shows whether a file is in the page cache. A few reads from
 * the page cache therefore wake no worker. The calling thread never waits for a worker that has not
 * claimed a read. Thread-safe.
 */
public final class ConcurrentReads {
  /** The most workers that join one call. The worker pool may grant fewer. */
  static final int MAX_WORKERS = 7;

  /** The pace is measured over at least this time, because the first reads miss the CPU's cache. */
  private static final long SAMPLE_NANOS = 100_000;

  /** A worker is worth waking only for this much remaining work. */
  private static final long NANOS_PER_WORKER = 200_000;

  /** A faster read did not wait for the disk, so more threads than processors would not help. */
  private static final long DISK_READ_NANOS = 50_000;

  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  private final Executor idleWorkers;
  private final LongSupplier nanoClock;
  private final Cancellation cancellation;

  /** Creates an instance. {@code idleWorkers} may drop any task, or start it at any later time. */
  public ConcurrentReads(Executor idleWorkers, LongSupplier nanoClock, Cancellation cancellation) {
    this.idleWorkers = idleWorkers;
    this.nanoClock = nanoClock;
    this.cancellation = cancellation;
  }

  /**
   * Calls {@code read} once for each index in {@code [0, count)}. When this method ends, no read is
   * running, and the effects of all reads are visible to the calling thread. If a read throws or
   * the call is cancelled, the remaining reads are skipped and this method throws that failure.
   */
  public void run(int count, IntConsumer read) {
    Batch batch = new Batch(count, read);
    int workers = 0;
    int sampledReads = 0;
    long sampleStart = nanoClock.getAsLong();
    while (batch.readNext()) {
      sampledReads++;
      long elapsed = nanoClock.getAsLong() - sampleStart;
      if (elapsed >= SAMPLE_NANOS) {
        int wanted = usefulWorkers(elapsed / sampledReads, batch.unclaimedCount());
        for (; workers < wanted; workers++) {
          idleWorkers.execute(batch::readRemaining);
        }
        sampledReads = 0;
        sampleStart = nanoClock.getAsLong();
      }
    }
    batch.await();
  }

  private static int usefulWorkers(long nanosPerRead, int unclaimed) {
    int limit =
        nanosPerRead < DISK_READ_NANOS ? Math.min(MAX_WORKERS, PROCESSORS - 1) : MAX_WORKERS;
    // The calling thread takes the next read itself.
    int spareReads = Math.max(0, unclaimed - 1);
    return (int) Math.min(Math.min(limit, spareReads), nanosPerRead * unclaimed / NANOS_PER_WORKER);
  }

  private final class Batch {
    private final int count;
    private final IntConsumer read;
    private final AtomicInteger next = new AtomicInteger();
    private final CountDownLatch unfinished;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    Batch(int count, IntConsumer read) {
      this.count = count;
      this.read = read;
      this.unfinished = new CountDownLatch(count);
    }

    /** Returns 0 after a failure, because the remaining reads are only skipped. */
    int unclaimedCount() {
      return failure.get() == null ? Math.max(0, count - next.get()) : 0;
    }

    /** Claims and runs one read. Returns false if none is left. */
    boolean readNext() {
      int index = next.getAndIncrement();
      if (index >= count) {
        return false;
      }
      try {
        if (failure.get() == null) {
          cancellation.check();
          read.accept(index);
        }
      } catch (RuntimeException | Error e) {
        failure.compareAndSet(null, e);
      } finally {
        unfinished.countDown();
      }
      return true;
    }

    void readRemaining() {
      boolean claimed = true;
      while (claimed) {
        claimed = readNext();
      }
    }

    /** Waits for at most one running read of each worker. */
    void await() {
      Uninterruptibles.awaitUninterruptibly(unfinished);
      Throwable first = failure.get();
      if (first != null) {
        Throwables.throwIfUnchecked(first);
      }
    }
  }
}
