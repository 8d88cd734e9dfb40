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
 * timelines that cannot be evicted are counted. Second, the other segments get their smaller
 * lookup-only timelines ({@link SegmentTimeline#forLookups}), ordered by largest timestamp with the
 * newest first, until one does not fit. Third, the remaining budget is used to replace lookup-only
 * timelines with complete ones, again newest first. Immutable.
 *
 * <p>A <i>timeline</i> is a segment's exact timestamp-to-offset index.
 *
 * @param fixedBytes the size of the timelines that cannot be evicted: those of active and corrupt
 *     segments, and the read committed timelines of archives
 * @param fixedCount the number of segments with such a timeline
 * @param toKeep the segments to keep in memory, newest first
 * @param toEvict the remaining segments, newest first
 */
record PreloadPlan(
    long fixedBytes, int fixedCount, List<Candidate> toKeep, List<Candidate> toEvict) {

  /**
   * A segment whose timeline can be evicted and loaded again.
   *
   * @param lookupOnly whether the budget has capacity only for its lookup-only timeline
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

    /** Returns whether the loaded timeline is incomplete although the complete one fits. */
    boolean needsCompletion() {
      SegmentTimeline loaded = view.slot().timeline();
      return loaded != null && !loaded.isComplete() && !lookupOnly && !files.hasUpgradeFailed();
    }

    long lookupBytes() {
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

    boolean isRequested() {
      return isLoaded() || view.slot().isLoadRequested();
    }
  }

  /**
   * Creates a plan for all logs of all sources.
   *
   * @param reservedBytes the size of the timelines that are kept outside any segment
   */
  static PreloadPlan of(
      List<PreloadSource> sources, PreloadOptions options, long reservedBytes, long nowMs) {
    Inventory inventory = new Inventory();
    inventory.fixedBytes = reservedBytes;
    for (PreloadSource source : sources) {
      source.preloadedLogs().forEach(log -> inventory.add(source.name(), log));
    }
    inventory.candidates.sort(
        Comparator.comparingLong((Candidate candidate) -> candidate.newestMs(nowMs)).reversed());
    return allocateBudget(inventory, options);
  }

  private static final class Inventory {
    private final List<Candidate> candidates = new ArrayList<>();
    private long fixedBytes;
    private int fixedCount;

    void add(String source, PreloadSource.Log log) {
      int count = log.snapshot().segmentCount();
      for (int i = 0; i < count; i++) {
        SegmentView view = log.snapshot().segment(i);
        boolean belowLogStart = view.index().nextOffset() <= log.snapshot().logStartOffset();
        if (belowLogStart && i + 1 < count) {
          view.slot().drop();
        } else if (view.index().blocks() instanceof StoredBlocks stored) {
          candidates.add(new Candidate(source, log, view, stored.files(), false));
        } else {
          fixedBytes += view.slot().sizeInBytes();
          fixedCount++;
        }
      }
    }
  }

  private static PreloadPlan allocateBudget(Inventory inventory, PreloadOptions options) {
    long capacity = options.memoryBytes() - inventory.fixedBytes;
    long free = capacity;
    List<Candidate> toKeep = new ArrayList<>();
    List<Candidate> toEvict = new ArrayList<>();
    boolean full = false;
    for (Candidate candidate : inventory.candidates) {
      boolean requested = options.mode() != PreloadOptions.Mode.LAZY || candidate.isRequested();
      if (!requested || full || candidate.files().isTimelineUnreadable()) {
        toEvict.add(candidate);
      } else if (candidate.lookupBytes() > free) {
        // Skip a timeline that exceeds the whole budget, so that it does not exclude all older
        // segments.
        full = candidate.lookupBytes() <= capacity;
        toEvict.add(candidate);
      } else {
        free -= candidate.lookupBytes();
        toKeep.add(candidate);
      }
    }
    return new PreloadPlan(
        inventory.fixedBytes,
        inventory.fixedCount,
        allocateCompleteTimelines(toKeep, free),
        toEvict);
  }

  private static List<Candidate> allocateCompleteTimelines(List<Candidate> toKeep, long freeBytes) {
    long free = freeBytes;
    List<Candidate> planned = new ArrayList<>(toKeep.size());
    for (Candidate candidate : toKeep) {
      long extra = Math.max(0, candidate.completeBytes() - candidate.lookupBytes());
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

  /** Returns the segments that startup waits for. */
  List<Candidate> awaited(PreloadOptions options, long nowMs) {
    if (options.mode() == PreloadOptions.Mode.LAZY || toKeep.isEmpty()) {
      return List.of();
    }
    long newestMs = Math.max(toKeep.get(0).newestMs(nowMs), 0);
    long fromMs =
        options.mode() == PreloadOptions.Mode.ALL ? Long.MIN_VALUE : newestMs - options.recentMs();
    return toKeep.stream()
        .filter(candidate -> candidate.newestMs(nowMs) >= fromMs)
        // Rebuilding a timeline can take a scan of many GiB, so startup does not wait for it.
        .filter(candidate -> candidate.isLoaded() || candidate.files().hasTimelineFile())
        .toList();
  }
}
