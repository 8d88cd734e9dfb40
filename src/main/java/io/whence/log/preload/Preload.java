package io.whence.log.preload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogStartTrim;
import io.whence.log.index.PreloadEvents;
import io.whence.log.index.TimelineBudget;
import io.whence.log.index.TimelineSlot;
import io.whence.log.preload.PreloadPlan.Candidate;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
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
 * Keeps the newest timelines of all sources in memory, as a {@link PreloadPlan} directs. Periodic
 * passes evict and load timelines; appends and lookups never wait for them. Invariant: after each
 * pass, the timelines fit into the budget unless the active segments alone exceed it. Thread
 * safety: thread-safe.
 */
public final class Preload implements TimelineBudget {
  /** The most progress reports during startup. */
  private static final int PROGRESS_STEPS = 20;

  /** A pass ends after this many loads, because the logs have grown meanwhile. */
  private static final int LOADS_PER_PASS = 100;

  /** The passes to skip before retrying a load after a transient failure. */
  private static final int BACKOFF_PASSES = 5;

  /** Held during a pass. It is acquired before any other lock, and never by readers. */
  private final Object passLock = new Object();

  private final PreloadOptions options;
  private final PreloadEvents events;
  private final List<PreloadSource> sources = new CopyOnWriteArrayList<>();

  /** The size of the timelines that were read while their segments opened. */
  private final AtomicLong readAtStartBytes = new AtomicLong();

  /** The size of the timelines that belong to no segment. */
  private final AtomicLong reservedBytes = new AtomicLong();

  private final AtomicLong passCount = new AtomicLong();

  private volatile boolean stopped;
  private volatile PreloadStatus status;

  public Preload(PreloadOptions options, PreloadEvents events) {
    this.options = options;
    this.events = events;
    this.status = new PreloadStatus(false, 0, 0, 0, 0, 0, options.memoryBytes());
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
    PreloadStatus now = status;
    int unloaded = options.mode() == PreloadOptions.Mode.LAZY ? 0 : now.unloadedCount();
    if (!now.settled() || unloaded + now.lookupOnlyCount() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        (unloaded > 0 ? unloaded : now.lookupOnlyCount())
            + " of "
            + (now.loadedCount() + now.unloadedCount())
            + " segments across all sources are "
            + (unloaded > 0
                ? "not in memory, so lookups in them read from disk; "
                : "in memory only for timestamp lookups, so other queries read from disk; ")
            + now.loadedBytes()
            + " bytes of whence.preload.memory="
            + now.budgetBytes()
            + " are used. Raise the limit if it is exhausted");
  }

  /** Admits segments in opening order; the next pass restores the newest-first order. */
  @Override
  public boolean takesAtStart(long memoryBytes) {
    if (options.mode() != PreloadOptions.Mode.ALL) {
      return false;
    }
    if (readAtStartBytes.addAndGet(memoryBytes) <= options.memoryBytes()) {
      return true;
    }
    readAtStartBytes.addAndGet(-memoryBytes);
    return false;
  }

  @Override
  public boolean reserve(long memoryBytes) {
    boolean taken = takesAtStart(memoryBytes);
    if (taken) {
      reservedBytes.addAndGet(memoryBytes);
    }
    return taken;
  }

  /** Adds a source after all its logs have opened. */
  public void add(PreloadSource source) {
    sources.add(source);
  }

  /** Loads the timelines that startup waits for, newest first. {@link #loadNext} loads the rest. */
  public void start(Executor loader, int threads, long nowMs) throws InterruptedException {
    synchronized (passLock) {
      PreloadPlan plan = plan(nowMs);
      evict(plan);
      new Start(plan.awaited(options, nowMs)).run(loader, threads);
      publishStatus(plan(nowMs), true);
    }
  }

  private PreloadPlan plan(long nowMs) {
    return PreloadPlan.of(sources, options, reservedBytes.get(), nowMs);
  }

  /** The loads that startup waits for. */
  private final class Start {
    private final List<Candidate> awaited;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final Map<String, AtomicInteger> doneBySource = new ConcurrentHashMap<>();
    private final Map<String, Integer> awaitedBySource = new HashMap<>();

    Start(List<Candidate> awaited) {
      this.awaited = awaited;
      for (Candidate candidate : awaited) {
        awaitedBySource.merge(candidate.source(), 1, Integer::sum);
        doneBySource.putIfAbsent(candidate.source(), new AtomicInteger());
      }
    }

