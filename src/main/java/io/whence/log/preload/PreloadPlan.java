package io.whence.log.preload;

import io.whence.log.SegmentView;
import io.whence.log.index.IndexFiles;
import io.whence.log.index.StoredBlocks;
import io.whence.timeline.SegmentTimeline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Divides the memory budget. Timelines that cannot be evicted come first. The lookup forms of the
 * others follow, newest first by largest timestamp, up to the first that does not fit. Whatever
 * remains completes those timelines, again newest first. Thread safety: immutable.
 *
 * @param fixedBytes the size of the timelines that cannot be evicted: those of active and corrupt
 *     segments, and the read committed timelines of archives
 * @param fixedCount the number of segments with such a timeline
 * @param wanted the segments to keep in memory, newest first
 * @param unwanted the remaining segments, newest first
 */
record PreloadPlan(
    long fixedBytes, int fixedCount, List<Candidate> wanted, List<Candidate> unwanted) {

  /**
   * A segment whose timeline can be evicted and loaded again.
   *
   * @param lookupOnly whether the budget has capacity only for its lookup form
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

    /** Returns the largest timestamp. A future one does not make the segment newer. */
    long newestMs(long nowMs) {
      return Math.min(view.index().timestamps().maxMs(), nowMs);
    }

    boolean isRequested() {
      return isLoaded() || view.slot().isWanted();
    }
  }

  /** Plans all logs of all sources; {@code reservedBytes} belong to no segment. */
  static PreloadPlan of(
      List<PreloadSource> sources, PreloadOptions options, long reservedBytes, long nowMs) {
    Inventory inventory = new Inventory();
    inventory.fixedBytes = reservedBytes;
    for (PreloadSource source : sources) {
      source.preloadedLogs().forEach(log -> inventory.add(source.name(), log));
    }
    inventory.candidates.sort(
        Comparator.comparingLong((Candidate candidate) -> candidate.newestMs(nowMs)).reversed());
    return divide(inventory, options);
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

  private static PreloadPlan divide(Inventory inventory, PreloadOptions options) {
    long capacity = options.memoryBytes() - inventory.fixedBytes;
    long free = capacity;
    List<Candidate> wanted = new ArrayList<>();
    List<Candidate> unwanted = new ArrayList<>();
    boolean full = false;
    for (Candidate candidate : inventory.candidates) {
      boolean requested = options.mode() != PreloadOptions.Mode.LAZY || candidate.isRequested();
      if (!requested || full || candidate.files().isTimelineUnreadable()) {
        unwanted.add(candidate);
      } else if (candidate.lookupBytes() > free) {
        // One that can never fit must not exclude all others.
        full = candidate.lookupBytes() <= capacity;
        unwanted.add(candidate);
      } else {
        free -= candidate.lookupBytes();
        wanted.add(candidate);
      }
    }
    return new PreloadPlan(
        inventory.fixedBytes, inventory.fixedCount, completeWithin(wanted, free), unwanted);
  }

  private static List<Candidate> completeWithin(List<Candidate> wanted, long freeBytes) {
    long free = freeBytes;
    List<Candidate> planned = new ArrayList<>(wanted.size());
    for (Candidate each : wanted) {
      long extra = Math.max(0, each.completeBytes() - each.lookupBytes());
      if (extra <= free) {
        free -= extra;
        planned.add(each);
      } else {
        planned.add(new Candidate(each.source(), each.log(), each.view(), each.files(), true));
      }
    }
    return planned;
  }

  /** Returns the segments that startup waits for. */
  List<Candidate> awaited(PreloadOptions options, long nowMs) {
    if (options.mode() == PreloadOptions.Mode.LAZY || wanted.isEmpty()) {
      return List.of();
    }
    long newestMs = Math.max(wanted.get(0).newestMs(nowMs), 0);
    long fromMs =
        options.mode() == PreloadOptions.Mode.ALL ? Long.MIN_VALUE : newestMs - options.recentMs();
    return wanted.stream()
        .filter(candidate -> candidate.newestMs(nowMs) >= fromMs)
        // Rebuilding a timeline can take a scan of many GiB, so startup does not wait for it.
        .filter(candidate -> candidate.isLoaded() || candidate.files().hasTimelineFile())
        .toList();
  }
}
