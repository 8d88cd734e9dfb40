package io.whence.source.kafka.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.log.follower.BackfillLog;
import io.whence.log.follower.FollowedLog;
import io.whence.source.PartitionLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Tracks when a replica was last checked for records that its leader's log cleaner removed.
 *
 * <p>Invariant: the replica holds no record that the leader had already removed at the check time.
 * Thread-safe; {@link #ageMs} takes no lock and allocates nothing.
 */
public final class CompactionStatus {
  /** The check age reported for a replica whose topic is not compacted. */
  public static final long NOT_COMPACTED = PartitionLogs.NO_AGE;

  /**
   * The check age reported for a replica with records from an earlier run that have not been
   * checked since.
   */
  public static final long UNCHECKED = PartitionLogs.UNCHECKED;

  /**
   * A placeholder for the {@link System#nanoTime} of an event that happened before this process
   * started.
   */
  public static final long BEFORE_STARTUP = Long.MIN_VALUE;

  /**
   * The name of an empty file that forces a check after the next startup, whatever the cleanup
   * policy is then.
   */
  private static final String MARKER = "compacted";

  private final FollowedLog log;
  private final ReplicaState state;
  private volatile long checkedNanos;

  /**
   * When the last check ended. For a snapshot that may have been taken earlier, the time of the
   * previous check applies.
   */
  private volatile long completedNanos = System.nanoTime();

  private volatile long previousNanos;

  @GuardedBy("this")
  private boolean wasCompacted;

  @GuardedBy("this")
  private boolean hasMarker;

  /** Creates the status of a replica. Call it before the first fetch. */
  CompactionStatus(FollowedLog log, ReplicaState state) {
    this.state = state;
    this.log = log;
    LogSnapshot stored = log.snapshot();
    checkedNanos =
        stored.firstOffset() >= stored.highWatermark() ? System.nanoTime() : BEFORE_STARTUP;
    previousNanos = checkedNanos;
  }

  /**
   * Returns the milliseconds since the check time, {@link #NOT_COMPACTED} or {@link #UNCHECKED}.
   * The result is valid for every snapshot taken at or after {@code nowNanos}.
   */
  public long ageMs(long nowNanos) {
    if (!state.mayBeCompacted) {
      return NOT_COMPACTED;
    }
    long nanos = checkedNanos;
    if (nowNanos - completedNanos < 0) {
      nanos = previousNanos;
    }
    return nanos == BEFORE_STARTUP
        ? UNCHECKED
        : Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos));
  }

  /** Reads whether the previous run left the replica with a check outstanding. */
  public synchronized void restore() {
    hasMarker = Files.exists(marker());
    wasCompacted = hasMarker;
    state.mayBeCompacted = hasMarker;
  }

  /**
   * Returns whether the topic is compacted, or was compacted earlier and still needs a final check.
   */
  public synchronized boolean needsChecks() {
    return state.mayBeCompacted && wasCompacted;
  }

  /** Records that the topic's {@code cleanup.policy} includes {@code compact}. */
  public synchronized void markPolicyCompacted() throws IOException {
    wasCompacted = true;
    state.mayBeCompacted = true;
    if (!hasMarker) {
      Files.write(marker(), new byte[0]);
      hasMarker = true;
    }
  }

  /**
   * Records that {@code cleanup.policy} did not include {@code compact} at the given time. If the
   * policy included it earlier, a final check is still needed.
   */
  public synchronized void markPolicyNotCompacted(long nanos) {
    if (!needsChecks()) {
      checkedNanos = nanos;
      state.mayBeCompacted = false;
    }
  }

  /** Records that the cleanup policy could not be read, so the topic may be compacted. */
  public synchronized void markPolicyUnknown() {
    state.mayBeCompacted = true;
  }

  /**
   * Records a successful check, unless a backfill has added records below the checked range.
   *
   * @param nanos a time before the check sent its first request
   * @param firstOffset the replica's first offset before the check
   * @return whether the check covers the whole replica
   */
  public synchronized boolean recordCheck(long nanos, long firstOffset) {
    if (log.firstOffset() < firstOffset) {
      return false;
    }
    previousNanos = checkedNanos;
    completedNanos = System.nanoTime();
    checkedNanos = nanos;
    return true;
  }

  /** Like {@link #recordCheck}, for the final check after compaction was disabled. */
  public synchronized void recordFinalCheck(long nanos, long firstOffset) throws IOException {
    if (recordCheck(nanos, firstOffset)) {
      Files.deleteIfExists(marker());
      hasMarker = false;
      state.mayBeCompacted = false;
    }
  }

  /**
   * Calls {@link FollowedLog#prepend}, after moving the check time back to the start of the
   * backfill. The leader may have removed some of the backfilled records since they were fetched.
   *
   * @param fetchedSinceNanos when the backfill began, or {@link #BEFORE_STARTUP}
   */
  public synchronized boolean prepend(BackfillLog older, long fetchedSinceNanos)
      throws IOException {
    if (checkedNanos != BEFORE_STARTUP
        && (fetchedSinceNanos == BEFORE_STARTUP || fetchedSinceNanos - checkedNanos < 0)) {
      checkedNanos = fetchedSinceNanos;
      if (wasCompacted) {
        markPolicyCompacted(); // A final check has not covered these records.
      }
    }
    return log.prepend(older);
  }

  private Path marker() {
    return log.directory().resolve(MARKER);
  }
}
