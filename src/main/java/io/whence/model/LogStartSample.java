package io.whence.model;

import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the largest timestamp of the records that were deleted from a log, from the timestamps
 * of the records at its first {@link #OFFSETS} remaining offsets.
 *
 * <p>Deleted records were appended before all remaining ones, so any remaining record that was on
 * time bounds them. The first remaining records may be late, however, and the estimate allows for
 * both signs of that:
 *
 * <ul>
 *   <li><i>Disorder.</i> If records are up to {@code d} older than their predecessors, the oldest
 *       one may be {@code d} older than a deleted one. The estimate adds {@code 2d} to it, because
 *       a sample understates {@code d}.
 *   <li><i>A jump.</i> If time advances by more in one step than in all earlier steps together, the
 *       records before that step may all be late, and the one after it is the first on time. The
 *       first step always qualifies.
 * </ul>
 *
 * <p>A nightly job also causes a jump. The longest jump is therefore a <i>pause</i>, and no sign of
 * late records, if it lasts an hour or more and recurs at the same time of day within a week.
 *
 * <p>Not thread-safe.
 */
public final class LogStartSample {
  public static final int OFFSETS = 1000;

  /** The estimate if the deleted records may have had any timestamp. */
  public static final long UNBOUNDED = Long.MAX_VALUE;

  /** Fewer records than this may all be late without showing it. */
  private static final int MIN_RECORDS = 3;

  private static final long MIN_PAUSE_MS = 3_600_000;
  private static final long DAY_MS = 86_400_000;
  private static final int CHECKED_DAYS = 7;

  /** How much the start and end of a pause may vary between days. */
  private static final long JITTER_MS = 15 * 60_000;

  private long count;
  private long firstMs;
  private long minMs = Long.MAX_VALUE;
  private long maxMs = -1;
  private long disorderMs;
  private long afterJumpMs = -1;
  private boolean isPartial;
  private @Nullable LongJump longJump;
  private int checkedDays;
  private boolean pausesAgain;

  /** A jump that could be a pause, and the timestamp after the previous jump. */
  private record LongJump(long endMs, long lengthMs, long earlierJumpMs) {}

  /** Adds the next record in offset order. A negative timestamp is ignored. */
  public void add(long timestampMs) {
    if (timestampMs < 0 || isPartial) {
      return;
    }
    if (count++ == 0) {
      firstMs = timestampMs;
    } else if (timestampMs - maxMs > maxMs - firstMs) {
      long minLengthMs = longJump == null ? MIN_PAUSE_MS : longJump.lengthMs + JITTER_MS;
      if (count > MIN_RECORDS && timestampMs - maxMs >= minLengthMs) {
        longJump = new LongJump(timestampMs, timestampMs - maxMs, afterJumpMs);
        checkedDays = 0;
        pausesAgain = false;
      }
      afterJumpMs = timestampMs;
    }
    minMs = Math.min(minMs, timestampMs);
    maxMs = Math.max(maxMs, timestampMs);
    disorderMs = Math.max(disorderMs, maxMs - timestampMs);
  }

  /**
   * Stands in for the first records, of which only the largest timestamp is known. Unless there is
   * just one, they are assumed to span enough time that no later step is a jump.
   */
  public void addUnread(long offsetCount, long largestMs) {
    add(largestMs);
    firstMs = offsetCount > 1 ? -1 : firstMs;
  }

  /** Ends the sample early because the next records cannot be read. Later ones are ignored. */
  public void stopEarly() {
    isPartial = true;
  }

  /**
   * Checks whether a long jump is a pause. A later call continues where the log ended.
   *
   * @param firstAtOrAfter returns the timestamp of the first record at or after a time, or -1
   */
  public void checkForPause(LongUnaryOperator firstAtOrAfter) {
    LongJump jump = longJump;
    while (jump != null && disorderMs < JITTER_MS && !pausesAgain && checkedDays < CHECKED_DAYS) {
      long endMs = jump.endMs + (checkedDays + 1) * DAY_MS;
      long nextMs = endMs < 0 ? -1 : firstAtOrAfter.applyAsLong(endMs - jump.lengthMs + JITTER_MS);
      if (nextMs < 0) {
        return;
      }
      pausesAgain = Math.abs(nextMs - endMs) <= JITTER_MS;
      checkedDays++;
    }
  }

  public boolean isEmpty() {
    return count == 0;
  }

  public LogStartSample copy() {
    LogStartSample copy = new LogStartSample();
    copy.count = count;
    copy.firstMs = firstMs;
    copy.minMs = minMs;
    copy.maxMs = maxMs;
    copy.disorderMs = disorderMs;
    copy.afterJumpMs = afterJumpMs;
    copy.isPartial = isPartial;
    copy.longJump = longJump;
    return copy;
  }

  /**
   * Returns the estimate. That of a full sample never exceeds its largest timestamp, so a search
   * that ends beyond the sample need not read it.
   *
   * @param logOffsets the number of offsets that remain in the log
   */
  public long maxDeletedMs(long logOffsets) {
    boolean isShort = isPartial || logOffsets < OFFSETS;
    if (count == 0 || (isShort && count < MIN_RECORDS && firstMs >= 0)) {
      return UNBOUNDED;
    }
    long disorderBoundMs =
        disorderMs > (Long.MAX_VALUE - minMs) / 2 ? UNBOUNDED : minMs + 2 * disorderMs;
    long jumpMs =
        longJump != null && pausesAgain && disorderMs < JITTER_MS
            ? longJump.earlierJumpMs
            : afterJumpMs;
    long estimateMs = Math.max(jumpMs, disorderBoundMs);
    return isShort ? estimateMs : Math.min(estimateMs, maxMs);
  }
}
