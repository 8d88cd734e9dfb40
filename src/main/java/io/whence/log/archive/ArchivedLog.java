package io.whence.log.archive;

import io.whence.log.AbortedTransactions;
import io.whence.log.DeletionTracker;
import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.file.Damage;
import io.whence.log.file.Disk;
import io.whence.log.file.RegularFiles;
import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.SegmentScanner;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Loads a partition directory written by a broker, without modifying it. Applies the broker's crash
 * recovery in memory. Not thread-safe; create one per partition.
 *
 * <p>A <i>timeline</i> is a segment's exact timestamp-to-offset index.
 */
public final class ArchivedLog {
  private final Path directory;
  private final ArchiveLoadOptions options;
  private final ArchivedIndexCache cache;
  private final MissingSegments missingSegments;
  private final List<SegmentView> segments = new ArrayList<>();

  /** The corrupt, missing or unsupported offset ranges found so far. */
  private final List<Damage> damages = new ArrayList<>();

  /**
   * The positions at which the log ends early because of corruption. They are reported to the
   * operator, but their offset ranges are empty, so they do not affect lookups.
   */
  private final List<Damage> truncations = new ArrayList<>();

  private final List<String> warnings = new ArrayList<>();
  private boolean truncatedByRecovery;

  private ArchivedLog(Path directory, ArchiveLoadOptions options) throws IOException {
    this.directory = directory;
    this.options = options;
    this.missingSegments = new MissingSegments(directory, options);
    this.cache = new ArchivedIndexCache(options, ArchivedScan.INDEX_INTERVAL_BYTES);
  }

  /** A loaded log and warnings for the operator. */
  public record Loaded(LogSnapshot log, List<String> warnings) {}

