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
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The index files of a sealed segment. A missing or mismatched file is rebuilt from the log. The
 * rebuild fails if the log no longer has the offsets, size and timestamp statistics that were
 * recorded for the segment. Thread-safe.
 *
 * <p>The two files hold the {@linkplain BlockIndex block index} and the {@linkplain SegmentTimeline
 * timeline}. A <i>complete</i> timeline lists every record. A smaller, <i>lookup-only</i> timeline
 * may omit records that can never be the result of a timestamp lookup.
 */
public final class IndexFiles extends StoredTimeline {

  /**
   * Guards the files. A thread that also needs the log's lock must acquire the log's lock first.
   */
  private final Object lock = new Object();

  private final SegmentFile log;
  private final SegmentIndex summary;
  private final boolean hasTransactions;
  private final BlocksSummary blocks;
  private final BlockIndexFile.Key key;
  private final LogMemory memory;

  @GuardedBy("lock")
  private Path blockIndexPath;

  /**
   * Set once the segment is removed from the log or closed. From then on, the files must not be
   * written, because their names may belong to another segment.
   */
  @GuardedBy("lock")
  private boolean writesDisabled;

  private IndexFiles(
      SegmentFile log,
      SegmentIndex summary,
      BlocksSummary blocks,
      BlockIndexFile file,
      LogMemory memory) {
    super(summary.timestamps().recordCount());
    this.log = log;
    this.summary = summary.withBlocks(BlockIndex.NONE).withTransactions(List.of());
    this.hasTransactions = !summary.transactions().isEmpty();
    this.blocks = blocks;
    this.key = file.key();
    this.memory = memory;
    this.blockIndexPath = file.path();
  }

  /**
   * Creates an instance for a segment that has a block index file but may have no timeline file.
   */
  public static IndexFiles withBlocks(
      SegmentFile log,
      SegmentIndex index,
      BlocksSummary blocks,
      BlockIndexFile file,
      LogMemory memory) {
    return new IndexFiles(log, index, blocks, file, memory);
  }

  /**
   * Marks the timeline file as present, and sets the in-memory sizes of the stored timeline and of
   * its lookup-only form.
   */
  public IndexFiles withTimeline(long memoryBytes, long lookupBytes) {
    setStored(memoryBytes, lookupBytes);
    return this;
  }

  /** Creates an instance for a segment that has both index files. */
  public static IndexFiles of(
      SegmentFile log, TimelineFile.Summary stored, BlockIndexFile file, LogMemory memory) {
    return withBlocks(log, stored.index(), stored.blocks(), file, memory)
        .withTimeline(stored.memoryBytes(), stored.lookupBytes());
  }

  /** Returns the path of the timeline that accompanies a block index file. */
  public static Path timelinePath(Path blockIndexPath) {
    String name = String.valueOf(blockIndexPath.getFileName());
    return blockIndexPath.resolveSibling(name.replace(BlockIndexFile.SUFFIX, TimelineFile.SUFFIX));
  }

  /** Logs a failure to store an index that is usable in memory and can be rebuilt from the log. */
  public static void logWriteFailure(Path file, IOException failure) {
    RecoveredFailures.logFileError(
        "cannot store the index of a segment, so the next load scans the segment again",
        file,
        failure);
  }

  /** Returns the segment index, which loads its blocks from these files. */
  public SegmentIndex index() {
    return summary.withBlocks(new StoredBlocks(this, blocks.count(), memory.blocks()));
  }

  public BlocksSummary blocks() {
    return blocks;
  }

  BlockIndex readBlocks() {
    return readIndex().blocks().load();
  }

  List<TransactionEvent> readTransactions() {
    if (!hasTransactions) {
      return List.of();
    }
    return readTimelineFile(stored -> false)
        .map(contents -> contents.summary().index())
        .orElseGet(this::readIndex)
        .transactions();
  }

  private SegmentIndex readIndex() {
    Optional<BlockIndexFile.Contents> contents;
    synchronized (lock) {
      contents = new BlockIndexFile(blockIndexPath, key).read();
    }
    return contents
        .filter(c -> c.crc() == blocks.crc() && matches(c.index()))
        .map(BlockIndexFile.Contents::index)
        .orElseGet(() -> rebuildFromLog().index());
  }

  /** Reads the stored timeline, which may be incomplete, or else rebuilds it from the log. */
  public SegmentTimeline readTimeline() {
    Optional<TimelineFile.Contents> contents = readTimelineFile(this::isUntrimmed);
    if (contents.isPresent() && !isUntrimmed(contents.get().summary())) {
      return updateMemorySizes(upgrade()); // The file is intact, so no rebuild is reported.
    }
    return updateMemorySizes(
        contents
            .flatMap(TimelineFile.Contents::timeline)
            .orElseGet(() -> timelineOf(rebuildFromLog())));
  }

  /**
   * Reads the complete timeline. If the file is missing or its timeline is incomplete, scans the
   * log and upgrades the file.
   */
  public SegmentTimeline readCompleteTimeline() {
    return updateMemorySizes(
        readTimelineFile(this::isUntrimmed)
            .flatMap(TimelineFile.Contents::timeline)
            .filter(SegmentTimeline::isComplete)
            .orElseGet(this::upgrade));
  }

