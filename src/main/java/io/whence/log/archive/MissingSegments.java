package io.whence.log.archive;

import io.whence.log.file.CorruptFileException;
import io.whence.log.file.Damage;
import io.whence.log.file.EpochEntry;
import io.whence.log.file.LeaderEpochCheckpoint;
import io.whence.log.file.SegmentNames;
import io.whence.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds offsets that the broker had but that are missing from the archive (the copy of its log
 * directory). An offset gap alone does not prove that data is missing, because compaction and
 * retention also leave gaps. This class therefore reports offsets as missing only if a checkpoint
 * shows that the broker had them, or if an index file exists without its segment. Each missing
 * range is reported as a {@link Damage}, which describes what was expected and what was found.
 */
final class MissingSegments {
  private final Path directory;
  private final ArchiveLoadOptions options;

  /** Base offsets of index files that have no segment. */
  private final TreeSet<Long> orphanedIndexes = new TreeSet<>();

  MissingSegments(Path directory, ArchiveLoadOptions options) throws IOException {
    this.directory = directory;
    this.options = options;
    List<String> names;
    try (Stream<Path> files = Files.list(directory)) {
      names = files.map(file -> String.valueOf(file.getFileName())).toList();
    }
    for (String name : names) {
      SegmentNames.baseOffset(name, SegmentNames.OFFSET_INDEX).ifPresent(orphanedIndexes::add);
      SegmentNames.baseOffset(name, SegmentNames.TIME_INDEX).ifPresent(orphanedIndexes::add);
    }
    // A broker renames a segment's files one at a time and can crash in between.
    for (String state : List.of("", SegmentNames.DELETED, SegmentNames.SWAP)) {
      String suffix = SegmentNames.LOG + state;
      names.forEach(
          name -> SegmentNames.baseOffset(name, suffix).ifPresent(orphanedIndexes::remove));
    }
  }

  /** Returns the start offset of a log that has no segment files. */
  long startWithoutSegments() {
    return Math.max(
        options.logStartOffset().orElse(0),
        orphanedIndexes.isEmpty() ? 0 : orphanedIndexes.first());
  }

  /** Returns the offsets missing before the first segment. */
  Optional<Damage> before(long firstOffset) {
    long logStart = tieredLogStart(firstOffset);
    if (logStart < firstOffset) {
      return Optional.of(
          new Damage(
              new OffsetRange(logStart, firstOffset),
              logFile(logStart).toString(),
              0,
              "segments from log start offset " + logStart,
              "none below offset " + firstOffset + "; they may be in remote (tiered) storage"));
    }
    if (orphanedIndexes.lower(firstOffset) == null || startWithoutSegments() >= firstOffset) {
      return Optional.empty();
    }
    return Optional.of(missingFile(orphanedIndexes.first(), startWithoutSegments(), firstOffset));
  }

  /**
   * Returns the broker's log start offset, which with tiered storage is below the first local
   * segment. The checkpointed offset is also below the first segment if retention deleted segments
   * after the checkpoint was written. The leader epoch checkpoint distinguishes the two cases:
   * retention removes the old entries from that file, whereas deleting the local copy of a tiered
   * segment leaves them in place.
   */
  private long tieredLogStart(long firstOffset) {
    long checkpointed = options.logStartOffset().orElse(firstOffset);
    if (checkpointed >= firstOffset) {
      return checkpointed;
    }
    try {
      List<EpochEntry> epochs =
          new LeaderEpochCheckpoint(directory.resolve(LeaderEpochCheckpoint.FILE_NAME)).read();
      // Tiered storage requires leader epochs.
      return epochs.isEmpty() ? firstOffset : Math.max(checkpointed, epochs.get(0).startOffset());
    } catch (CorruptFileException | IOException e) {
      return checkpointed; // Nothing proves that the records were deleted.
    }
  }

  /** Returns the offsets missing between the end of one segment and the base of the next. */
  Optional<Damage> between(long endOffset, long nextBase) {
    return Optional.ofNullable(orphanedIndexes.ceiling(endOffset))
        .filter(base -> base < nextBase && options.logStartOffset().orElse(0) < nextBase)
        .map(base -> missingFile(base, endOffset, nextBase));
  }

  /**
   * Returns a warning about a gap between segments that this broker's log cleaner did not cause.
   * Such a gap does not prove that data is missing, because a follower also replicates the gaps in
   * its leader's log.
   */
  Optional<String> unexplainedGap(long endOffset, long nextBase) {
    long explainedBelow = Math.max(options.cleanedOffset(), options.logStartOffset().orElse(0));
    if (nextBase <= Math.max(endOffset, explainedBelow)) {
      return Optional.empty();
    }
    return Optional.of(
        directory
            + ": no segment contains offsets ["
            + endOffset
            + ", "
            + nextBase
            + "); unless the topic was compacted, the copy is incomplete and results omit these offsets");
  }

  /**
   * Returns the log end according to the checkpoints and indexes. It is exact only after a clean
   * shutdown.
   *
   * @param foundEnd the end of the segments that are present
   * @param truncated whether crash recovery truncated the log, which discards uncommitted records
   */
  long expectedEnd(long foundEnd, boolean truncated) {
    if (options.cleanShutdown() && options.recoveryPoint().isPresent()) {
      return options.recoveryPoint().getAsLong();
    }
    if (truncated) {
      return options.highWatermarkOrZero();
    }
    long checkpointed = Math.max(options.highWatermarkOrZero(), options.recoveryPoint().orElse(0));
    if (orphanedIndexes.ceiling(foundEnd) == null) {
      return checkpointed;
    }
    // Indexes are sparse, so even a segment with empty indexes may have held a record.
    long base = orphanedIndexes.last();
    BrokerIndexCheck.OffsetGap tail = new BrokerIndexCheck.OffsetGap(base, base, Long.MAX_VALUE);
    return Math.max(
        checkpointed, BrokerIndexCheck.lastOffsetIn(tail, logFile(base)).orElse(base) + 1);
  }

  private Damage missingFile(long baseOffset, long startOffset, long endOffset) {
    return new Damage(
        new OffsetRange(startOffset, endOffset),
        logFile(baseOffset).toString(),
        0,
        "a segment for offsets [" + startOffset + ", " + endOffset + ")",
        "only its index; the copy is incomplete");
  }

  private Path logFile(long baseOffset) {
    return SegmentNames.path(directory, baseOffset, SegmentNames.LOG);
  }
}
