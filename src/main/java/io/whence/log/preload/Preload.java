package io.whence.log.preload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.index.BlockIndexCache;
import io.whence.log.index.LogMemory;
import io.whence.log.index.PageFile;
import io.whence.log.index.PreloadEvents;
import io.whence.log.index.SegmentSealer;
import io.whence.log.index.StoredTimeline;
import io.whence.log.index.TimelineBudget;
import io.whence.log.preload.PreloadPlan.Candidate;
import io.whence.model.ErrorReason;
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
 * <p>Of the timelines that do not fit, a pass loads the page directories, which may take three
 * quarters of the block index cache. It also has {@link TimelineRebuilds} replace unusable files.
 */
public final class Preload implements TimelineBudget {
  /** The maximum number of progress reports during startup. */
  private static final int PROGRESS_STEPS = 20;

  /**
   * A pass ends after this many loads, or an eighth of a large plan, so that the next pass can plan
   * with the current log sizes.
   */
  private static final int LOADS_PER_PASS = 100;

  /** Keeps a tiny budget from causing a new plan for every append. */
  private static final long MIN_GROWTH_BYTES = 16 << 10;

  private static final Duration MIN_PASS_INTERVAL = Duration.ofSeconds(1);

  /** Held during a pass. It is acquired before any log's lock, and never by readers. */
  private final Object passLock = new Object();

  private final PreloadOptions options;
  private final PreloadEvents events;
  private final SegmentSealer sealer;
  private final SegmentSummaries summaries;
  private final BlockIndexCache cache;
  private final Backoff backoff = new Backoff();
  private final TimelineRebuilds rebuilds;
  private final List<PreloadSource> sources = new CopyOnWriteArrayList<>();

  /** The total size of the timelines that were loaded while their segments were being opened. */
  private final AtomicLong loadedAtOpenBytes = new AtomicLong();

  /**
   * The total size of the timelines that have no file, such as those of an archive without a cache
   * directory.
   */
  private final AtomicLong reservedBytes = new AtomicLong();

  private volatile boolean stopped;
  private volatile PreloadStatus status;

  /** The sealer's {@linkplain SegmentSealer#grownBytes growth} and the time at the last plan. */
  private volatile long plannedGrowthBytes;

  private volatile long plannedAtMs = Long.MAX_VALUE;

  private volatile boolean hasDeferredLoads;

  /** Creates a budget with a block index cache of the default size. */
  public Preload(PreloadOptions options, PreloadEvents events, Executor background) {
    this(options, LogMemory.defaults().blocks(), events, background);
  }

  /** Creates a budget. {@code background} runs the {@link SegmentSealer}. */
  public Preload(
      PreloadOptions options, BlockIndexCache cache, PreloadEvents events, Executor background) {
    this.options = options;
    this.cache = cache;
    this.rebuilds = new TimelineRebuilds(events, backoff, () -> stopped);
    this.events = events;
    this.summaries = new SegmentSummaries(options.summaryBytes(), sources, events);
    this.status =
        new PreloadStatus(
            false,
            0,
            0,
            0,
            0,
            options.memoryBytes(),
            0,
            options.summaryBytes(),
            new PreloadStatus.Files(0, 0, 0));
    this.sealer =
        new SegmentSealer(
            options.pinnedLimitBytes(),
            SegmentSealer.MIN_SEAL_BYTES,
            background,
            this::evictIfGrown);
  }

