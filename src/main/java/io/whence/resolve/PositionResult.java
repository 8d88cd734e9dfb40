package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.RecordStamp;
import io.whence.model.Resolution;
import io.whence.model.TimestampType;

/** A reusable lookup result, so that in-memory lookups allocate nothing. Not thread-safe. */
public final class PositionResult {
  /**
   * The resolver is stored in the result because both objects are reused and confined to the same
   * thread.
   */
  private final MemoryResolver resolver = new MemoryResolver();

  private Outcome outcome = Outcome.EMPTY;
  private long offset;
  private long boundaryOffset;
  private long logStartOffset;
  private long endOffset;
  private boolean affectedByDeletion;
  private long untimedCount;
  private Origin origin = Origin.MEMORY;
  private boolean hasRecord;
  private long recordOffset;
  private long recordTimestampMs;
  private TimestampType timestampType = TimestampType.CREATE_TIME;
  private int leaderEpoch;

  MemoryResolver resolver() {
    return resolver;
  }

  /** Clears this result for a new lookup, and stores the log's start and end offsets. */
  void reset(LogSnapshot log, IsolationLevel isolation) {
    logStartOffset = log.logStartOffset();
    endOffset = log.endOffset(isolation);
    untimedCount = log.untimedCount();
    outcome = Outcome.EMPTY;
    offset = 0;
    boundaryOffset = 0;
    affectedByDeletion = false;
    origin = Origin.MEMORY;
    hasRecord = false;
  }

  public void set(Resolution resolution) {
    outcome = resolution.outcome();
    offset = resolution.offset();
    boundaryOffset = resolution.boundaryOffset();
    logStartOffset = resolution.bounds().logStartOffset();
    endOffset = resolution.bounds().endOffset();
    affectedByDeletion = resolution.affectedByDeletion();
    origin = resolution.origin();
    RecordStamp record = resolution.record();
    hasRecord = record != null;
    if (record != null) {
      setRecord(
          record.offset(),
          record.timestampMs(),
          record.timestampType(),
          record.partitionLeaderEpoch());
    }
  }

  public Resolution toResolution() {
    return new Resolution(
        outcome,
        outcome == Outcome.FOUND ? offset : 0,
        hasRecord
            ? new RecordStamp(recordOffset, recordTimestampMs, timestampType, leaderEpoch)
            : null,
        boundaryOffset,
        new LogBounds(logStartOffset, endOffset),
        affectedByDeletion,
        origin);
  }

  void setRecord(long newOffset, long newTimestampMs, TimestampType newType, int newEpoch) {
    hasRecord = true;
    recordOffset = newOffset;
    recordTimestampMs = newTimestampMs;
    timestampType = newType;
    leaderEpoch = newEpoch;
  }

  void setFound(long foundOffset) {
    outcome = Outcome.FOUND;
    offset = foundOffset;
  }

  void setNotFound(Outcome newOutcome) {
    outcome = newOutcome;
  }

  void setBoundaryOffset(long newBoundaryOffset) {
    boundaryOffset = newBoundaryOffset;
  }

  void setAffectedByDeletion(boolean affected) {
    affectedByDeletion = affected;
  }

  public Outcome outcome() {
    return outcome;
  }

  /** Returns the offset; meaningful only when {@code FOUND}. */
  public long offset() {
    return offset;
  }

  /**
   * For a {@link Position.AllAfter} lookup, returns the lowest offset such that no record at or
   * after it has a timestamp before the target. Returns 0 for other positions.
   */
  public long boundaryOffset() {
    return boundaryOffset;
  }

  /** Returns the earliest offset that a client may read, inclusive. */
  public long logStartOffset() {
    return logStartOffset;
  }

  /** Returns the exclusive end offset for the lookup's isolation level. */
  public long endOffset() {
    return endOffset;
  }

  /** Returns whether records deleted from the start of the log could have changed the result. */
  public boolean isAffectedByDeletion() {
    return affectedByDeletion;
  }

  /**
   * Returns the {@link LogSnapshot#untimedCount} of the last in-memory lookup, even a failed one.
   */
  public long untimedCount() {
    return untimedCount;
  }

  public Origin origin() {
    return origin;
  }

  /**
   * Returns whether the result has a record. If it has none, the record's offset, timestamp,
   * timestamp type and leader epoch are undefined.
   */
  public boolean hasRecord() {
    return hasRecord;
  }

  public long recordOffset() {
    return recordOffset;
  }

  /** Returns the timestamp of the record in epoch milliseconds; negative when it has none. */
  public long recordTimestampMs() {
    return recordTimestampMs;
  }

  public TimestampType timestampType() {
    return timestampType;
  }

  /** Returns the record's leader epoch; negative if it is unknown. */
  public int leaderEpoch() {
    return leaderEpoch;
  }
}
