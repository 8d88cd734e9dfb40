package io.whence.log.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.file.AtomicFile;
import io.whence.log.file.Damage;
import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The index files of a sealed segment. A missing or mismatched file is rebuilt from the log. If the
 * log no longer matches the segment's summary, the read fails (I6). Thread safety: thread-safe.
 */
public final class IndexFiles {
  /** Estimates the size of an unknown timeline, together with {@link #GUESSED_BYTES}. */
  private static final int GUESSED_RECORD_BYTES = 2;

  private static final int GUESSED_BYTES = 1024;

  /** Guards the files; taken after the lock of a log, never before. */
  private final Object lock = new Object();

  private final SegmentFile log;
  private final SegmentIndex summary;
  private final BlocksSummary blocks;
  private final BlockIndexFile.Key key;
  private final LogMemory memory;

  @GuardedBy("lock")
  private Path blockIndexPath;

  @GuardedBy("lock")
  private Path timelinePath;

  /** The segment has left the log, so its file names may belong to another segment. */
  @GuardedBy("lock")
  private boolean ended;

  private volatile long timelineMemoryBytes;
  private volatile long lookupMemoryBytes;

  /** Whether {@link #timelineMemoryBytes} is known to be the size of the complete timeline. */
  private volatile boolean measuredComplete;

  private volatile boolean upgradeFailed;
  private volatile boolean hasTimelineFile;
  private volatile boolean timelineUnreadable;
  private volatile long pausedUntilPass;

  private IndexFiles(
      SegmentFile log,
      SegmentIndex summary,
      BlocksSummary blocks,
      BlockIndexFile file,
      LogMemory memory) {
    this.log = log;
    this.summary = summary.withBlocks(BlockIndex.NONE);
    this.blocks = blocks;
    this.key = file.key();
    this.memory = memory;
    this.blockIndexPath = file.path();
    this.timelinePath = timelinePath(file.path());
    this.timelineMemoryBytes = estimatedBytes();
    this.lookupMemoryBytes = estimatedBytes();
  }

  private long estimatedBytes() {
    return GUESSED_BYTES + GUESSED_RECORD_BYTES * summary.timestamps().recordCount();
  }

  /** Creates the files of a segment whose timeline file may be missing. */
  public static IndexFiles withBlocks(
      SegmentFile log,
      SegmentIndex whole,
      BlocksSummary blocks,
      BlockIndexFile file,
      LogMemory memory) {
    return new IndexFiles(log, whole, blocks, file, memory);
  }

  /** Records that the timeline file exists, and the memory sizes of its timeline. */
  public IndexFiles withTimeline(long memoryBytes, long lookupBytes) {
    timelineMemoryBytes = memoryBytes;
    lookupMemoryBytes = lookupBytes;
    hasTimelineFile = true;
    return this;
  }

  /** Takes over both index files. */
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

  /** Returns the segment index, which loads its blocks from these files. */
  public SegmentIndex index() {
    return summary.withBlocks(new StoredBlocks(this, blocks.count(), memory.blocks()));
  }

  public BlocksSummary blocks() {
    return blocks;
  }

  /** Returns the memory size of the stored timeline, or an estimate. */
  public long timelineMemoryBytes() {
    return timelineMemoryBytes;
  }

  /** Returns the size of {@link SegmentTimeline#forLookups}, or an estimate. */
  public long lookupMemoryBytes() {
    return lookupMemoryBytes;
  }

  /** Returns the size of {@link #readCompleteTimeline}, or an estimate. */
  public long completeMemoryBytes() {
    return measuredComplete || timelineMemoryBytes > lookupMemoryBytes
        ? timelineMemoryBytes
        : estimatedBytes();
  }

  /** Returns whether corruption prevents completing the timeline, so that it is not retried. */
  public boolean hasUpgradeFailed() {
    return upgradeFailed;
  }

  public void setUpgradeFailed() {
    upgradeFailed = true;
  }

  /** Returns whether the timeline file is known to exist. Otherwise, loading needs a log scan. */
  public boolean hasTimelineFile() {
    return hasTimelineFile;
  }

  /** Returns whether loading has failed permanently, for example because the log is corrupt. */
  public boolean isTimelineUnreadable() {
    return timelineUnreadable;
  }

  public void setTimelineUnreadable() {
    timelineUnreadable = true;
  }

  /** Suspends loading until a later preload pass, after a transient failure. */
  public void pauseTimeline(long untilPass) {
    pausedUntilPass = untilPass;
  }

  public boolean isPaused(long pass) {
    return pass < pausedUntilPass;
  }

  BlockIndex readBlocks() {
    return readBlockIndexFile().orElseGet(() -> readLog().index().blocks().load());
  }

  private Optional<BlockIndex> readBlockIndexFile() {
    Optional<BlockIndexFile.Contents> contents;
    synchronized (lock) {
      contents = new BlockIndexFile(blockIndexPath, key).read();
    }
    return contents
        .filter(c -> c.crc() == blocks.crc() && c.index().isAbout(summary))
        .map(c -> c.index().blocks().load());
  }

