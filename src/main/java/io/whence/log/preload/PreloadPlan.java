package io.whence.log.preload;

import io.whence.log.SegmentView;
import io.whence.log.index.IndexFiles;
import io.whence.log.index.StoredBlocks;
import io.whence.timeline.SegmentTimeline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which timelines to keep in memory. The budget is assigned in three steps. First, the
 * timelines that cannot be evicted are counted. Second, the other segments are sorted by their
 * largest timestamp, newest first, and each is assigned memory for its smaller lookup-only timeline
 * ({@link SegmentTimeline#forLookups}) until the next one does not fit. Third, the remaining budget
 * is used to replace lookup-only timelines with complete ones, again newest first. Immutable.
 *
 * <p>A <i>complete</i> timeline describes every record, whereas a <i>lookup-only</i> timeline
 * supports only timestamp lookups.
 *
 * @param nonEvictableBytes the size of the timelines that cannot be evicted: those of active and
 *     corrupt segments, and the READ_COMMITTED timelines of archives (broker log directories that
 *     are opened read-only)
 * @param nonEvictableCount the number of segments with such a timeline
 * @param toKeep the segments to keep in memory, newest first
 * @param toEvict the remaining segments, newest first
 */
record PreloadPlan(
    long nonEvictableBytes,
    int nonEvictableCount,
    List<Candidate> toKeep,
    List<Candidate> toEvict) {

  /**
   * A segment whose timeline can be evicted and loaded again.
   *
   * @param lookupOnly true if only the segment's lookup-only timeline fits into the budget
   */
  record Candidate(
      String source,
      PreloadSource.Log log,
      SegmentView view,
      IndexFiles files,
      boolean lookupOnly) {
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
      return loaded == null || loaded.isComplete() || files.hasUpgradeFailed()
          ? view.timelineBytes()
          : files.completeMemoryBytes();
    }

    /**
     * Returns the largest timestamp, capped at the current time so that a future timestamp does not
     * make the segment look newer.
     */
    long newestMs(long nowMs) {
      return Math.min(view.index().timestamps().maxMs(), nowMs);
    }

    /** Returns whether the timeline is already loaded or a lookup has requested it. */
    boolean isRequested() {
      return isLoaded() || view.slot().isLoadRequested();
    }
  }

  /**
   * Creates a plan for all logs of all sources.
   *
   * @param reservedBytes the memory reserved for timelines that do not belong to a segment, such as
   *     the READ_COMMITTED timelines of archives
   */
  static PreloadPlan of(
      List<PreloadSource> sources, PreloadOptions options, long reservedBytes, long nowMs) {
    Inventory inventory = new Inventory();
    inventory.nonEvictableBytes = reservedBytes;
    for (PreloadSource source : sources) {
      source.preloadedLogs().forEach(log -> inventory.add(source.name(), log));
    }
    inventory.candidates.sort(
        Comparator.comparingLong((Candidate candidate) -> candidate.newestMs(nowMs)).reversed());
    return allocateBudget(inventory, options);
  }

  /** Collects the segments of all logs, separating evictable timelines from the others. */
  private static final class Inventory {
    private final List<Candidate> candidates = new ArrayList<>();
    private long nonEvictableBytes;
    private int nonEvictableCount;

    void add(String source, PreloadSource.Log log) {
      int count = log.snapshot().segmentCount();
      for (int i = 0; i < count; i++) {
        SegmentView view = log.snapshot().segment(i);
        boolean belowLogStart = view.index().nextOffset() <= log.snapshot().logStartOffset();
        if (belowLogStart && i + 1 < count) {
          view.slot().evict();
        } else if (view.index().blocks() instanceof StoredBlocks stored) {
          candidates.add(new Candidate(source, log, view, stored.files(), false));
        } else {
          nonEvictableBytes += view.slot().sizeInBytes();
          nonEvictableCount++;
        }
      }
    }
  }

  private static PreloadPlan allocateBudget(Inventory inventory, PreloadOptions options) {
    long capacity = options.memoryBytes() - inventory.nonEvictableBytes;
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
      } else {
        free -= candidate.lookupOnlyBytes();
        toKeep.add(candidate);
      }
    }
    return new PreloadPlan(
        inventory.nonEvictableBytes,
        inventory.nonEvictableCount,
        allocateCompleteTimelines(toKeep, free),
        toEvict);
  }

  private static List<Candidate> allocateCompleteTimelines(List<Candidate> toKeep, long freeBytes) {
    long free = freeBytes;
    List<Candidate> planned = new ArrayList<>(toKeep.size());
    for (Candidate candidate : toKeep) {
      long extra = Math.max(0, candidate.completeBytes() - candidate.lookupOnlyBytes());
      if (extra <= free) {
        free -= extra;
        planned.add(candidate);
      } else {
        planned.add(
            new Candidate(
                candidate.source(), candidate.log(), candidate.view(), candidate.files(), true));
      }
    }
    return planned;
  }

  /** Returns the segments whose timelines must be loaded before startup completes. */
  List<Candidate> requiredAtStartup(PreloadOptions options, long nowMs) {
    if (options.mode() == PreloadOptions.Mode.LAZY || toKeep.isEmpty()) {
      return List.of();
    }
    long newestMs = Math.max(toKeep.get(0).newestMs(nowMs), 0);
    long fromMs =
        options.mode() == PreloadOptions.Mode.ALL ? Long.MIN_VALUE : newestMs - options.recentMs();
    return toKeep.stream()
        .filter(candidate -> candidate.newestMs(nowMs) >= fromMs)
        // A timeline without a file must be rebuilt, which can require scanning many GiB, so
        // startup does not wait for it.
        .filter(candidate -> candidate.isLoaded() || candidate.files().hasTimelineFile())
        .toList();
  }
}
