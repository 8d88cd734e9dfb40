package io.whence.log.preload;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.index.PageFile;
import io.whence.log.index.StoredTimeline;
import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides what each stored timeline keeps in memory. The newest ones are loaded whole, in the
 * memory that pinned indexes leave. The next ones keep their page directory, and the oldest keep
 * nothing. Each list is ordered newest first. Immutable.
 *
 * @param nonEvictableBytes the size of the indexes that have no file, such as those of active and
 *     corrupt segments
 * @param nonEvictableCount the number of segments with such an index
 * @param toKeep the timelines to keep in memory
 * @param toEvict the remaining timelines
 * @param toPage those of {@code toEvict} whose directory is kept in memory
 * @param directoriesToEvict the directories that are in memory and not part of the plan
 */
record PreloadPlan(
    long nonEvictableBytes,
    int nonEvictableCount,
    List<Candidate> toKeep,
    List<Candidate> toEvict,
    List<Candidate> toPage,
    List<PageFile> directoriesToEvict) {

  /**
   * A segment's timeline that can be evicted and loaded again.
   *
   * @param newestMs the largest timestamp, capped at the current time so that a future timestamp
   *     does not make the segment look newer
   */
  record Candidate(
      String source,
      TopicPartition partition,
      SegmentView view,
      StoredTimeline stored,
      long newestMs) {

    long baseOffset() {
      return view.index().baseOffset();
    }

    boolean isLoaded() {
      return view.slot().timeline() != null;
    }

    boolean isReadable() {
      return stored.state() == StoredTimeline.State.READABLE;
    }

    /** Returns whether the timeline is loaded, or can be loaded now or after a rebuild. */
    boolean isLoadable() {
      return isLoaded() || isReadable() || stored.needsRebuild();
    }

    /** Returns whether the timeline is already loaded or a lookup has requested it. */
    boolean isRequested() {
      return isLoaded() || view.slot().isLoadRequested();
    }
  }

  /** Creates a plan for all logs of all sources. */
  static PreloadPlan of(
      List<PreloadSource> sources,
      PreloadOptions options,
      long nonEvictableBytes,
      long directoryBytes,
      long nowMs) {
    Inventory inventory = new Inventory(nowMs);
    for (PreloadSource source : sources) {
      source.preloadedLogs().forEach(log -> inventory.add(source.name(), log));
    }
    inventory.candidates.sort(Comparator.comparingLong(Candidate::newestMs).reversed());
    PreloadPlan plan =
        new PreloadPlan(
            nonEvictableBytes,
            inventory.nonEvictableCount,
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>());
    plan.allocateTimelines(inventory.candidates, options);
    plan.allocateDirectories(directoryBytes);
    return plan;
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
      LogSnapshot snapshot = log.snapshot();
      int count = snapshot.segmentCount();
      for (int i = 0; i < count; i++) {
        SegmentView view = snapshot.segment(i);
        if (view.index().nextOffset() <= snapshot.logStartOffset() && i + 1 < count) {
          view.slot().evict();
        } else {
          add(source, log.partition(), view);
        }
      }
      snapshot.storedCommittedViews().forEach(view -> add(source, log.partition(), view));
    }

    private void add(String source, TopicPartition partition, SegmentView view) {
      StoredTimeline stored = view.slot().stored();
      if (stored == null) {
        nonEvictableCount++;
      } else {
        long newestMs = Math.min(view.index().timestamps().maxMs(), nowMs);
        candidates.add(new Candidate(source, partition, view, stored, newestMs));
      }
    }
  }

  private void allocateTimelines(List<Candidate> candidates, PreloadOptions options) {
    long capacity = options.plannedBytes() - nonEvictableBytes;
    long free = capacity;
    boolean isExhausted = false;
    for (Candidate candidate : candidates) {
      boolean isRequested = options.mode() != PreloadOptions.Mode.LAZY || candidate.isRequested();
      long bytes = candidate.view().timelineBytes();
      if (!isRequested || isExhausted || !candidate.isLoadable()) {
        toEvict.add(candidate);
      } else if (bytes > free) {
        // The first timeline that does not fit ends the allocation. The exception is a timeline
        // that is larger than the whole budget, which is skipped so that older segments can still
        // be loaded.
        isExhausted = bytes <= capacity;
        toEvict.add(candidate);
      } else {
        free -= bytes;
        toKeep.add(candidate);
      }
    }
  }

  private void allocateDirectories(long capacity) {
    toKeep.forEach(this::evictDirectory);
    long free = capacity;
    for (Candidate candidate : toEvict) {
      PageFile pages = candidate.stored().pages();
      boolean isWanted = pages != null && pages.directoryBytes() <= capacity;
      free -= pages != null && isWanted ? pages.directoryBytes() : 0;
      if (isWanted && free >= 0) {
        toPage.add(candidate);
      } else {
        evictDirectory(candidate);
      }
    }
  }

  private void evictDirectory(Candidate candidate) {
    PageFile pages = candidate.stored().pages();
    if (pages != null && pages.isDirectoryLoaded()) {
      directoriesToEvict.add(pages);
    }
  }

  /** Returns the timelines whose file is unusable now, newest first. */
  List<Candidate> toRebuild() {
    return Stream.concat(toKeep.stream(), toEvict.stream())
        .filter(candidate -> candidate.stored().needsRebuild())
        .toList();
  }

  PreloadStatus.Files fileStatus() {
    long directoryBytes = 0;
    int unloaded = 0;
    for (Candidate candidate : toEvict) {
      PageFile pages = candidate.stored().pages();
      if (pages != null && pages.isDirectoryLoaded()) {
        directoryBytes += pages.directoryBytes();
      } else if (pages != null) {
        unloaded++;
      }
    }
    return new PreloadStatus.Files(toRebuild().size(), directoryBytes, unloaded);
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
        // Rebuilding a file can require scanning many GiB, so startup does not wait for it.
        .filter(candidate -> candidate.isLoaded() || candidate.isReadable())
        .toList();
  }
}