    void run(Executor loader, int threads) throws InterruptedException {
      List<CompletableFuture<Void>> running = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        running.add(CompletableFuture.runAsync(this::loadInOrder, loader));
      }
      try {
        CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new)).get();
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException fault
            ? fault
            : new IllegalStateException(e.getCause());
      } finally {
        next.set(awaited.size()); // After an interrupt, no further load starts.
      }
    }

    private void loadInOrder() {
      for (int i = next.getAndIncrement(); i < awaited.size(); i = next.getAndIncrement()) {
        Candidate candidate = awaited.get(i);
        if (!candidate.isLoaded() && !stopped) {
          load(candidate, Long.MAX_VALUE);
        }
        report(candidate);
      }
    }

    private void report(Candidate candidate) {
      long allBytes = bytes.addAndGet(candidate.view().slot().sizeInBytes());
      int step = Math.max(1, awaited.size() / PROGRESS_STEPS);
      String source = candidate.source();
      int ofSource = awaitedBySource.getOrDefault(source, 0);
      AtomicInteger counter =
          Objects.requireNonNull(doneBySource.get(source), "a source of a candidate");
      int doneOfSource = counter.incrementAndGet();
      if (done.incrementAndGet() % step == 0 || doneOfSource == ofSource) {
        events.progressed(source, doneOfSource, ofSource, allBytes);
      }
    }
  }

  /** Runs one pass, which may read files. Returns whether more timelines remain to be loaded. */
  public boolean loadNext(long nowMs) {
    synchronized (passLock) {
      long pass = passCount.incrementAndGet();
      cutHeads();
      PreloadPlan plan = plan(nowMs);
      evict(plan);
      long usedBytes = plan.fixedBytes() + loadedBytes(plan.wanted());
      int loads = 0;
      for (Candidate candidate : plan.wanted()) {
        if (!candidate.isLoaded() && mayLoad(candidate, pass, loads)) {
          usedBytes += load(candidate, options.memoryBytes() - usedBytes);
          loads++;
        }
      }
      for (Candidate candidate : plan.wanted()) {
        if (candidate.needsCompletion() && mayLoad(candidate, pass, loads)) {
          usedBytes += complete(candidate, options.memoryBytes() - usedBytes);
          loads++;
        }
      }
      publishStatus(plan, status.settled());
      return loads == LOADS_PER_PASS;
    }
  }

  private boolean mayLoad(Candidate candidate, long pass, int loads) {
    return !stopped && loads < LOADS_PER_PASS && !candidate.files().isPaused(pass);
  }

  /** Trims timelines that still start below their log, such as those of active segments. */
  private void cutHeads() {
    for (PreloadSource source : sources) {
      for (PreloadSource.Log log : source.preloadedLogs()) {
        if (!stopped && LogStartTrim.due(log.snapshot()).isPresent()) {
          log.headLoaded().run();
        }
      }
    }
  }

  private static long loadedBytes(List<Candidate> candidates) {
    return candidates.stream().mapToLong(c -> c.view().slot().sizeInBytes()).sum();
  }

  @GuardedBy("passLock")
  private void evict(PreloadPlan plan) {
    for (Candidate candidate : plan.wanted()) {
      if (candidate.lookupOnly()) {
        TimelineSlot slot = candidate.view().slot();
        slot.set(candidate.view().timeline().map(SegmentTimeline::forLookups));
      }
    }
    for (Candidate candidate : plan.unwanted()) {
      TimelineSlot slot = candidate.view().slot();
      if (slot.drop()) {
        events.dropped(candidate.log().partition(), candidate.view().index().baseOffset());
      }
    }
  }

  /** Loads a timeline unless it exceeds the free memory. Returns the bytes that it takes. */
  private long load(Candidate candidate, long freeBytes) {
    try {
      SegmentTimeline stored = candidate.files().readTimeline();
      boolean reduced = candidate.lookupOnly() || stored.sizeInBytes() > freeBytes;
      return install(candidate, reduced ? stored.forLookups() : stored, freeBytes);
    } catch (WhenceException e) {
      reportFailure(candidate, e, candidate.files()::setTimelineUnreadable);
      return 0;
    }
  }

  /** Replaces an incomplete timeline, which stays in use after a failure. Returns the growth. */
  private long complete(Candidate candidate, long freeBytes) {
    try {
      return install(candidate, candidate.files().readCompleteTimeline(), freeBytes);
    } catch (WhenceException e) {
      reportFailure(candidate, e, candidate.files()::setUpgradeFailed);
      return 0;
    }
  }

  private long install(Candidate candidate, SegmentTimeline timeline, long freeBytes) {
    long growth = timeline.sizeInBytes() - candidate.view().slot().sizeInBytes();
    if (growth > freeBytes) {
      return 0; // The plan used an estimate. The next one has the exact size.
    }
    candidate.view().slot().set(Optional.of(timeline));
    events.loaded(candidate.log().partition(), candidate.view().index().baseOffset());
    // The log start may have moved into this segment since the plan's snapshot.
    candidate.log().headLoaded().run();
    return growth;
  }

  private void reportFailure(Candidate candidate, WhenceException failure, Runnable stopRetrying) {
    if (failure.reason().isRetriable()) {
      candidate.files().pauseTimeline(passCount.get() + BACKOFF_PASSES);
    } else {
      stopRetrying.run();
    }
    events.failed(candidate.log().partition(), candidate.view().index().baseOffset(), failure);
  }

  @GuardedBy("passLock")
  private void publishStatus(PreloadPlan plan, boolean settled) {
    int loaded = plan.fixedCount();
    int lookupOnly = 0;
    int unloaded = 0;
    int failed = 0;
    long bytes = plan.fixedBytes();
    for (List<Candidate> candidates : List.of(plan.wanted(), plan.unwanted())) {
      for (Candidate candidate : candidates) {
        if (candidate.isLoaded()) {
          loaded++;
          lookupOnly += candidate.lookupOnly() ? 1 : 0;
          bytes += candidate.view().slot().sizeInBytes();
        } else {
          unloaded++;
          failed += candidate.files().isTimelineUnreadable() ? 1 : 0;
        }
      }
    }
    status =
        new PreloadStatus(
            settled, loaded, lookupOnly, unloaded, failed, bytes, options.memoryBytes());
  }

  /** Prevents further loads. */
  public void stop() {
    stopped = true;
  }
}
