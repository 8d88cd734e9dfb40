package io.whence.log.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the <i>pinned</i> index memory of all writable logs: the indexes that cannot be evicted,
 * because their segments are active or not yet stored. Near the limit, it seals the largest active
 * segment in the background. At the limit, writers do that work before they may append, so they
 * cannot outrun it.
 *
 * <p>A second background task runs the logs' <i>routine</i> file work, such as merges, for which no
 * writer ever waits. Thread-safe.
 */
public final class SegmentSealer {
  /** Sealing a smaller index would create more segments than the saved memory is worth. */
  public static final long MIN_SEAL_BYTES = 16 << 10;

  /**
   * Background sealing starts this fraction below the limit. No single index may exceed this
   * fraction either, because packing it needs several times its size.
   */
  private static final int MARGIN_DIVISOR = 8;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  /** Held while a log seals segments, and taken before that log's locks. */
  private final ReentrantLock workLock = new ReentrantLock(true);

  private final long limitBytes;
  private final long minSealBytes;
  private final Executor background;
  private final Runnable evictor;
  private final AtomicBoolean sealingScheduled = new AtomicBoolean();
  private final AtomicBoolean routineScheduled = new AtomicBoolean();
  private final AtomicLong pinnedBytes = new AtomicLong();
  private final AtomicLong storedBytes = new AtomicLong();
  private final AtomicInteger logCount = new AtomicInteger();

  @GuardedBy("this")
  private final Set<Account> urgent = new LinkedHashSet<>();

  @GuardedBy("this")
  private final Set<Account> sealable = new LinkedHashSet<>();

  @GuardedBy("this")
  private final Set<Account> routine = new LinkedHashSet<>();

  /** The work that a log has pending. */
  public enum Work {
    NONE,
    /** Work that frees no memory, such as a checkpoint. */
    ROUTINE,
    /** Storing the indexes of a segment that has been rolled. */
    URGENT
  }

  /** The work that a log is asked to do. */
  public enum Step {
    /** Store the indexes of the rolled segments. */
    STORE,
    /** Roll the active segment first. */
    ROLL_AND_STORE,
    /** Do the routine work. This step can run at the same time as one of the others. */
    ROUTINE
  }

  /** A writable log. */
  @FunctionalInterface
  public interface Log {
    /**
     * Runs a step.
     *
     * @throws IOException a failure that the log has already reported; the work is retried later
     */
    void maintain(Step step) throws IOException;
  }

  private record Task(Account account, Step step) {}

  /**
   * Creates a sealer. {@code background} should have two threads. {@code evictor} evicts timelines
   * if the logs have grown. Writers run it while they hold no log's lock.
   */
  public SegmentSealer(long limitBytes, long minSealBytes, Executor background, Runnable evictor) {
    this.limitBytes = limitBytes;
    this.minSealBytes = minSealBytes;
    this.background = background;
    this.evictor = evictor;
  }

  /** Returns a sealer without a limit that works on the writer's thread. */
  static SegmentSealer unlimited() {
    return new SegmentSealer(Long.MAX_VALUE, Long.MAX_VALUE, Runnable::run, () -> {});
  }

  public Account register(Log log) {
    logCount.incrementAndGet();
    return new Account(log);
  }

  public long pinnedBytes() {
    return pinnedBytes.get();
  }

  /** Returns the index memory that the logs would use if no timeline were evicted or deleted. */
  public long grownBytes() {
    return storedBytes.get() + pinnedBytes();
  }

  /** Counts a timeline that is in memory and has become evictable. */
  public void onStored(long bytes) {
    storedBytes.addAndGet(bytes);
  }

  public int logCount() {
    return logCount.get();
  }

  /** Starts the background tasks that have work. The caller must hold no log's lock. */
  public void schedule() {
    if (!sealingScheduled.get() && nextSeal(true) != null) {
      start(sealingScheduled, () -> sealNext(true));
    }
    if (!routineScheduled.get() && nextRoutine() != null) {
      start(routineScheduled, this::runNextRoutine);
    }
  }

  private void start(AtomicBoolean scheduled, BooleanSupplier runNext) {
    if (scheduled.compareAndSet(false, true)) {
      background.execute(() -> runAll(scheduled, runNext));
    }
  }

  /**
   * Seals segments on this thread while the limit is exceeded, and then evicts timelines. The
   * caller must hold no log's lock.
   */
  public void enforceLimit() {
    while (nextSeal(false) != null) {
      sealNext(false);
    }
    evictor.run();
  }

