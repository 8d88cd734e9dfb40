package io.whence.log.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.file.AtomicFile;
import io.whence.log.file.Damage;
import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.model.RecoveredFailures;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The index files of a sealed segment: its {@linkplain BlockIndex block index}, its {@linkplain
 * SegmentTimeline timeline}, and a READ_COMMITTED timeline if it has aborted records. A missing or
 * mismatched file is rebuilt from the log. The rebuild fails if the log no longer has the offsets,
 * size and timestamp statistics that were recorded for the segment. Thread-safe.
 */
public final class IndexFiles {
  /** Taken after the log's lock, and before the monitor of a {@link StoredTimeline}. */
  private final Object lock = new Object();

  private final SegmentFile log;
  private final SegmentIndex summary;
  private final boolean hasTransactions;
  private final BlocksSummary blocks;
  private final BlockIndexFile blockIndexFile;
  private final LogMemory memory;
  private final StoredTimeline timeline;

  @GuardedBy("lock")
  private @Nullable StoredTimeline committed;

  /** Differs from the path of {@link #blockIndexFile} once the segment is deleted. */
  @GuardedBy("lock")
  private Path blockIndexPath;

  /** Once set, no file may be written, because its name may belong to another segment. */
  @GuardedBy("lock")
  private boolean closed;

  /**
   * Creates an instance without reading any file.
   *
   * @param timelineSummary empty if the timeline file is missing or does not match
   */
  public IndexFiles(
      SegmentFile log,
      SegmentIndex index,
      BlocksSummary blocks,
      BlockIndexFile file,
      Optional<TimelineFile.Summary> timelineSummary,
      LogMemory memory) {
    this.log = log;
    this.summary = index.withBlocks(BlockIndex.NONE).withTransactions(List.of());
    this.hasTransactions = !index.transactions().isEmpty();
    this.blocks = blocks;
    this.blockIndexFile = file;
    this.memory = memory;
    this.blockIndexPath = file.path();
    this.timeline = new StoredTimeline(this, summary, null, timelineSummary);
  }

  /** Creates an instance for a segment that has both index files. */
  public static IndexFiles of(
      SegmentFile log, TimelineFile.Summary stored, BlockIndexFile file, LogMemory memory) {
    return new IndexFiles(log, stored.index(), stored.blocks(), file, Optional.of(stored), memory);
  }

  /** Returns the path of another index file of the segment that a block index belongs to. */
  public static Path siblingPath(Path blockIndexPath, String suffix) {
    String name = String.valueOf(blockIndexPath.getFileName());
    return blockIndexPath.resolveSibling(name.replace(BlockIndexFile.SUFFIX, suffix));
  }

  /** Logs a failure to store an index that can be rebuilt from the log. */
  public static void logWriteFailure(Path file, IOException failure) {
    RecoveredFailures.logFileError(
        "cannot store the index of a segment, so its lookups may read the log", file, failure);
  }

  /** Returns the segment index, which loads its blocks from these files. */
  public SegmentIndex index() {
    return summary.withBlocks(new StoredBlocks(this, blocks.count(), memory.blocks()));
  }

  /** Returns a new slot for the timeline of all data records. */
  public TimelineSlot slot(Optional<SegmentTimeline> loaded) {
    return new TimelineSlot(loaded, timeline);
  }

  BlocksSummary blocks() {
    return blocks;
  }

  SegmentFile log() {
    return log;
  }

  TimelineFile timelineFile(@Nullable CommittedScope scope) {
    Path path = blockIndexFile.path();
    return scope == null
        ? new TimelineFile(siblingPath(path, TimelineFile.SUFFIX), blockIndexFile.key())
        : new TimelineFile(
            siblingPath(path, SegmentNames.COMMITTED),
            blockIndexFile.key(),
            OptionalLong.of(scope.abortsHash()));
  }

  /**
   * Returns a slot for the READ_COMMITTED timeline, if a file covers the scope. The timeline is
   * loaded only if the budget allows it.
   */
  public Optional<TimelineSlot> openCommitted(CommittedScope scope) {
    synchronized (lock) {
      CommittedScope current = committed == null ? null : committed.scope();
      if (current != null
          && current.abortsHash() == scope.abortsHash()
          && current.startOffset() <= scope.startOffset()) {
        // The log was reloaded, and its earlier snapshots may still use the file.
        StoredTimeline stored = Objects.requireNonNull(committed);
        boolean fits = memory.timelines().tryReserveAtOpen(stored.memoryBytes());
        return Optional.of(new TimelineSlot(fits ? stored.load() : Optional.empty(), stored));
      }
      return timelineFile(scope)
          .read(stored -> covers(stored, scope) && memory.timelines().tryReserveAtOpen(stored))
          .filter(contents -> covers(contents.summary(), scope))
          .map(
              contents ->
                  setCommitted(
                      new CommittedScope(
                          contents.summary().startOffset(),
                          scope.abortsHash(),
                          scope.crossingAborts()),
                      contents.summary().index().timestamps(),
                      Optional.of(contents.summary()),
                      contents.timeline()));
    }
  }

  private boolean covers(TimelineFile.Summary stored, CommittedScope scope) {
    return stored.blocks().equals(blocks) && stored.startOffset() <= scope.startOffset();
  }