  /** Reads the stored timeline, which may be incomplete, or else rebuilds it from the log. */
  public SegmentTimeline readTimeline() {
    return measured(readTimelineFile().orElseGet(() -> timelineOf(readLog())));
  }

  /** Reads the complete timeline. If the file has none, scans the log and upgrades the file. */
  public SegmentTimeline readCompleteTimeline() {
    return measured(
        readTimelineFile().filter(SegmentTimeline::isComplete).orElseGet(this::upgrade));
  }

  private SegmentTimeline measured(SegmentTimeline timeline) {
    timelineMemoryBytes = timeline.sizeInBytes();
    lookupMemoryBytes = timeline.lookupSizeInBytes();
    measuredComplete = timeline.isComplete();
    return timeline;
  }

  private SegmentTimeline upgrade() {
    SegmentTimeline timeline = timelineOf(scanLog());
    synchronized (lock) {
      try {
        if (!ended) {
          new TimelineFile(timelinePath, key).upgrade(summary, blocks, timeline);
        }
      } catch (IOException e) {
        // The disk may be full. The timeline is still usable, and the next load scans again.
      }
    }
    return timeline;
  }

  private Optional<SegmentTimeline> readTimelineFile() {
    Optional<TimelineFile.Contents> contents;
    synchronized (lock) {
      contents = new TimelineFile(timelinePath, key).read(this::isWhole);
    }
    return contents
        .filter(c -> c.summary().blocks().equals(blocks) && c.summary().index().isAbout(summary))
        .flatMap(TimelineFile.Contents::timeline);
  }

  /** A trimmed timeline is valid for one log start only, and the current one is unknown here. */
  private boolean isWhole(TimelineFile.Summary found) {
    return found.timelineStart() <= summary.baseOffset();
  }

  private SegmentTimeline timelineOf(SegmentScanner.Result scanned) {
    return scanned
        .timeline()
        .map(SegmentTimeline::compacted)
        .orElseThrow(() -> new IllegalStateException(log.path() + ": read without its records"));
  }

  private SegmentScanner.Result readLog() {
    SegmentScanner.Result found = scanLog();
    replace(found, BlockIndexFile.encode(found.index(), key));
    memory.timelines().events().rebuilt(log.path());
    return found;
  }

  private SegmentScanner.Result scanLog() {
    SegmentScanner.Result found =
        new SegmentScanner(
                log,
                summary.sizeBytes(),
                new SegmentIndexBuilder(summary.baseOffset(), key.indexIntervalBytes()),
                SegmentScanner.OnFault.STOP,
                OptionalLong.empty())
            .scan();
    if (found.tail().isPresent()) {
      throw damaged(found.tail().get().over(summary.offsets()));
    }
    byte[] bytes = BlockIndexFile.encode(found.index(), key);
    if (BlockIndexFile.crcOf(bytes) != blocks.crc() || !found.index().isAbout(summary)) {
      throw changed();
    }
    return found;
  }

  private WhenceException changed() {
    return damaged(
        new Damage(
            summary.offsets(),
            log.path().toString(),
            0,
            "batches matching the segment index",
            "different batches; the file was changed after it was opened"));
  }

  private WhenceException damaged(Damage damage) {
    log.reportCorruption(damage.position(), damage.expected(), damage.found());
    return damage.asFailure();
  }

  private void replace(SegmentScanner.Result found, byte[] blockIndex) {
    Optional<SegmentTimeline> timeline = found.timeline().map(SegmentTimeline::compacted);
    synchronized (lock) {
      if (ended) {
        return;
      }
      try {
        new AtomicFile(blockIndexPath).write(blockIndex);
        if (timeline.isPresent()) {
          new TimelineFile(timelinePath, key)
              .write(summary, blocks, timeline.get(), summary.baseOffset());
          hasTimelineFile = true;
        }
      } catch (IOException e) {
        // The disk may be full. The next load scans the log again.
      }
    }
  }

  /**
   * Renames the files like the deleted log, because another segment may need their names. Startup
   * deletes any leftovers.
   */
  public void putAside(Path deletedLog) throws IOException {
    String name = String.valueOf(deletedLog.getFileName());
    synchronized (lock) {
      ended = true;
      blockIndexPath =
          move(
              blockIndexPath,
              deletedLog.resolveSibling(name.replace(SegmentNames.LOG, BlockIndexFile.SUFFIX)));
      timelinePath =
          move(
              timelinePath,
              deletedLog.resolveSibling(name.replace(SegmentNames.LOG, TimelineFile.SUFFIX)));
    }
  }

  private static Path move(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
    }
    return to;
  }

  /** Prevents further writes. */
  public void end() {
    synchronized (lock) {
      ended = true;
    }
  }

  void delete() throws IOException {
    synchronized (lock) {
      Files.deleteIfExists(blockIndexPath);
      Files.deleteIfExists(timelinePath);
    }
  }
}
