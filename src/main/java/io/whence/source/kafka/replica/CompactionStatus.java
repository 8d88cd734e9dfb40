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
 * <p>The <em>check time</em> is the time at which the last successful check started. Invariant: the
 * replica holds no record that the leader had already removed at the check time. The <em>check
 * age</em> is the time elapsed since then. Thread-safe; {@link #ageMs} takes no lock and allocates
 * nothing.
 */
public final class CompactionStatus {
  /** The check age reported for a replica whose topic is not compacted. */
  public static final long NOT_COMPACTED = PartitionLogs.NO_AGE;

  /**
   * The check age reported for a replica whose records were fetched before this process started and
   * have not been checked since.
   */
  public static final long UNCHECKED = PartitionLogs.UNCHECKED;

  /**
   * A placeholder for the {@link System#nanoTime} of an event that happened before this process
   * started.
   */
  public static final long BEFORE_STARTUP = Long.MIN_VALUE;

  /**
   * The name of an empty marker file. If it exists at startup, the replica is checked even if the
   * topic's cleanup policy no longer includes compaction.
   */
  private static final String MARKER = "compacted";

  private final FollowedLog log;
  private final ReplicaState state;
  private volatile long checkedNanos;

  /**
   * The time at which the last check completed. A snapshot taken before this time may not reflect
   * that check, so its check age is computed from {@link #previousCheckedNanos}.
   */
  private volatile long completedNanos = System.nanoTime();

  /** The check time before the last check completed. */
  private volatile long previousCheckedNanos;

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
    previousCheckedNanos = checkedNanos;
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
      nanos = previousCheckedNanos;
    }
    return nanos == BEFORE_STARTUP
        ? UNCHECKED
        : Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos));
  }

  /** Reads the marker file at startup to find out whether the replica still needs to be checked. */
  public synchronized void restore() {
    hasMarker = Files.exists(marker());
    wasCompacted = hasMarker;
    state.mayBeCompacted = hasMarker;
  }

  /**
   * Returns whether the topic is compacted, or was compacted earlier and still needs one final
   * check for records that were removed before compaction was disabled.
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
    previousCheckedNanos = checkedNanos;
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
   * Adds backfilled (older) records to the replica with {@link FollowedLog#prepend}. The check time
   * is first moved back to the start of the backfill, because the leader may have removed some of
   * those records since they were fetched.
   *
   * @param fetchedSinceNanos when the backfill began, or {@link #BEFORE_STARTUP}
   */
  public synchronized boolean prepend(BackfillLog older, long fetchedSinceNanos)
      throws IOException {
    if (checkedNanos != BEFORE_STARTUP
        && (fetchedSinceNanos == BEFORE_STARTUP || fetchedSinceNanos - checkedNanos < 0)) {
      checkedNanos = fetchedSinceNanos;
      if (wasCompacted) {
        markPolicyCompacted(); // The backfilled records still need a check.
      }
    }
    return log.prepend(older);
  }

  private Path marker() {
    return log.directory().resolve(MARKER);
  }
}
