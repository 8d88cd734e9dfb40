package io.whence.log.preload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogStartTrim;
import io.whence.log.index.PreloadEvents;
import io.whence.log.index.SegmentSealer;
import io.whence.log.index.TimelineBudget;
import io.whence.log.index.TimelineSlot;
import io.whence.log.preload.PreloadPlan.Candidate;
import io.whence.model.ScanInterval;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the {@linkplain SegmentTimeline timelines} of the newest segments of all sources in memory,
 * within a memory budget. A periodic background run, called a <i>pass</i>, computes a {@link
 * PreloadPlan} and then evicts and loads timelines accordingly. Lookups never wait for a pass. A
 * writer that uses up the plan's headroom evicts timelines itself, and the {@link SegmentSealer}
 * limits the indexes that cannot be evicted. Invariant: the indexes fit into the budget, unless it
 * is too small for {@link SegmentSealer#MIN_SEAL_BYTES} per log. Thread-safe.
 *
 * <p>A <i>complete</i> timeline describes every record. A <i>lookup-only</i> timeline is smaller,
 * and supports only timestamp lookups.
 */
public final class Preload implements TimelineBudget {
  /** The maximum number of progress reports during startup. */
  private static final int PROGRESS_STEPS = 20;

  /**
   * A pass ends after this many loads, or an eighth of a large plan, so that the next pass can plan
   * with the current log sizes.
   */
  private static final int LOADS_PER_PASS = 100;

  /** The number of passes to skip before retrying a load after a transient failure. */
  private static final int BACKOFF_PASSES = 5;

  /** Keeps a tiny budget from causing a new plan for every append. */
  private static final long MIN_GROWTH_BYTES = 16 << 10;

  private static final Duration MIN_PASS_INTERVAL = Duration.ofSeconds(1);

  /** Held during a pass. It is acquired before any log's lock, and never by readers. */
  private final Object passLock = new Object();

  private final PreloadOptions options;
  private final PreloadEvents events;
  private final SegmentSealer sealer;
  private final SegmentSummaries summaries;
  private final List<PreloadSource> sources = new CopyOnWriteArrayList<>();

  /** The total size of the timelines that were loaded while their segments were being opened. */
  private final AtomicLong loadedAtOpenBytes = new AtomicLong();

  /**
   * The total size of the timelines that have no file, such as the READ_COMMITTED timelines of
   * archives (broker log directories that are opened read-only).
   */
  private final AtomicLong reservedBytes = new AtomicLong();

  private final AtomicLong passCount = new AtomicLong();

  private volatile boolean stopped;
  private volatile PreloadStatus status;

  /** The sealer's {@linkplain SegmentSealer#grownBytes growth} and the time at the last plan. */
  private volatile long plannedGrowthBytes;

  private volatile long plannedAtMs = Long.MAX_VALUE;

  private volatile boolean hasDeferredLoads;

  /** Creates a budget. {@code background} runs the {@link SegmentSealer}. */
  public Preload(PreloadOptions options, PreloadEvents events, Executor background) {
    this.options = options;
    this.events = events;
    this.summaries = new SegmentSummaries(options.summaryBytes(), sources, events);
    this.status =
        new PreloadStatus(false, 0, 0, 0, 0, 0, options.memoryBytes(), 0, options.summaryBytes());
    this.sealer =
        new SegmentSealer(
            options.pinnedLimitBytes(),
            SegmentSealer.MIN_SEAL_BYTES,
            background,
            this::evictIfGrown);
  }

  @Override
  public SegmentSealer sealer() {
    return sealer;
  }

  @Override
  public long budgetBytes() {
    return options.memoryBytes();
  }

  @Override
  public boolean allowsBackfill() {
    return summaries.allowsBackfill();
  }

  @Override
  public boolean needsFewerSegments() {
    return summaries.needsMerging();
  }

  @Override
  public PreloadEvents events() {
    return events;
  }

  /** Returns the status after the last pass. */
  public PreloadStatus status() {
    return status;
  }

  @Override
  public Optional<String> warning() {
    PreloadStatus current = status;
    int unloaded = options.mode() == PreloadOptions.Mode.LAZY ? 0 : current.unloadedCount();
    if (!current.initialLoadFinished() || unloaded + current.lookupOnlyCount() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        (unloaded > 0 ? unloaded : current.lookupOnlyCount())
            + " of "
            + (current.loadedCount() + current.unloadedCount())
            + " segments across all sources are "
            + (unloaded > 0
                ? "not in memory, so lookups in them read from disk; "
                : "in memory only for timestamp lookups, so other queries read from disk; ")
            + current.loadedBytes()
            + " bytes of whence.preload.memory="
            + current.budgetBytes()
            + " are used. Results are exact either way");
  }

  /**
   * Allows only as much as the headroom in total, because a plan cannot evict from a log that is
   * still opening. {@link #start} and the passes load the rest, newest first.
   */
  @Override
  public boolean tryReserveAtOpen(long memoryBytes) {
    boolean isReserved = tryAdd(loadedAtOpenBytes, memoryBytes, options.headroomBytes());
    if (isReserved) {
      sealer.onStored(memoryBytes);
    } else {
      hasDeferredLoads = true;
    }
    return isReserved;
  }

  /** Returns whether a segment was opened without its timeline since {@link #start} last ran. */
  public boolean hasDeferredLoads() {
    return hasDeferredLoads;
  }

  @Override
  public boolean reserve(long memoryBytes) {
    return tryAdd(reservedBytes, memoryBytes, options.pinnedLimitBytes());
  }

  private boolean tryAdd(AtomicLong total, long bytes, long limit) {
    if (options.mode() != PreloadOptions.Mode.ALL) {
      return false;
    }
    if (total.addAndGet(bytes) <= limit) {
      return true;
    }
    total.addAndGet(-bytes);
    return false;
  }

  /** Adds a source after all its logs have opened. */
  public void add(PreloadSource source) {
    sources.add(source);
  }

  /**
   * Loads the timelines that must be in memory before startup completes, newest first. {@link
   * #runPass} loads the rest.
   */
  public void start(Executor loader, int threads, long nowMs) throws InterruptedException {
    synchronized (passLock) {
      hasDeferredLoads = false;
      new StartupLoad(planAndEvict(nowMs).requiredAtStartup(options)).run(loader, threads);
      publishStatus(planAndEvict(nowMs), true);
    }
  }

  @GuardedBy("passLock")
  private PreloadPlan planAndEvict(long nowMs) {
    plannedGrowthBytes = sealer.grownBytes();
    plannedAtMs = nowMs;
    summaries.measure();
    PreloadPlan plan =
        PreloadPlan.of(sources, options, reservedBytes.get() + sealer.pinnedBytes(), nowMs);
    evict(plan);
    return plan;
  }

  /** Leaves half of the headroom for the appends that are about to run. */
  private boolean hasOutgrownPlan() {
    return sealer.grownBytes() - plannedGrowthBytes
        > Math.max(MIN_GROWTH_BYTES, options.headroomBytes() / 2);
  }

  private void evictIfGrown() {
    if (hasOutgrownPlan()) {
      synchronized (passLock) {
        if (hasOutgrownPlan()) {
          publishStatus(planAndEvict(plannedAtMs), status.initialLoadFinished());
        }
      }
      if (summaries.isFarExceeded()) {
        summaries.enforce();
      }
    }
  }

  /** Loads the timelines that are required at startup on several threads, and reports progress. */
  private final class StartupLoad {
    private final List<Candidate> requiredSegments;
    private final AtomicInteger nextIndex = new AtomicInteger();
    private final AtomicInteger finishedCount = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final Map<String, AtomicInteger> finishedBySource = new ConcurrentHashMap<>();
    private final Map<String, Integer> requiredBySource = new HashMap<>();

    StartupLoad(List<Candidate> candidates) {
      this.requiredSegments = candidates;
      for (Candidate candidate : candidates) {
        requiredBySource.merge(candidate.source(), 1, Integer::sum);
        finishedBySource.putIfAbsent(candidate.source(), new AtomicInteger());
      }
    }

    void run(Executor loader, int threads) throws InterruptedException {
      List<CompletableFuture<Void>> loaders = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        loaders.add(CompletableFuture.runAsync(this::loadInOrder, loader));
      }
      try {
        CompletableFuture.allOf(loaders.toArray(CompletableFuture<?>[]::new)).get();
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException runtimeFailure
            ? runtimeFailure
            : new IllegalStateException(e.getCause());
      } finally {
        nextIndex.set(
            requiredSegments.size()); // Prevent further loads from starting after an interrupt.
      }
    }

    private void loadInOrder() {
      for (int i = nextIndex.getAndIncrement();
          i < requiredSegments.size();
          i = nextIndex.getAndIncrement()) {
        Candidate candidate = requiredSegments.get(i);
        if (!candidate.isLoaded() && !stopped) {
          load(candidate, Long.MAX_VALUE);
        }
        reportProgress(candidate);
      }
    }

    private void reportProgress(Candidate candidate) {
      long totalBytes = bytes.addAndGet(candidate.view().slot().sizeInBytes());
      int step = Math.max(1, requiredSegments.size() / PROGRESS_STEPS);
      String source = candidate.source();
      int sourceTotal = requiredBySource.getOrDefault(source, 0);
      AtomicInteger counter =
          Objects.requireNonNull(finishedBySource.get(source), "progress counter of the source");
      int sourceFinished = counter.incrementAndGet();
      if (finishedCount.incrementAndGet() % step == 0 || sourceFinished == sourceTotal) {
        events.onProgress(source, sourceFinished, sourceTotal, totalBytes);
      }
    }
  }

  /** Returns the time until the next pass. It is short while a lookup can request a timeline. */
  public Duration passInterval() {
    PreloadStatus last = status;
    boolean awaitsRequests = options.mode() == PreloadOptions.Mode.LAZY && last.unloadedCount() > 0;
    return ScanInterval.of(
        MIN_PASS_INTERVAL, awaitsRequests ? 0 : last.loadedCount() + last.unloadedCount());
  }

  /** Runs one pass, which may read files. Returns whether more timelines remain to be loaded. */
  public boolean runPass(long nowMs) {
    summaries.enforce();
    sealer.schedule(); // Retries the failed work of idle logs.

    synchronized (passLock) {
      long pass = passCount.incrementAndGet();
      trimTimelines();
      PreloadPlan plan = planAndEvict(nowMs);
      long usedBytes = plan.nonEvictableBytes() + loadedBytes(plan.toKeep());
      int loadsLeft = Math.max(LOADS_PER_PASS, plan.toKeep().size() / 8);
      for (Candidate candidate : plan.toKeep()) {
        if (!candidate.isLoaded() && mayLoad(candidate, pass, loadsLeft)) {
          usedBytes += load(candidate, options.plannedBytes() - usedBytes);
          loadsLeft--;
        }
      }
      for (Candidate candidate : plan.toKeep()) {
        if (candidate.needsUpgrade() && mayLoad(candidate, pass, loadsLeft)) {
          usedBytes += upgradeToCompleteTimeline(candidate, options.plannedBytes() - usedBytes);
          loadsLeft--;
        }
      }
      publishStatus(plan, status.initialLoadFinished());
      return loadsLeft == 0;
    }
  }

  private boolean mayLoad(Candidate candidate, long pass, int loadsLeft) {
    return !stopped
        && loadsLeft > 0
        && !hasOutgrownPlan()
        && !candidate.files().isTimelineLoadingSuspended(pass);
  }

  /**
   * Trims the timelines that still contain records below the log start offset, such as those of
   * active segments.
   */
  private void trimTimelines() {
    for (PreloadSource source : sources) {
      for (PreloadSource.Log log : source.preloadedLogs()) {
        if (!stopped && LogStartTrim.segmentNeedingTrim(log.snapshot()).isPresent()) {
          log.trimFirstTimeline().run();
        }
      }
    }
  }

  private static long loadedBytes(List<Candidate> candidates) {
    return candidates.stream().mapToLong(c -> c.view().slot().sizeInBytes()).sum();
  }

  @GuardedBy("passLock")
  private void evict(PreloadPlan plan) {
    for (Candidate candidate : plan.toKeep()) {
      if (candidate.lookupOnly()) {
        TimelineSlot slot = candidate.view().slot();
        slot.set(candidate.view().timeline().map(SegmentTimeline::forLookups));
      }
    }
    for (Candidate candidate : plan.toEvict()) {
      TimelineSlot slot = candidate.view().slot();
      if (slot.evict()) {
        events.onEvicted(candidate.log().partition(), candidate.view().index().baseOffset());
      }
    }
  }

  /** Loads a timeline if it fits into the free memory, and returns the number of bytes used. */
  private long load(Candidate candidate, long freeBytes) {
    try {
      SegmentTimeline stored = candidate.read(false);
      boolean useLookupOnly = candidate.lookupOnly() || stored.sizeInBytes() > freeBytes;
      return install(candidate, useLookupOnly ? stored.forLookups() : stored, freeBytes);
    } catch (WhenceException e) {
      reportFailure(candidate, e, candidate.files()::setTimelineUnreadable);
      return 0;
    }
  }

  /**
   * Replaces an incomplete timeline with the complete one, and returns the number of additional
   * bytes used. If this fails, the incomplete timeline stays in use.
   */
  private long upgradeToCompleteTimeline(Candidate candidate, long freeBytes) {
    try {
      return install(candidate, candidate.read(true), freeBytes);
    } catch (WhenceException e) {
      reportFailure(candidate, e, candidate.files()::setUpgradeFailed);
      return 0;
    }
  }

  private long install(Candidate candidate, SegmentTimeline timeline, long freeBytes) {
    long growth = timeline.sizeInBytes() - candidate.view().slot().sizeInBytes();
    if (growth > freeBytes) {
      return 0; // The plan used an estimated size. The next plan will use the exact size.
    }
    candidate.view().slot().set(Optional.of(timeline));
    events.onLoaded(candidate.log().partition(), candidate.view().index().baseOffset());
    // The log start may have moved into this segment since the plan's snapshot.
    candidate.log().trimFirstTimeline().run();
    return growth;
  }

  private void reportFailure(Candidate candidate, WhenceException failure, Runnable stopRetrying) {
    if (failure.reason().isRetriable()) {
      candidate.files().suspendTimelineLoading(passCount.get() + BACKOFF_PASSES);
    } else {
      stopRetrying.run();
    }
    events.onLoadFailed(
        candidate.log().partition(), candidate.view().index().baseOffset(), failure);
  }

  @GuardedBy("passLock")
  private void publishStatus(PreloadPlan plan, boolean initialLoadFinished) {
    int loaded = plan.nonEvictableCount();
    int lookupOnly = 0;
    int unloaded = 0;
    int failed = 0;
    long bytes = plan.nonEvictableBytes();
    for (List<Candidate> candidates : List.of(plan.toKeep(), plan.toEvict())) {
      for (Candidate candidate : candidates) {
        bytes += candidate.view().slot().sizeInBytes();
        if (candidate.isCommitted()) {
          continue;
        }
        if (candidate.isLoaded()) {
          loaded++;
          lookupOnly += candidate.lookupOnly() ? 1 : 0;
        } else {
          unloaded++;
          failed += candidate.files().isTimelineUnreadable() ? 1 : 0;
        }
      }
    }
    status =
        new PreloadStatus(
            initialLoadFinished,
            loaded,
            lookupOnly,
            unloaded,
            failed,
            bytes,
            options.memoryBytes(),
            summaries.usedBytes(),
            options.summaryBytes());
  }

  /** Prevents further loads. */
  public void stop() {
    stopped = true;
  }
}