  private void runAll(AtomicBoolean scheduled, BooleanSupplier runNext) {
    try {
      while (runNext.getAsBoolean()) {
        evictor.run();
      }
    } finally {
      scheduled.set(false);
    }
    schedule(); // Work may have arrived just before the flag was cleared.
  }

  private boolean runNextRoutine() {
    Account next = nextRoutine();
    if (next != null) {
      next.run(Step.ROUTINE);
    }
    return next != null;
  }

  private synchronized @Nullable Account nextRoutine() {
    return firstReady(routine);
  }

  private boolean sealNext(boolean inBackground) {
    workLock.lock();
    try {
      Task task = nextSeal(inBackground);
      if (task != null) {
        task.account.run(task.step);
      }
      return task != null;
    } finally {
      workLock.unlock();
    }
  }

  /** A writer gets a task only while the limit is exceeded. */
  private synchronized @Nullable Task nextSeal(boolean inBackground) {
    if (!inBackground && pinnedBytes() <= limitBytes) {
      return null;
    }
    Account next = firstReady(urgent);
    if (next != null) {
      return new Task(next, next.isOversized() ? Step.ROLL_AND_STORE : Step.STORE);
    }
    next = pinnedBytes() > limitBytes - limitBytes / MARGIN_DIVISOR ? largestReady(sealable) : null;
    return next == null ? null : new Task(next, Step.ROLL_AND_STORE);
  }

  private static @Nullable Account firstReady(Set<Account> accounts) {
    return accounts.isEmpty()
        ? null
        : accounts.stream().filter(Account::isReady).findFirst().orElse(null);
  }

  private static @Nullable Account largestReady(Set<Account> accounts) {
    return accounts.stream()
        .filter(Account::isReady)
        .max(Comparator.comparingLong(account -> account.activeBytes))
        .orElse(null);
  }

  /** One log's pinned memory and pending work. The sealer's monitor guards its fields. */
  public final class Account {
    private final Log log;
    private long bytes;
    private long activeBytes;

    private boolean closed;
    private @Nullable IOException failure;
    private long retryNanos;

    private Account(Log log) {
      this.log = log;
    }

    /**
     * Records the log's state. Call it under the log's lock, and {@link #schedule} afterwards.
     *
     * @param newBytes all pinned memory of the log
     * @param newActiveBytes the part that sealing the active segment would make evictable
     */
    public void update(long newBytes, long newActiveBytes, Work work) {
      synchronized (SegmentSealer.this) {
        if (closed) {
          return;
        }
        pinnedBytes.addAndGet(newBytes - bytes);

        bytes = newBytes;
        activeBytes = newActiveBytes;
        setMember(urgent, work == Work.URGENT || isOversized());
        setMember(sealable, activeBytes > minSealBytes);
        setMember(routine, work == Work.ROUTINE);
      }
    }

    private void setMember(Set<Account> accounts, boolean isMember) {
      if (isMember) {
        accounts.add(this);
      } else {
        accounts.remove(this);
      }
    }

    private boolean isOversized() {
      return activeBytes > Math.max(minSealBytes, limitBytes / MARGIN_DIVISOR);
    }

    private boolean isReady() {
      return failure == null || System.nanoTime() - retryNanos >= 0;
    }

    /**
     * Makes memory available for an append. The caller must hold no log's lock.
     *
     * @throws IOException if the limit is still exceeded and this log cannot store its indexes
     */
    public void awaitCapacity() throws IOException {
      enforceLimit();
      synchronized (SegmentSealer.this) {
        if (failure != null && !isReady() && pinnedBytes() > limitBytes) {
          throw failure;
        }
      }
    }

    private void run(Step step) {
      synchronized (SegmentSealer.this) {
        // The log reports what remains, unless it is unusable.
        if (step == Step.ROUTINE) {
          routine.remove(this);
        } else {
          failure = null;
          update(bytes, 0, Work.NONE);
        }
      }
      try {
        log.maintain(step);
      } catch (IOException e) {

        synchronized (SegmentSealer.this) {
          failure = e;
          retryNanos = System.nanoTime() + RETRY_DELAY.toNanos();
          update(bytes, activeBytes, Work.URGENT);
        }
      }
    }

    /** Removes the log from the sealer. Idempotent. */
    public void close() {
      synchronized (SegmentSealer.this) {
        if (!closed) {
          update(0, 0, Work.NONE);
          closed = true;
          logCount.decrementAndGet();
        }
      }
    }
  }
}
