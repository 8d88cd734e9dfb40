package io.whence.log.preload;

import io.whence.log.CommittedFile;
import io.whence.log.SegmentView;
import io.whence.log.index.IndexFiles;
import io.whence.log.index.StoredBlocks;
import io.whence.log.index.StoredTimeline;
import io.whence.timeline.SegmentTimeline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Decides which timelines to keep in memory. A <i>complete</i> timeline describes every record, and
 * a smaller <i>lookup-only</i> one ({@link SegmentTimeline#forLookups}) supports only timestamp
 * lookups. Immutable.
 *
 * <p>The memory that pinned indexes leave is assigned newest segment first. The first half goes to
 * complete timelines, so that recent windows need no file. The rest goes to lookup-only timelines,
 * and whatever they leave completes them.
 *
 * @param nonEvictableBytes the size of the indexes that cannot be evicted: those of active and
 *     corrupt segments, and the READ_COMMITTED timelines of archives (broker log directories that
 *     are opened read-only)
 * @param nonEvictableCount the number of segments with such an index
 * @param toKeep the timelines to keep in memory, newest first
 * @param toEvict the remaining timelines, newest first
 */
record PreloadPlan(
    long nonEvictableBytes,
    int nonEvictableCount,
    List<Candidate> toKeep,
    List<Candidate> toEvict) {

  /**
   * A segment whose timeline can be evicted and loaded again.
   *
   * @param newestMs the largest timestamp, capped at the current time so that a future timestamp
   *     does not make the segment look newer
   * @param lookupOnly true if only the segment's lookup-only timeline fits into the budget
   */
  record Candidate(
      String source,
      PreloadSource.Log log,
      SegmentView view,
      StoredTimeline files,
      long newestMs,
      boolean lookupOnly) {
    Candidate withLookupOnly(boolean isLookupOnly) {
      return new Candidate(source, log, view, files, newestMs, isLookupOnly);
    }

    /** Returns whether this is a segment's second timeline, for READ_COMMITTED lookups. */
    boolean isCommitted() {
      return files instanceof CommittedFile;
    }

    /** Reads the stored timeline, which may be incomplete unless {@code complete} is set. */
    SegmentTimeline read(boolean complete) {
      if (files instanceof IndexFiles indexes) {
        return complete ? indexes.readCompleteTimeline() : indexes.readTimeline();
      }
      return ((CommittedFile) files).readTimeline(log.snapshot(), view);
    }

    boolean isLoaded() {
      return view.timeline().isPresent();
    }

    /**
     * Returns whether the loaded timeline is incomplete and should be upgraded, because the
     * complete timeline fits into the budget.
     */
    boolean needsUpgrade() {
      SegmentTimeline loaded = view.slot().timeline();
      return loaded != null && !loaded.isComplete() && !lookupOnly && !files.hasUpgradeFailed();
    }

    long lookupOnlyBytes() {
      SegmentTimeline loaded = view.slot().timeline();
      return loaded == null ? files.lookupMemoryBytes() : loaded.lookupSizeInBytes();
    }

    long completeBytes() {
      SegmentTimeline loaded = view.slot().timeline();
      if (loaded == null) {
        return files.timelineMemoryBytes();
      }
      return loaded.isComplete() || files.hasUpgradeFailed()
          ? loaded.sizeInBytes()
          : files.completeMemoryBytes();
    }

    /** Returns whether the timeline is already loaded or a lookup has requested it. */
    boolean isRequested() {
      return isLoaded() || view.slot().isLoadRequested();
    }
  }

  /** Creates a plan for all logs of all sources. */
  static PreloadPlan of(
      List<PreloadSource> sources, PreloadOptions options, long nonEvictableBytes, long nowMs) {
    Inventory inventory = new Inventory(nowMs);
    for (PreloadSource source : sources) {
      source.preloadedLogs().forEach(log -> inventory.add(source.name(), log));
    }
    inventory.candidates.sort(Comparator.comparingLong(Candidate::newestMs).reversed());
    return allocateBudget(inventory, nonEvictableBytes, options);
  }

  /** Collects the segments of all logs, separating evictable timelines from the others. */
  private static final class Inventory {
    private final List<Candidate> candidates = new ArrayList<>();
    private final long nowMs;
    private int nonEvictableCount;

    Inventory(long nowMs) {
      this.nowMs = nowMs;
    }

    void add(String source, PreloadSource.Log log) {
      int count = log.snapshot().segmentCount();
      for (int i = 0; i < count; i++) {
        SegmentView view = log.snapshot().segment(i);
        boolean belowLogStart = view.index().nextOffset() <= log.snapshot().logStartOffset();
        if (belowLogStart && i + 1 < count) {
          view.slot().evict();
        } else if (view.index().blocks() instanceof StoredBlocks stored) {
          add(source, log, view, stored.files());
        } else {
          nonEvictableCount++;
        }
      }
      for (SegmentView view : log.snapshot().storedCommittedViews()) {
        add(source, log, view, Objects.requireNonNull(view.slot().committedFile()));
      }
    }

    private void add(String source, PreloadSource.Log log, SegmentView view, StoredTimeline files) {
      long newestMs = Math.min(view.index().timestamps().maxMs(), nowMs);
      candidates.add(new Candidate(source, log, view, files, newestMs, false));
    }
  }

  private static PreloadPlan allocateBudget(
      Inventory inventory, long nonEvictableBytes, PreloadOptions options) {
    long capacity = options.plannedBytes() - nonEvictableBytes;
    long free = capacity;
    List<Candidate> toKeep = new ArrayList<>();
    List<Candidate> toEvict = new ArrayList<>();
    boolean budgetExhausted = false;
    for (Candidate candidate : inventory.candidates) {
      boolean requested = options.mode() != PreloadOptions.Mode.LAZY || candidate.isRequested();
      if (!requested || budgetExhausted || candidate.files().isTimelineUnreadable()) {
        toEvict.add(candidate);
      } else if (candidate.lookupOnlyBytes() > free) {
        // The first timeline that does not fit ends the allocation. The exception is a timeline
        // that is larger than the whole budget, which is skipped so that older segments can still
        // be loaded.
        budgetExhausted = candidate.lookupOnlyBytes() <= capacity;
        toEvict.add(candidate);
      } else if (free - candidate.completeBytes() >= capacity / 2) {
        free -= candidate.completeBytes();
        toKeep.add(candidate);
      } else {
        free -= candidate.lookupOnlyBytes();
        toKeep.add(candidate.withLookupOnly(true));
      }
    }
    return new PreloadPlan(
        nonEvictableBytes,
        inventory.nonEvictableCount,
        allocateCompleteTimelines(toKeep, free),
        toEvict);
  }

  private static List<Candidate> allocateCompleteTimelines(List<Candidate> toKeep, long freeBytes) {
    long free = freeBytes;
    List<Candidate> planned = new ArrayList<>(toKeep.size());
    for (Candidate candidate : toKeep) {
      long extra = Math.max(0, candidate.completeBytes() - candidate.lookupOnlyBytes());
      if (candidate.lookupOnly() && extra <= free) {
        free -= extra;
        planned.add(candidate.withLookupOnly(false));
      } else {
        planned.add(candidate);
      }
    }
    return planned;
  }

  /** Returns the segments whose timelines must be loaded before startup completes. */
  List<Candidate> requiredAtStartup(PreloadOptions options) {
    if (options.mode() == PreloadOptions.Mode.LAZY || toKeep.isEmpty()) {
      return List.of();
    }
    long newestMs = Math.max(toKeep.get(0).newestMs(), 0);
    long fromMs =
        options.mode() == PreloadOptions.Mode.ALL ? Long.MIN_VALUE : newestMs - options.recentMs();
    return toKeep.stream()
        .filter(candidate -> candidate.newestMs() >= fromMs)
        // A timeline without a file must be rebuilt, which can require scanning many GiB, so
        // startup does not wait for it.
        .filter(candidate -> candidate.isLoaded() || candidate.files().hasTimelineFile())
        .toList();
  }
}