  private SegmentTimeline upgrade() {
    SegmentScanner.Result scanResult = scanLog();
    SegmentTimeline timeline = timelineOf(scanResult);
    synchronized (lock) {
      try {
        if (!writesDisabled) {
          new TimelineFile(timelinePath(blockIndexPath), key)
              .upgrade(scanResult.index(), blocks, timeline);
        }
      } catch (IOException e) {
        logWriteFailure(timelinePath(blockIndexPath), e);
      }
    }
    return timeline;
  }

  private Optional<TimelineFile.Contents> readTimelineFile(TimelineFile.TimelineFilter filter) {
    Optional<TimelineFile.Contents> contents;
    synchronized (lock) {
      contents = new TimelineFile(timelinePath(blockIndexPath), key).read(filter);
    }
    return contents.filter(
        c -> c.summary().blocks().equals(blocks) && matches(c.summary().index()));
  }

  /** Ignores the transaction events, which the checksum of the block index covers. */
  private boolean matches(SegmentIndex index) {
    return index.withTransactions(List.of()).hasSameSummary(summary);
  }

  /**
   * Returns whether a stored timeline covers the whole segment. A timeline that was trimmed to a
   * log start offset cannot be used here, because this class does not know the current log start
   * offset.
   */
  private boolean isUntrimmed(TimelineFile.Summary stored) {
    return stored.timelineStart() <= summary.baseOffset();
  }

  private SegmentTimeline timelineOf(SegmentScanner.Result scanResult) {
    return scanResult
        .timeline()
        .map(SegmentTimeline::packed)
        .orElseThrow(
            () -> new IllegalStateException(log.path() + ": the scan did not build a timeline"));
  }

  private SegmentScanner.Result rebuildFromLog() {
    SegmentScanner.Result scanResult = scanLog();
    rewriteFiles(scanResult, BlockIndexFile.encode(scanResult.index(), key));
    memory.timelines().events().onIndexRebuilt(log.path());
    return scanResult;
  }

  private SegmentScanner.Result scanLog() {
    SegmentScanner.Result scanResult =
        new SegmentScanner(
                log,
                summary.sizeBytes(),
                new SegmentIndexBuilder(summary.baseOffset(), key.indexIntervalBytes()),
                SegmentScanner.OnFault.STOP,
                OptionalLong.empty())
            .scan();
    if (scanResult.tail().isPresent()) {
      throw reportCorruption(scanResult.tail().get().withRange(summary.offsets()));
    }
    byte[] bytes = BlockIndexFile.encode(scanResult.index(), key);
    if (BlockIndexFile.crcOf(bytes) != blocks.crc() || !matches(scanResult.index())) {
      throw logChangedFailure();
    }
    return scanResult;
  }

  private WhenceException logChangedFailure() {
    return reportCorruption(
        new Damage(
            summary.offsets(),
            log.path().toString(),
            0,
            "batches matching the segment index",
            "different batches; the file was changed after it was opened"));
  }

  private WhenceException reportCorruption(Damage damage) {
    log.reportCorruption(damage.position(), damage.expected(), damage.found());
    return damage.toException();
  }

  private void rewriteFiles(SegmentScanner.Result scanResult, byte[] blockIndex) {
    Optional<SegmentTimeline> timeline = scanResult.timeline().map(SegmentTimeline::packed);
    synchronized (lock) {
      if (writesDisabled) {
        return;
      }
      try {
        new AtomicFile(blockIndexPath).write(blockIndex);
        if (timeline.isPresent()) {
          new TimelineFile(timelinePath(blockIndexPath), key)
              .write(scanResult.index(), blocks, timeline.get(), summary.baseOffset());
          setStored(timeline.get().sizeInBytes(), timeline.get().lookupSizeInBytes());
        }
      } catch (IOException e) {
        logWriteFailure(blockIndexPath, e);
      }
    }
  }

  /**
   * Renames the index files to match the renamed .log file of a deleted segment, because another
   * segment may need their names. Any renamed files that remain are deleted at the next startup.
   */
  public void renameForDeletion(Path deletedLog) throws IOException {
    String name = String.valueOf(deletedLog.getFileName());
    synchronized (lock) {
      writesDisabled = true;
      Path renamed =
          deletedLog.resolveSibling(name.replace(SegmentNames.LOG, BlockIndexFile.SUFFIX));
      moveIfExists(timelinePath(blockIndexPath), timelinePath(renamed));
      moveIfExists(blockIndexPath, renamed);
      blockIndexPath = renamed;
    }
  }

  private static void moveIfExists(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** Prevents further writes. */
  public void disableWrites() {
    synchronized (lock) {
      writesDisabled = true;
    }
  }

  void delete() throws IOException {
    synchronized (lock) {
      Files.deleteIfExists(blockIndexPath);
      Files.deleteIfExists(timelinePath(blockIndexPath));
    }
  }
}
