package io.whence.log.follower;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogEnvironment;
import io.whence.log.segment.LogWatchers;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A local replica of a Kafka partition that stores only offsets, timestamps and transaction state.
 * In the class name, "followed" means replicated. Writes are published (made visible to readers)
 * without fsync, and small ones even before they are written, because data lost in a crash can be
 * fetched again. Readers use {@link #snapshot} and never block. Thread-safe, but only one thread
 * may write at a time.
 *
 * <p>Invariants: snapshots are unaffected by later truncation. The high watermark equals the fetch
 * position, and every replicated record below it is either present or in a range marked as corrupt
 * ({@link io.whence.log.file.Damage}). The last stable offset decreases only on truncation or
 * restart.
 *
 * <p>A <i>watch</i> is a listener that waits for a record at or after a target time.
 */
public final class FollowedLog {
  private static final int MAX_RESCAN_BYTES = 16 << 10;

  private final Object lock = new Object();
  private final LogContext context;
  private final LogWatchers watchers = new LogWatchers();

  private final ReplicaLocks locks = new ReplicaLocks(new Object(), new Object(), lock);

  private final FollowedCompactor compactor;
  private final ReplicaMaintenance maintenance;
  private final AtomicInteger shrinkCount = new AtomicInteger();

  @GuardedBy("lock")
  private final UnreplicatedPrefixTracker prefixTracker;

  @GuardedBy("lock")
  private FollowedContents contents;

  /** The offset at which the log starts if it has no stored segments. */
  @GuardedBy("lock")
  private long startOffset;

  /**
   * Whether a multi-file change failed partway, so that the contents must be reloaded from disk.
   */
  @GuardedBy("lock")
  private boolean needsReload;

  @GuardedBy("lock")
  private @Nullable ErrorReason closeReason;

  private volatile LogSnapshot snapshot;

  @GuardedBy("lock")
  private Consumer<LogSnapshot> subscriber = published -> {};

  @SuppressWarnings("GuardedBy") // The compactor and the maintenance hold the lock.
  private FollowedLog(LogContext context, String source, long startOffset) throws IOException {
    this.context = context;
    this.prefixTracker = new UnreplicatedPrefixTracker(source);
    this.contents = FollowedContents.load(context, startOffset, List.of(), prefixTracker);
    // Use the stored log start offset if it is lower. Otherwise a truncation that deletes every
    // segment would restart the log at a higher offset.
    this.startOffset = Math.min(startOffset, contents.segments().logStartOffset());
    this.snapshot = contents.snapshot();
    this.compactor = new FollowedCompactor(locks, context, this::writableContents, this::publish);
    this.maintenance =
        new ReplicaMaintenance(locks, context, compactor, this::usableContents, this::publish);
  }

  /**
   * Opens the log in a directory, creating it if necessary. Truncates at the first corruption.
   *
   * @param config only the segment and index size settings apply
   * @param source the source name, for error messages
   * @param startOffset the first offset if nothing is stored yet
   */
  public static FollowedLog open(
      Path directory,
      TopicPartition partition,
      LogConfig config,
      LogEnvironment environment,
      String source,
      long startOffset)
      throws IOException {
    requireNotNegative(startOffset);
    if (Files.isDirectory(directory)) {
      FollowedLoader.deleteLeftovers(directory);
    } else {
      Files.createDirectories(directory);
    }
    LogContext context = new LogContext(directory, partition, config, environment);
    FollowedLog log = new FollowedLog(context, source, startOffset);
    log.publishIfUsable();
    environment.memory().sealer().enforceLimit();
    return log;
  }

  public TopicPartition partition() {
    return context.partition();
  }

  public Path directory() {
    return context.directory();
  }

  LogContext context() {
    return context;
  }

  /** Returns the current snapshot without blocking. */
  public LogSnapshot snapshot() {
    return snapshot;
  }

  /** Passes the current snapshot and every later one to a subscriber, under the log's lock. */
  public void publishTo(Consumer<LogSnapshot> newSubscriber) {
    synchronized (lock) {
      subscriber = newSubscriber;
      subscriber.accept(snapshot);
    }
  }

  /** Returns the next fetch position. */
  public FollowPosition position() {
    synchronized (lock) {
      return contents.position();
    }
  }

  /** Returns the first replicated offset without blocking. */
  public long firstOffset() {
    return snapshot.firstOffset();
  }

  /**
   * Records that the leader's older, unreplicated records all have timestamps below {@code
   * timestampBoundMs}. This bound applies to the offsets below {@code endOffset} or below this
   * replica's first offset, whichever is lower. Lookups of timestamps at or above the bound can
   * then use the replica alone. The bound is valid until {@link #restartAt} is called.
   */
  public void setPrefixTimestampBound(long endOffset, long timestampBoundMs) {
    synchronized (lock) {
      // A backfill may have lowered the first offset since the caller read it.
      if (closeReason == null
          && !needsReload
          && prefixTracker.updateTimestampBound(
              Math.min(endOffset, firstOffset()), timestampBoundMs)) {
        publish();
      }
    }
    watchers.notifyAllListeners(); // With the new bound, a pending watch may now have a result.
  }

  /**
   * Returns the exclusive end offset of the largest epoch that is at most {@code leaderEpoch}, or
   * the first offset if there is no such epoch. A diverged log is truncated at this offset, unless
   * the epoch ends earlier on the leader.
   */
  public long endOffset(int leaderEpoch) {
    synchronized (lock) {
      return contents.endOffset(leaderEpoch);
    }
  }

  /**
   * Deletes all data and continues at the given offset. READ_COMMITTED clients see no records until
   * the leader reports that all transactions that began below that offset have completed.
   */
  public void restartAt(long offset) throws IOException {
    requireNotNegative(offset);
    changeFiles(
        () -> {
          synchronized (lock) {
            writableContents();
            restart(offset);
          }
        });
  }

  private static void requireNotNegative(long offset) {
    if (offset < 0) {
      throw new IllegalArgumentException("offset " + offset + " is negative");
    }
  }

  @GuardedBy("lock")
  private void restart(long offset) throws IOException {
    needsReload = true;
    startOffset = offset;
    prefixTracker.clearTimestampBound();
    contents.deleteFiles();
    compactor.filesDeleted();
    FollowedState.startingAt(offset).write(context.directory());
    reload();
  }

  /**
   * Appends and publishes record batches, which must be in message format v2 and in offset order.
   * Skips a partial trailing batch and records below the fetch position, and preserves offset gaps.
   * An unreadable batch is recorded as corrupt and skipped.
   *
   * @param batches the fetched batches; the buffer's position and limit are not modified
   * @param leaderOffsets the leader's offsets from the same Fetch response
   * @throws IOException if a write fails; earlier batches stay in the log
   * @throws WhenceException {@code UNSUPPORTED_FORMAT} or {@code DAMAGED_LOG} if the start of the
   *     next batch cannot be determined, in which case earlier batches stay in the log; {@code
   *     DRAINING} or {@code STALE_TOPIC} if the log is closed
   */
  public void append(ByteBuffer batches, LeaderOffsets leaderOffsets) throws IOException {
    maintenance.beforeAppend();
    try {
      synchronized (lock) {
        writableContents();
        try {
          contents.append(batches, leaderOffsets);
        } finally {
          publish();
        }
      }
    } finally {
      watchers.notifyMatchingListeners(snapshot);
      maintenance.afterAppend();
    }
  }

  /** Applies the leader's offsets from an empty Fetch response. */
  public void applyLeaderOffsets(LeaderOffsets leaderOffsets) {
    synchronized (lock) {
      requireOpen();
      if (contents.applyLeaderOffsets(leaderOffsets)) {
        publish();
      }
    }
    watchers.notifyMatchingListeners(snapshot);
  }

  /**
   * Truncates the log after a leader change. Whole batches are removed, so the log may end before
   * {@code offset}. An offset at or above the log end has no effect. An offset at or below the
   * first offset restarts the log at that offset.
   */
  public void truncateTo(long offset) throws IOException {
    requireNotNegative(offset);
    changeFiles(() -> truncate(offset));
    context.environment().memory().sealer().enforceLimit(); // A sealed segment may be active again.
  }

  private void truncate(long offset) throws IOException {
    synchronized (lock) {
      writableContents();
      if (offset <= contents.segments().logStartOffset()) {
        restart(offset);
      } else if (offset < contents.position().nextOffset()) {
        needsReload = true;
        contents.truncateFiles(offset);
        reload();
      }
    }
  }

  @FunctionalInterface
  private interface FileChange {
    void run() throws IOException;
  }

  /** Cancels a running merge or compaction, and runs a change while no other work writes files. */
  private void changeFiles(FileChange change) throws IOException {
    compactor.interrupt();
    try {
      synchronized (locks.rewrite()) {
        synchronized (locks.indexFiles()) {
          change.run();
        }
      }
    } finally {
      compactor.resume();
    }
  }

  /**
   * Advances the log start offset to the leader's. If the new offset is beyond the fetch position,
   * the log restarts there.
   */
  public void advanceLogStartOffset(long logStartOffset) throws IOException {
    raiseLogStartOffset(logStartOffset);
    maintenance.schedule();
  }

  private void raiseLogStartOffset(long logStartOffset) throws IOException {
    synchronized (lock) {
      writableContents();
      if (logStartOffset <= contents.segments().logStartOffset()) {
        return;
      }
      prefixTracker.setLeaderLogStartOffset(logStartOffset);
      if (logStartOffset <= contents.position().nextOffset()) {
        contents.advanceLogStartOffset(logStartOffset);
        publish();
        context.events().trimmed(context.partition(), logStartOffset, "leader");
        return;
      }
    }
    restartAt(logStartOffset); // No concurrent append: there is one writer at a time.
  }

  /**
   * Returns whether the leader has older records that can be fetched into a {@link BackfillLog} and
   * added to the start of this log.
   */
  public boolean canPrepend() {
    synchronized (lock) {
      return closeReason == null && !needsReload && contents.canPrepend();
    }
  }

  /**
   * Closes a complete backfill and atomically adds its records to the start of this log. Appends
   * continue while its files are moved.
   *
   * @return false if the backfill no longer ends at this log's first offset, or the leader's log
   *     has diverged
   */
  public boolean prepend(BackfillLog backfill) throws IOException {
    backfill.close();
    compactor.interrupt();
    try {
      synchronized (locks.rewrite()) {
        if (!directlyFollows(backfill)) {
          return false;
        }
        BackfillLog.Prefix prefix = backfill.moveInto(context);
        synchronized (locks.indexFiles()) {
          storeCommittedTimeline();
          if (!install(backfill, prefix)) {
            return false;
          }
        }
      }
    } finally {
      compactor.resume();
    }
    watchers.notifyAllListeners();
    return true;
  }

  private boolean install(BackfillLog backfill, BackfillLog.Prefix prefix) throws IOException {
    synchronized (lock) {
      Optional<FollowedContents> merged =
          directlyFollows(backfill) ? contents.prepend(prefix) : Optional.empty();
      if (merged.isPresent()) {
        contents = merged.get();
        maintenance.onPrepended();
        startOffset = Math.min(startOffset, backfill.startOffset());
        publish();
      }
      return merged.isPresent();
    }
  }

  /**
   * Seals the active segment if it may contain aborted records. Sealing stores the segment's
   * READ_COMMITTED timeline, so that {@link #prepend} does not have to rescan the segment while it
   * holds the lock.
   */
  private void storeCommittedTimeline() throws IOException {
    LogSnapshot log = snapshot;
    maintenance.writeIndexes(
        log.mayHaveUncommittedRecords(log.segment(log.segmentCount() - 1).index()));
  }

  private boolean directlyFollows(BackfillLog backfill) {
    return canPrepend() && backfill.nextOffset() == firstOffset();
  }

  /**
   * Deletes the records at the start of the log that are older than {@code cutoffMs}. Call this
   * only after the leader's log start offset is known. Otherwise the records would appear to have
   * been deleted from Kafka too.
   */
  public void expireBefore(long cutoffMs) throws IOException {
    synchronized (lock) {
      ReplicaRetention.rollIfExpired(writableContents(), cutoffMs);
      retention().deleteExpiredSegments(cutoffMs);
      retention().deleteExpiredBlocks(cutoffMs);
      publish();
    }
    maintenance.schedule();
  }

  /**
   * Deletes up to {@code count} of the oldest segments to save memory, so that the brokers serve
   * their offsets. Returns whether it deleted any.
   */
  public boolean shrink(int count) {
    synchronized (lock) {
      try {
        if (usableContents().isEmpty()
            || !prefixTracker.isLeaderLogStartKnown()
            || !retention().deleteSegments(count)) {
          return false;
        }
      } catch (IOException e) {
        context.warn("could not delete segments: " + e);
        return false;
      }
      publish();
      shrinkCount.incrementAndGet();
      return true;
    }
  }

  /** Counts the successful calls of {@link #shrink}. */
  public int shrinkCount() {
    return shrinkCount.get();
  }

  /** Returns whether there is memory for the segments that a backfill would add. */
  public boolean hasMemoryForBackfill() {
    return context.environment().memory().timelines().allowsBackfill();
  }

  @GuardedBy("lock")
  private ReplicaRetention retention() {
    return new ReplicaRetention(contents, prefixTracker, publish());
  }

  /**
   * Removes records that the leader has compacted, keeping transaction markers. Appends continue
   * and existing snapshots are unaffected.
   *
   * @param leader reports which records the leader still has, and is queried in offset order; only
   *     one compaction pass may run at a time
   * @return the number of records removed, or empty if the pass was cancelled by a truncation, a
   *     restart or a replacement of the leader's log
   * @throws IOException if a write fails or it cannot be verified that the leader's log is still
   *     the log that was replicated; the log stays valid
   * @throws WhenceException if the log is unreadable, or closed (see {@link #append})
   */
  public OptionalLong removeCompactedRecords(LeaderRecords leader) throws IOException {
    maintenance.beginCompaction();
    try {
      synchronized (lock) {
        writableContents().roll();
      }
      maintenance.writeIndexes(false);
      return compactor.compact(
          all -> all,
          leader,
          () -> {
            maintenance.writeIndexes(false);
            context.environment().memory().sealer().enforceLimit();
          });
    } finally {
      maintenance.endCompaction();
      publishIfUsable();
    }
  }

  /**
   * Registers a listener that is called when newly published records may be at or after {@code
   * targetMs}. It is also called when the log is closed by {@link #abandon}. Take the {@link
   * #snapshot} after registering to avoid missing records.
   *
   * @param onRecords runs on the appending thread, outside the lock; must not block
   */
  public LogWatch watch(long targetMs, Runnable onRecords) {
    return watchers.add(targetMs, onRecords);
  }

  /** Notifies all watchers that the log is available again, or permanently unavailable. */
  public void notifyWatchers() {
    watchers.notifyAllListeners();
  }

  public int watchCount() {
    return watchers.count();
  }

  /** Flushes and closes the log; idempotent. Data that fails to flush is refetched at startup. */
  public void close() throws IOException {
    changeFiles(() -> close(0));
  }

  /**
   * Like {@link #close()}, but leaves a short tail for the next startup to scan. That is cheaper
   * than the fsyncs of a checkpoint, for which a shutdown with thousands of logs has no time.
   */
  public void closeAtShutdown() throws IOException {
    changeFiles(() -> close(MAX_RESCAN_BYTES));
  }

  private void close(int maxRescanBytes) throws IOException {
    synchronized (lock) {
      if (closeReason != null) {
        return;
      }
      closeReason = ErrorReason.DRAINING;
      maintenance.close();
      try {
        if (!needsReload) {
          contents.seal(maxRescanBytes);
        }
      } finally {
        contents.segments().closePermanently();
      }
    }
  }

  /** Closes the log without flushing, before its files are deleted. */
  public void abandon() throws IOException {
    try {
      changeFiles(
          () -> {
            synchronized (lock) {
              closeReason = ErrorReason.STALE_TOPIC;
              maintenance.close();
              contents.segments().closePermanently();
            }
          });
    } finally {
      watchers.notifyAllListeners();
    }
  }

  @GuardedBy("lock")
  private FollowedContents writableContents() throws IOException {
    requireOpen();
    if (needsReload) {
      reload();
    }
    return contents;
  }

  @GuardedBy("lock")
  private Optional<FollowedContents> usableContents() {
    return closeReason == null && !needsReload ? Optional.of(contents) : Optional.empty();
  }

  private void publishIfUsable() {
    synchronized (lock) {
      if (usableContents().isPresent()) {
        publish();
      }
    }
  }

  @GuardedBy("lock")
  private void requireOpen() {
    if (closeReason != null) {
      throw context.closedError(closeReason);
    }
  }

  @GuardedBy("lock")
  private void reload() throws IOException {
    contents =
        FollowedContents.load(context, startOffset, contents.segmentsOnDisk(), prefixTracker);
    needsReload = false;
    publish();
    watchers.renotifyFrom(snapshot.highWatermark());
  }

  @GuardedBy("lock")
  private LogSnapshot publish() {
    LogSnapshot previous = snapshot;
    LogSnapshot current = contents.snapshot();
    subscriber.accept(current);
    snapshot = current;
    maintenance.update(contents);
    if (previous.lastStableOffset()
        < Math.min(previous.highWatermark(), current.lastStableOffset())) {
      // Earlier records have just become visible to read-committed watches.
      watchers.renotifyFrom(previous.lastStableOffset());
    }
    return current;
  }
}
