package io.whence.timeline;

import io.whence.model.TimestampType;

/**
 * The record that a search found, in an object that is used again. Thread safety: single-writer.
 */
public final class TimelineHit {
  private boolean found;
  private long offset;
  private long timestampMs;
  private boolean logAppendTime;
  private int leaderEpoch;

  boolean set(long newOffset, long newMs, RecordMarks marks) {
    set(newOffset, newMs);
    return setMarks(marks);
  }

  /** Must be followed by a {@code setMarks}. */
  void set(long newOffset, long newMs) {
    found = true;
    offset = newOffset;
    timestampMs = newMs;
  }

  boolean setMarks(RecordMarks marks) {
    return setMarks(marks.timestampType(offset), marks.leaderEpoch(offset));
  }

  boolean setMarks(TimestampType type, int epoch) {
    logAppendTime = type == TimestampType.LOG_APPEND_TIME;
    leaderEpoch = epoch;
    return true;
  }

  /** Forgets the record. Returns false. */
  boolean clear() {
    found = false;
    return false;
  }

  /** Returns whether there is a record; the methods below have no meaning if not. */
  public boolean isFound() {
    return found;
  }

  public long offset() {
    return offset;
  }

  /** Returns the timestamp in epoch milliseconds; negative when the record has none. */
  public long timestampMs() {
    return timestampMs;
  }

  public TimestampType timestampType() {
    return logAppendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME;
  }

  /** Returns the leader epoch of the record; negative when the log does not say. */
  public int leaderEpoch() {
    return leaderEpoch;
  }
}