  /** Writes the READ_COMMITTED timeline, and returns a slot that holds it. */
  public TimelineSlot writeCommitted(
      CommittedScope scope, TimestampHealth timestamps, SegmentTimeline loaded) {
    synchronized (lock) {
      closeCommitted();
      SegmentIndex index = summary.withTimestamps(timestamps);
      TimelineFile file = timelineFile(scope);
      Optional<TimelineFile.Summary> written = Optional.empty();
      try {
        if (!closed) {
          written =
              Optional.of(
                  file.write(index, blocks, loaded, scope.startOffset(), AtomicFile.Sync.NONE));
        }
      } catch (IOException e) {
        logWriteFailure(file.path(), e);
      }
      return setCommitted(scope, timestamps, written, Optional.of(loaded));
    }
  }

  private TimelineSlot setCommitted(
      CommittedScope scope,
      TimestampHealth timestamps,
      Optional<TimelineFile.Summary> stored,
      Optional<SegmentTimeline> loaded) {
    synchronized (lock) {
      closeCommitted();
      committed = new StoredTimeline(this, summary.withTimestamps(timestamps), scope, stored);
      if (closed) {
        committed.close();
      }
      return new TimelineSlot(loaded, committed);
    }
  }

  @GuardedBy("lock")
  private void closeCommitted() {
    if (committed != null) {
      committed.close();
    }
  }

  BlockIndex readBlocks() {
    SegmentIndex index = readIndex();
    return index.blocks().load().withAborts(AbortedSpans.of(index.transactions()));
  }

  List<TransactionEvent> readTransactions() {
    if (!hasTransactions) {
      return List.of();
    }
    return timelineFile(null)
        .readSummary()
        .filter(stored -> stored.blocks().equals(blocks) && matches(stored.index()))
        .map(TimelineFile.Summary::index)
        .orElseGet(this::readIndex)
        .transactions();
  }

  private SegmentIndex readIndex() {
    Optional<BlockIndexFile.Contents> contents;
    synchronized (lock) {
      contents = new BlockIndexFile(blockIndexPath, blockIndexFile.key()).read();
    }
    return contents
        .filter(c -> c.crc() == blocks.crc() && matches(c.index()))
        .map(BlockIndexFile.Contents::index)
        .orElseGet(this::rebuildBlockIndex);
  }

  /** Ignores the transaction events, which the checksum of the block index covers. */
  private boolean matches(SegmentIndex index) {
    return index.withTransactions(List.of()).hasSameSummary(summary);
  }

  private SegmentIndex rebuildBlockIndex() {
    BlockIndexFile.Key key = blockIndexFile.key();
    SegmentIndexBuilder builder =
        new SegmentIndexBuilder(summary.baseOffset(), key.indexIntervalBytes());
    builder.discardTimeline();
    SegmentScanner.Result scan =
        new SegmentScanner(
                log,
                summary.sizeBytes(),
                builder,
                SegmentScanner.OnFault.STOP,
                OptionalLong.empty())
            .scan();
    if (scan.tail().isPresent()) {
      throw reportCorruption(scan.tail().get().withRange(summary.offsets()));
    }
    byte[] bytes = BlockIndexFile.encode(scan.index(), key);
    if (BlockIndexFile.crcOf(bytes) != blocks.crc() || !matches(scan.index())) {
      throw reportCorruption(logChanged(log, summary));
    }
    synchronized (lock) {
      try {
        if (!closed) {
          new AtomicFile(blockIndexPath).write(bytes);
        }
      } catch (IOException e) {
        logWriteFailure(blockIndexPath, e);
      }
    }
    reportRebuild();
    return scan.index();
  }

  void reportRebuild() {
    memory.timelines().events().onIndexRebuilt(log.path());
  }

  static Damage logChanged(SegmentFile log, SegmentIndex summary) {
    return new Damage(
        summary.offsets(),
        log.path().toString(),
        0,
        "batches matching the segment index",
        "different batches; the file was changed after it was opened");
  }

  private WhenceException reportCorruption(Damage damage) {
    log.reportCorruption(damage.position(), damage.expected(), damage.found());
    return damage.toException();
  }

  /**
   * Closes the files, and renames the block index to match the renamed .log file of a deleted
   * segment. Readers of older snapshots then search the log through that index. If the renamed file
   * remains, the next startup deletes it.
   */
  public void renameForDeletion(Path deletedLog) throws IOException {
    String name = String.valueOf(deletedLog.getFileName());
    synchronized (lock) {
      close();
      Path renamed =
          deletedLog.resolveSibling(name.replace(SegmentNames.LOG, BlockIndexFile.SUFFIX));
      if (Files.exists(blockIndexPath)) {
        Files.move(blockIndexPath, renamed, StandardCopyOption.REPLACE_EXISTING);
      }
      blockIndexPath = renamed;
    }
  }

  /** Closes the timeline files and prevents further writes. */
  public void close() {
    synchronized (lock) {
      closed = true;
      timeline.close();
      closeCommitted();
    }
  }

  void deleteBlockIndex() throws IOException {
    synchronized (lock) {
      Files.deleteIfExists(blockIndexPath);
    }
  }
}
