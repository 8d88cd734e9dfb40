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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A replica of a Kafka partition that stores only offsets, timestamps and transaction state. Writes
 * are published without fsync, because data lost in a crash can be fetched again. Readers use
 * {@link #snapshot} and never block. Thread safety: thread-safe; one writer at a time.
 *
 * <p>Invariants: snapshots are unaffected by later truncation. The high watermark equals the fetch
 * position, and every followed record below it is present or covered by a {@link
 * io.whence.log.file.Damage}. The last stable offset decreases only on truncation or restart.
 */
public final class FollowedLog {
  private final Object lock = new Object();
  private final LogContext context;
  private final LogWatchers watchers = new LogWatchers();

  /** Held while files are truncated or swapped; always taken before {@code lock}. */
  private final Object rewriting = new Object();

  private final FollowedCompactor compactor;

  @GuardedBy("lock")
  private final LeaderHead head;

  @GuardedBy("lock")
  private FollowedContents contents;

  /** The first offset if nothing is stored. */
  @GuardedBy("lock")
  private long startOffset;

  /** A change to several files is incomplete, so the contents must be reloaded. */
  @GuardedBy("lock")
  private boolean broken;

  @GuardedBy("lock")
  private @Nullable ErrorReason stopped;

  private volatile LogSnapshot snapshot;

  @GuardedBy("lock")
  private Consumer<LogSnapshot> subscriber = published -> {};

  @SuppressWarnings("GuardedBy") // The compactor holds the lock.
  private FollowedLog(LogContext context, String source, long startOffset) throws IOException {
    this.context = context;
    this.head = new LeaderHead(source);
    this.contents = FollowedContents.load(context, startOffset, List.of(), head);
    // A truncation that deletes every segment must not move a stored log start forward.
    this.startOffset = Math.min(startOffset, contents.segments().logStartOffset());
    this.snapshot = contents.snapshot();
    this.compactor =
        new FollowedCompactor(rewriting, lock, context, this::makeReady, this::publish);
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
    Files.createDirectories(directory);
    FollowedLoader.deleteLeftovers(directory);
    LogContext context = new LogContext(directory, partition, config, environment);
    return new FollowedLog(context, source, startOffset);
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

  /** Returns the first followed offset without blocking. */
  public long firstOffset() {
    return snapshot.firstOffset();
  }

  /**
   * Records that no unfollowed record below {@code endOffset} has a timestamp at or after {@code
   * belowMs}. Valid until the log restarts.
   */
  public void proveHead(long endOffset, long belowMs) {
    synchronized (lock) {
      // A backfill may have shortened the head since the caller read it.
      if (stopped == null && !broken && head.prove(Math.min(endOffset, firstOffset()), belowMs)) {
        publish();
      }
    }
    watchers.notifyAllListeners(); // A watch for that timestamp may now have a result.
  }

  /**
   * Returns the exclusive end offset of the largest epoch up to {@code leaderEpoch}, or the first
   * offset if there is none. A diverged log is truncated there, unless the leader's epoch ends
   * earlier.
   */
  public long endOffset(int leaderEpoch) {
    synchronized (lock) {
      return contents.endOffset(leaderEpoch);
    }
  }

  /**
   * Deletes all data and continues at an offset. Read-committed clients see nothing until the
   * leader reports that all transactions begun below it have completed.
   */
  public void restartAt(long offset) throws IOException {
    requireNotNegative(offset);
    compactor.interrupt();
    synchronized (rewriting) {
      synchronized (lock) {
        makeReady();
        restart(offset);
      }
    }
  }

  private static void requireNotNegative(long offset) {
    if (offset < 0) {
      throw new IllegalArgumentException("offset " + offset + " is negative");
    }
  }

  @GuardedBy("lock")
  private void restart(long offset) throws IOException {
    broken = true;
    startOffset = offset;
    head.forgetProof();
    contents.deleteFiles();
    compactor.filesDeleted();
    FollowedState.startingAt(offset).write(context.directory());
    reload();
  }

  /**
   * Appends and publishes ascending v2 batches. Skips a partial trailing batch and records below
   * the fetch position, and preserves offset gaps. An unreadable batch is recorded as corrupt and
   * skipped.
   *
   * @param batches read from position to limit, which stay unchanged
   * @param ends the leader's offsets from the same Fetch response
   * @throws IOException if a write fails; earlier batches stay in the log
   * @throws WhenceException {@code UNSUPPORTED_FORMAT} or {@code DAMAGED_LOG} if the next batch
   *     cannot be located (earlier ones stay); {@code DRAINING} or {@code STALE_TOPIC} when closed
   */
  public void append(ByteBuffer batches, FollowedEnds ends) throws IOException {
    try {
      synchronized (lock) {
        makeReady();
        try {
          contents.take(batches, ends);
        } finally {
          publish();
        }
        contents.maybeCheckpoint();
      }
    } finally {
      watchers.notifyReached(snapshot);
    }
  }

  /** Applies the leader's offsets from an empty Fetch response. */
  public void confirm(FollowedEnds ends) {
    synchronized (lock) {
      requireOpen();
      if (contents.note(ends)) {
        publish();
      }
    }
    watchers.notifyReached(snapshot);
  }

  /**
   * Truncates after a leader change. Whole batches are removed, so the log may end before {@code
   * offset}. An offset at or above the end has no effect; one at or below the first offset restarts
   * the log there.
   */
  public void truncateTo(long offset) throws IOException {
    requireNotNegative(offset);
    compactor.interrupt();
    synchronized (rewriting) {
      synchronized (lock) {
        makeReady();
        if (offset <= contents.segments().logStartOffset()) {
          restart(offset);
        } else if (offset < contents.position().nextOffset()) {
          broken = true;
          contents.truncateFiles(offset);
          reload();
        }
      }
    }
  }

  /** Raises the log start to the leader's; restarts the log if that exceeds the fetch position. */
  public void raiseStart(long logStartOffset) throws IOException {
    synchronized (lock) {
      makeReady();
      if (logStartOffset <= contents.segments().logStartOffset()) {
        return;
      }
      head.setStart(logStartOffset);
      if (logStartOffset <= contents.position().nextOffset()) {
        contents.raiseStart(logStartOffset);
        publish();
        context.events().trimmed(context.partition(), logStartOffset, "leader");
        return;
      }
    }
    restartAt(logStartOffset); // No concurrent append: there is one writer at a time.
  }

  /** Returns whether the leader has older records that a {@link BackfillLog} can add. */
  public boolean canPrepend() {
    synchronized (lock) {
      return stopped == null && !broken && contents.canPrepend();
    }
  }

  /**
   * Closes a complete backfill and atomically adds its records. Appends continue while its files
   * are moved.
   *
   * @return false if the range no longer adjoins this log
   */
  public boolean prepend(BackfillLog older) throws IOException {
    older.close();
    compactor.interrupt();
    synchronized (rewriting) {
      if (!adjoins(older)) {
        return false;
      }
      BackfillLog.Prefix prefix = older.moveInto(context);
      synchronized (lock) {
        if (!adjoins(older)) {
          return false;
        }
        storeCommittedTimeline();
        Optional<FollowedContents> merged = contents.prepend(prefix);
        if (merged.isEmpty()) {
          return false;
        }
        contents = merged.get();
        startOffset = Math.min(startOffset, older.startOffset());
        publish();
      }
    }
    watchers.notifyAllListeners();
    return true;
  }

  /** Seals the active segment if a prepend would otherwise rescan it under the lock. */
  @GuardedBy("lock")
  private void storeCommittedTimeline() throws IOException {
    if (snapshot.hidesSome(contents.segments().active().view().index())) {
      contents.sealAll();
      publish();
    }
  }

  private boolean adjoins(BackfillLog older) {
    return canPrepend() && older.nextOffset() == firstOffset();
  }

  /**
   * Drops the leading segments that are older than {@code cutoffMs}. Call it only once the leader's
   * log start is known, so that they do not appear deleted.
   */
  public void expireBefore(long cutoffMs) throws IOException {
    synchronized (lock) {
      ReplicaRetention.roll(makeReady(), cutoffMs);
      if (ReplicaRetention.drop(contents, head, publish(), cutoffMs)) {
        publish();
      }
    }
  }

  /** Trims the first timeline to the log start. Call after loading a timeline. */
  public void trimLoadedTimeline() {
    synchronized (lock) {
      if (stopped == null && !broken && contents.segments().trimToLogStart()) {
        publish();
      }
    }
  }

  /**
   * Removes records that the leader has compacted, keeping transaction markers. Appends continue
   * and existing snapshots are unaffected.
   *
   * @param leader queried in offset order; one pass at a time
   * @return the number removed; empty if truncation, restart or a replaced log cancelled the pass
   * @throws IOException if a write fails or the leader cannot confirm the log's identity; the log
   *     stays valid
   * @throws WhenceException as for {@link #append} when closed, or if the log is unreadable
   */
  public OptionalLong keepOnly(LeaderRecords leader) throws IOException {
    return compactor.keepOnly(leader);
  }

  /**
   * Registers a listener for newly published records that may be at or after {@code targetMs}, and
   * for {@link #abandon}. Take the {@link #snapshot} after registering to avoid missing records.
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
    compactor.interrupt();
    synchronized (rewriting) {
      synchronized (lock) {
        if (stopped != null) {
          return;
        }
        stopped = ErrorReason.DRAINING;
        try {
          if (!broken) {
            contents.seal();
          }
        } finally {
          contents.segments().retire();
        }
      }
    }
  }

  /** Closes the log without flushing, before its files are deleted. */
  public void abandon() throws IOException {
    compactor.interrupt();
    try {
      synchronized (rewriting) {
        synchronized (lock) {
          stopped = ErrorReason.STALE_TOPIC;
          contents.segments().retire();
        }
      }
    } finally {
      watchers.notifyAllListeners();
    }
  }

  @GuardedBy("lock")
  private FollowedContents makeReady() throws IOException {
    requireOpen();
    if (broken) {
      reload();
    }
    return contents;
  }

  @GuardedBy("lock")
  private void requireOpen() {
    if (stopped != null) {
      throw context.closedError(stopped);
    }
  }

  @GuardedBy("lock")
  private void reload() throws IOException {
    contents = FollowedContents.load(context, startOffset, contents.onDisk(), head);
    broken = false;
    publish();
    watchers.forget(snapshot.highWatermark());
  }

  @GuardedBy("lock")
  private LogSnapshot publish() {
    LogSnapshot before = snapshot;
    LogSnapshot now = contents.snapshot();
    subscriber.accept(now);
    snapshot = now;
    if (before.lastStableOffset() < Math.min(before.highWatermark(), now.lastStableOffset())) {
      // Earlier records have just become visible to read-committed watches.
      watchers.forget(before.lastStableOffset());
    }
    return now;
  }
}
