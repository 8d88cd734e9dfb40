package io.whence.log.archive;

import io.whence.log.SegmentView;
import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentFile;
import io.whence.log.index.BlockIndexFile;
import io.whence.log.index.BlocksSummary;
import io.whence.log.index.IndexFiles;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimelineBudget;
import io.whence.log.index.TimelineFile;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;

/**
 * An on-disk cache of the indexes that Whence builds for a broker's segment files. It avoids
 * rebuilding them after a restart. Each segment has a {@linkplain io.whence.log.index.BlockIndex
 * block index} and a {@linkplain SegmentTimeline timeline}. The cache never causes a failure: an
 * unreadable file is treated as missing, and a failed write only produces a warning. Not
 * thread-safe.
 */
final class ArchivedIndexCache {
  private final ArchiveLoadOptions options;
  private final int indexIntervalBytes;
  private boolean writeFailed;

  ArchivedIndexCache(ArchiveLoadOptions options, int indexIntervalBytes) {
    this.options = options;
    this.indexIntervalBytes = indexIntervalBytes;
  }

  /**
   * Returns a hash of a file's attributes, which detects a changed file without reading its
   * contents.
   */
  static long fingerprint(Path log) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(log, BasicFileAttributes.class);
    long hash = attributes.size();
    hash = mix(hash, attributes.lastModifiedTime());
    hash = 31 * hash + String.valueOf(attributes.fileKey()).hashCode();
    return mix(hash, changeTime(log).orElse(attributes.creationTime()));
  }

  /** Returns the size of the largest timeline that a scan should build. */
  long maxTimelineBytes() {
    TimelineBudget budget = options.memory().timelines();
    // Without a file, the timeline cannot be built later.
    return options.cacheDirectory() == null || writeFailed
        ? budget.budgetBytes() / 2
        : budget.maxTimelineBytesAtOpen();
  }

  /** Returns the inode change time. Unlike the modification time, it cannot be reset by a user. */
  private static Optional<FileTime> changeTime(Path log) throws IOException {
    try {
      return Optional.of((FileTime) Files.getAttribute(log, "unix:ctime"));
    } catch (UnsupportedOperationException | IllegalArgumentException e) {
      return Optional.empty(); // This is not a Unix file system.
    }
  }

  private static long mix(long hash, FileTime time) {
    return (31 * hash + time.toInstant().getEpochSecond()) * 31 + time.toInstant().getNano();
  }

  /**
   * Returns a segment from the cache, if the cached index matches the file's fingerprint, base
   * offset and size.
   */
  Optional<SegmentView> read(SegmentFile log, long baseOffset, long size, long fingerprint) {
    try {
      return file(log, fingerprint)
          .flatMap(file -> read(log, file))
          .filter(view -> view.index().baseOffset() == baseOffset)
          .filter(view -> view.index().sizeBytes() == size);
    } catch (UncheckedIOException e) {
      return Optional.empty();
    }
  }

  private Optional<SegmentView> read(SegmentFile log, BlockIndexFile file) {
    Optional<TimelineFile.Contents> contents =
        timelineFile(file).read(options.memory().timelines()::tryReserveAtOpen);
    if (contents.isEmpty()) {
      return file.read().map(blocks -> withoutTimeline(log, blocks, file));
    }
    TimelineFile.Summary summary = contents.get().summary();
    if (summary.layout().isEmpty()) {
      // A cache that cannot be changed keeps this unused file.
      var unused =
          IndexFiles.siblingPath(file.path(), TimelineFile.OBSOLETE_SUFFIX).toFile().delete();
    }
    IndexFiles files = IndexFiles.of(log, summary, file, options.memory());
    return Optional.of(new SegmentView(log, files, contents.get().timeline()));
  }

  private SegmentView withoutTimeline(
      SegmentFile log, BlockIndexFile.Contents contents, BlockIndexFile file) {
    BlocksSummary blocks = BlocksSummary.of(contents.index().blocks().load(), contents.crc());
    IndexFiles files =
        new IndexFiles(log, contents.index(), blocks, file, Optional.empty(), options.memory());
    return new SegmentView(log, files, Optional.empty());
  }

  private static TimelineFile timelineFile(BlockIndexFile file) {
    return new TimelineFile(IndexFiles.siblingPath(file.path(), TimelineFile.SUFFIX), file.key());
  }

  private Optional<BlockIndexFile> file(SegmentFile log, long fingerprint) {
    BlockIndexFile.Key key = new BlockIndexFile.Key(fingerprint, indexIntervalBytes);
    return options.cacheFile(log.path()).map(path -> new BlockIndexFile(path, key));
  }

  /**
   * Writes the index of an intact segment to the cache.
   *
   * @param view the segment with its timeline
   * @param warnings receives a warning for the first failed write
   * @return the segment, with its block index backed by the cache if the write succeeded. The
   *     timeline is omitted if it does not fit into the memory budget.
   */
  SegmentView write(SegmentView view, long fingerprint, List<String> warnings) {
    BlockIndexFile file = file(view.file(), fingerprint).orElse(null);
    if (file == null || writeFailed) {
      return applyMemoryBudget(view);
    }
    try {
      return write(view, file);
    } catch (IOException e) {
      writeFailed = true;
      warnings.add(
          file.path() + ": could not be written, so the next startup rescans the log: " + e);
      return applyMemoryBudget(view);
    }
  }

  /**
   * Applies the memory budget to a segment that is not cached. Its block index stays in memory, but
   * its timeline is kept only if it fits into the budget. A dropped timeline cannot be loaded
   * later, because it has no file.
   */
  SegmentView applyMemoryBudget(SegmentView view) {
    return new SegmentView(
        view.file(), view.index(), view.timeline().flatMap(options.memory().timelines()::reserve));
  }

  private SegmentView write(SegmentView view, BlockIndexFile file) throws IOException {
    SegmentIndex index = view.index();
    Files.createDirectories(file.path().toAbsolutePath().getParent());
    BlocksSummary blocks = BlocksSummary.of(index.blocks().load(), file.write(index));
    SegmentTimeline timeline = view.slot().timeline();
    Optional<TimelineFile.Summary> written =
        timeline == null
            ? Optional.empty()
            : Optional.of(
                timelineFile(file)
                    .write(index, blocks, timeline, index.baseOffset(), AtomicFile.Sync.DURABLE));
    IndexFiles files = new IndexFiles(view.file(), index, blocks, file, written, options.memory());
    return new SegmentView(
        view.file(),
        files,
        view.timeline()
            .filter(t -> options.memory().timelines().tryReserveAtOpen(t.sizeInBytes())));
  }
}
