package io.whence.timeline;

import io.whence.model.TimestampType;

/** A reusable holder for the record that a time index search found. Not thread-safe. */
public final class TimelineHit {
  private boolean found;
  private long offset;
  private long timestampMs;
  private boolean logAppendTime;
  private int leaderEpoch;

  boolean set(long newOffset, long newMs, RecordAttributes attributes) {
    set(newOffset, newMs);
    return setAttributes(attributes);
  }

  /** Sets the offset and timestamp. The caller must then call {@code setAttributes}. */
  void set(long newOffset, long newMs) {
    found = true;
    offset = newOffset;
    timestampMs = newMs;
  }

  boolean setAttributes(RecordAttributes attributes) {
    return setAttributes(attributes.timestampType(offset), attributes.leaderEpoch(offset));
  }

  boolean setAttributes(TimestampType type, int epoch) {
    logAppendTime = type == TimestampType.LOG_APPEND_TIME;
    leaderEpoch = epoch;
    return true;
  }

  /**
   * Marks the result as not found. Always returns false, so that a search can end with {@code
   * return hit.clear()}.
   */
  boolean clear() {
    found = false;
    return false;
  }

  /**
   * Returns whether a record was found. If not, the results of the other accessors are undefined.
   */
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

  /** Returns the record's leader epoch; negative if it is unknown. */
  public int leaderEpoch() {
    return leaderEpoch;
  }
}