  /** Returns the memory that logs share under this budget. */
  public LogMemory memory() {
    return new LogMemory(cache, this);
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
    if (!current.initialLoadFinished() || unloaded == 0) {
      return Optional.empty();
    }
    return Optional.of(
        unloaded
            + " of "
            + (current.loadedCount() + current.unloadedCount())
            + " segments across all sources are not in memory, so lookups in them read from disk; "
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
        PreloadPlan.of(
            sources,
            options,
            reservedBytes.get() + sealer.pinnedBytes(),
            cache.maxBytes() / 4 * 3,
            nowMs);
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

  /**
   * Runs one pass, which may read and rebuild files. Returns whether more work remains. Only one
   * thread may run passes.
   */
  public boolean runPass(long nowMs) {
    summaries.enforce();
    sealer.schedule(); // Retries the failed work of idle logs.
    backoff.beginPass();
    Progress progress = planAndLoad(nowMs);
    // A rebuild scans a whole segment, so it must not hold the lock that writers need to evict.
    if (rebuilds.run(progress.plan().toRebuild())) {
      planAndLoad(nowMs);
      return true;
    }
    return progress.hasMore();
  }

  private record Progress(PreloadPlan plan, boolean hasMore) {}

  private Progress planAndLoad(long nowMs) {
    synchronized (passLock) {
      PreloadPlan plan = planAndEvict(nowMs);
      long usedBytes = plan.nonEvictableBytes() + loadedBytes(plan.toKeep());
      int loadsLeft = Math.max(LOADS_PER_PASS, (plan.toKeep().size() + plan.toPage().size()) / 8);
      for (Candidate candidate : plan.toKeep()) {
        if (!candidate.isLoaded() && mayLoad(candidate, loadsLeft)) {
          usedBytes += load(candidate, options.plannedBytes() - usedBytes);
          loadsLeft--;
        }
      }
      for (Candidate candidate : plan.toPage()) {
        PageFile pages = candidate.stored().pages();
        if (pages != null && !pages.isDirectoryLoaded() && mayLoad(candidate, loadsLeft)) {
          if (!pages.loadDirectory()) {
            onLoadFailed(candidate);
          }
          loadsLeft--;
        }
      }
      publishStatus(plan, status.initialLoadFinished());
      return new Progress(plan, loadsLeft == 0);
    }
  }

  private boolean mayLoad(Candidate candidate, int loadsLeft) {
    return !stopped
        && loadsLeft > 0
        && !hasOutgrownPlan()
        && candidate.isReadable()
        && backoff.allows(candidate.stored());
  }

  private static long loadedBytes(List<Candidate> candidates) {
    return candidates.stream().mapToLong(c -> c.view().slot().sizeInBytes()).sum();
  }

  @GuardedBy("passLock")
  private void evict(PreloadPlan plan) {
    for (Candidate candidate : plan.toEvict()) {
      if (candidate.view().slot().evict()) {
        events.onEvicted(candidate.partition(), candidate.baseOffset());
      }
    }
    long directoryBytes = 0;
    for (Candidate candidate : plan.toPage()) {
      PageFile pages = candidate.stored().pages();
      directoryBytes += pages == null ? 0 : pages.directoryBytes();
    }
    plan.directoriesToEvict().forEach(PageFile::evictDirectory);
    cache.setReservedBytes(directoryBytes);
  }

  /** Loads a timeline if it fits into the free memory, and returns the number of bytes used. */
  private long load(Candidate candidate, long freeBytes) {
    if (candidate.stored().memoryBytes() > freeBytes) {
      return 0; // The plan used an estimated size. The next plan will use the exact size.
    }
    Optional<SegmentTimeline> timeline = candidate.stored().load();
    if (timeline.isEmpty()) {
      onLoadFailed(candidate);
      return 0;
    }
    candidate.view().slot().set(timeline);
    events.onLoaded(candidate.partition(), candidate.baseOffset());
    return timeline.get().sizeInBytes();
  }

  /** A corrupt file is rebuilt instead of being reported, and a closed one is no longer needed. */
  private void onLoadFailed(Candidate candidate) {
    if (candidate.isReadable()) {
      backoff.onFailure(candidate.stored());
      events.onLoadFailed(
          candidate.partition(),
          candidate.baseOffset(),
          WhenceException.of(
              ErrorReason.STORAGE_ERROR,
              "could not open the time index of " + candidate.view().file().path()));
    }
  }

  @GuardedBy("passLock")
  private void publishStatus(PreloadPlan plan, boolean initialLoadFinished) {
    int loaded = plan.nonEvictableCount();

    int unloaded = 0;
    int failed = 0;
    long bytes = plan.nonEvictableBytes();
    for (List<Candidate> candidates : List.of(plan.toKeep(), plan.toEvict())) {
      for (Candidate candidate : candidates) {
        bytes += candidate.view().slot().sizeInBytes();
        if (candidate.stored().isCommitted()) {
          continue;
        }
        if (candidate.isLoaded()) {
          loaded++;

        } else {
          unloaded++;
          failed += candidate.stored().state() == StoredTimeline.State.UNBUILDABLE ? 1 : 0;
        }
      }
    }
    status =
        new PreloadStatus(
            initialLoadFinished,
            loaded,
            unloaded,
            failed,
            bytes,
            options.memoryBytes(),
            summaries.usedBytes(),
            options.summaryBytes(),
            plan.fileStatus());
  }

  /** Prevents further loads. */
  public void stop() {
    stopped = true;
  }
}