  /**
   * Loads the log in a partition directory.
   *
   * @throws IOException if a file cannot be read
   * @throws WhenceException {@code UNSUPPORTED_FORMAT}, {@code DAMAGED_LOG} or {@code
   *     STORAGE_ERROR} if the whole log is unusable
   */
  public static Loaded load(Path directory, ArchiveLoadOptions options) throws IOException {
    try {
      return new ArchivedLog(directory, options).load();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private Loaded load() throws IOException {
    TreeMap<Long, Path> files = ArchivedSegments.list(directory, ArchivedScan::nextOffset);
    long recoverFrom = files.isEmpty() ? 0 : recoveryStartOffset(files);
    for (Map.Entry<Long, Path> file : files.entrySet()) {
      if (truncatedByRecovery) {
        warnings.add(file.getValue() + ": ignored because it is after the recovered log end");
      } else {
        Long nextBase = files.higherKey(file.getKey());
        loadSegment(
            file.getKey(),
            file.getValue(),
            nextBase == null ? OptionalLong.empty() : OptionalLong.of(nextBase),
            file.getKey() >= recoverFrom && !options.salvage());
      }
    }
    return new Loaded(snapshot(), List.copyOf(warnings));
  }

  /**
   * Returns the base offset from which a broker would run recovery, or {@link Long#MAX_VALUE} after
   * a clean shutdown.
   */
  private long recoveryStartOffset(NavigableMap<Long, Path> files) {
    if (options.cleanShutdown()) {
      return Long.MAX_VALUE;
    }
    Long floor = files.floorKey(options.recoveryPoint().orElse(0));
    return floor == null ? files.firstKey() : floor;
  }

  private void loadSegment(long baseOffset, Path path, OptionalLong nextBase, boolean inRecovery)
      throws IOException {
    requireNoOverlap(baseOffset, path);
    if (!segments.isEmpty()) {
      checkGapBefore(baseOffset);
    }
    SegmentFile file = new SegmentFile(path, false, Disk.REAL, options.events());
    long fingerprint = ArchivedIndexCache.fingerprint(path);
    RegularFiles.require(path); // Special files can report size 0 and would look empty.
    long size = Files.size(path);
    Optional<SegmentView> cached = cache.read(file, baseOffset, size, fingerprint);
    if (cached.isPresent()) {
      segments.add(cached.get());
      return;
    }
    SegmentScanner.Result result =
        ArchivedScan.of(
            file,
            baseOffset,
            inRecovery ? SegmentScanner.OnFault.STOP : SegmentScanner.OnFault.SKIP,
            nextBase,
            cache.maxTimelineBytes());
    long previousEnd = segments.isEmpty() ? baseOffset : lastIndex().nextOffset();
    SegmentView view = new SegmentView(file, result.index(), compactedTimeline(result));
    segments.add(view);
    damages.addAll(result.damages());
    result.tail().ifPresent(tail -> handleCorruptTail(tail, inRecovery, previousEnd, nextBase));
    boolean truncated = result.tail().isEmpty() && reportTruncation(path, nextBase);
    boolean isIntact = result.damages().isEmpty() && result.tail().isEmpty() && !truncated;
    segments.set(
        segments.size() - 1,
        isIntact ? cache.write(view, fingerprint, warnings) : cache.applyMemoryBudget(view));
  }

  private void checkGapBefore(long baseOffset) {
    missingSegments.between(loadedEndOffset(), baseOffset).ifPresent(damages::add);
    missingSegments.unexplainedGap(loadedEndOffset(), baseOffset).ifPresent(warnings::add);
  }

  private static Optional<SegmentTimeline> compactedTimeline(SegmentScanner.Result result) {
    return result.timeline().map(SegmentTimeline::packed);
  }

  /**
   * Fails if a segment overlaps the previous one, because lookups require offsets to increase
   * across segments.
   */
  private void requireNoOverlap(long baseOffset, Path path) {
    long end = segments.isEmpty() ? 0 : lastIndex().nextOffset();
    if (baseOffset < end) {
      String last = segments.get(segments.size() - 1).file().path().toString();
      throw WhenceException.of(
          ErrorReason.DAMAGED_LOG,
          path + ": expected a base offset of at least " + end + ", where " + last + " ends",
          "path",
          path,
          "position",
          0,
          "expected",
          "a base offset of at least " + end,
          "found",
          baseOffset);
    }
  }

  /**
   * Checks whether the broker's index files refer to records beyond the end of the most recently
   * loaded segment. If they do, this method marks those offsets as missing and returns true.
   */
  private boolean reportTruncation(Path path, OptionalLong nextBase) {
    SegmentIndex last = lastIndex();
    BrokerIndexCheck.OffsetGap gap =
        new BrokerIndexCheck.OffsetGap(
            last.baseOffset(), last.nextOffset(), nextBase.orElse(Long.MAX_VALUE));
    OptionalLong lastIndexedOffset =
        nextBase.isPresent() && gap.startOffset() < gap.endOffset()
            ? BrokerIndexCheck.lastOffsetIn(gap, path)
            : OptionalLong.empty();
    lastIndexedOffset.ifPresent(
        offset ->
            damages.add(
                new Damage(
                    new OffsetRange(gap.startOffset(), gap.endOffset()),
                    path.toString(),
                    last.sizeBytes(),
                    "records up to indexed offset " + offset,
                    "the end of the file")));
    return lastIndexedOffset.isPresent();
  }

  private void handleCorruptTail(
      Damage tail, boolean inRecovery, long previousEnd, OptionalLong nextBase) {
    long nextOffset = tail.range().startOffset();
    if (inRecovery) {
      truncatedByRecovery = true;
      truncations.add(tail);
      warnings.add(tail + "; the log ends there, as it would after broker recovery");
      return;
    }
    if (tail.position() == 0) {
      // The file has no readable batch, so its base offset cannot be verified. The missing offsets
      // may start as early as the end of the previous segment.
      nextOffset = Math.min(nextOffset, previousEnd);
    }
    // The last segment must reach the recovery point, because all data below it was flushed.
    long lostUpTo = nextBase.orElse(options.recoveryPoint().orElse(0));
    if (lostUpTo > nextOffset) {
      damages.add(tail.withRange(new OffsetRange(nextOffset, lostUpTo)));
    } else if (nextBase.isPresent()) {
      warnings.add(tail + "; no offsets are missing");
    } else {
      truncations.add(tail);
      warnings.add(tail + "; the remaining data is unreadable, so the log ends there");
    }
  }

  private LogSnapshot snapshot() throws IOException {
    long firstOffset =
        segments.isEmpty()
            ? missingSegments.startWithoutSegments()
            : segments.get(0).index().baseOffset();
    Optional<Damage> missingStart = missingSegments.before(firstOffset);
    missingStart.ifPresent(missingRange -> warnings.add("missing data: " + missingRange));
    long logStartOffset =
        missingStart
            .map(missingRange -> missingRange.range().startOffset())
            .orElse(Math.max(options.logStartOffset().orElse(0), firstOffset));
    damages.forEach(
        damage ->
            warnings.add(
                (damage.olderFormat() ? "unsupported format: " : "corrupt data: ") + damage));
    reportMissingEnd();
    long logEndOffset = loadedEndOffset();
    if (logEndOffset < logStartOffset) {
      warnings.add(
          directory
              + ": log end offset "
              + logEndOffset
              + " is below log start offset "
              + logStartOffset
              + "; serving an empty log, as a broker would");
      return new LogSnapshot(
          List.of(), logStartOffset, logStartOffset, AbortedTransactions.NONE, List.of());
    }
    AbortedTransactions transactions =
        AbortedTransactions.of(
            segments.stream().map(SegmentView::index).toList(),
            ProducerSnapshots.transactionsOpenBefore(directory, firstOffset, logEndOffset),
            damages);
    List<Damage> allDamages = new ArrayList<>(damages);
    allDamages.addAll(truncations);
    missingStart.ifPresent(missingRange -> allDamages.add(0, missingRange));

    var log = new LogSnapshot(segments, logStartOffset, logEndOffset, transactions, allDamages);
    return new DeletionTracker().annotate(log).withCommittedTimelines(options.memory().timelines());
  }

  /** Returns the highest end offset among the segments and unreadable ranges found so far. */
  private long loadedEndOffset() {
    long end =
        segments.isEmpty() ? missingSegments.startWithoutSegments() : lastIndex().nextOffset();
    for (Damage damage : damages) {
      end = Math.max(end, damage.range().endOffset());
    }
    return end;
  }

  private void reportMissingEnd() {
    long foundEnd = loadedEndOffset();
    long expectedEnd = missingSegments.expectedEnd(foundEnd, truncatedByRecovery);
    if (expectedEnd <= foundEnd) {
      return;
    }
    Path path =
        segments.isEmpty()
            ? SegmentNames.path(directory, foundEnd, SegmentNames.LOG)
            : segments.get(segments.size() - 1).file().path();
    Damage tail =
        new Damage(
            new OffsetRange(foundEnd, expectedEnd),
            path.toString(),
            segments.isEmpty() ? 0 : lastIndex().sizeBytes(),
            "log end offset " + expectedEnd + " from the broker's checkpoints and indexes",
            foundEnd + "; the copy is incomplete");
    damages.add(tail);
    warnings.add("missing data: " + tail);
  }

  private SegmentIndex lastIndex() {
    return segments.get(segments.size() - 1).index();
  }
}
