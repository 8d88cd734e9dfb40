package io.whence.testkit;

import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;

/**
 * A record's offset, timestamp and visibility, for the oracle. Immutable.
 *
 * @param timestampMs negative if the record has none
 * @param leaderEpoch negative if its batch has none
 */
public record OracleRecord(
    long offset, long timestampMs, TimestampType timestampType, int leaderEpoch, Kind kind) {

  /** Determines a record's visibility. */
  public enum Kind {
    /** Visible at both isolation levels. */
    DATA,
    /** In an aborted transaction; visible only to read uncommitted. */
    ABORTED,
    /** In an open transaction; visible only to read uncommitted. */
    OPEN_TXN,
    /** A transaction marker, which is never visible. */
    CONTROL
  }

  /** Creates a record with a CreateTime timestamp. */
  public OracleRecord(long offset, long timestampMs, int leaderEpoch, Kind kind) {
    this(offset, timestampMs, TimestampType.CREATE_TIME, leaderEpoch, kind);
  }

  /** Creates a data record with a CreateTime timestamp and leader epoch 0. */
  public static OracleRecord data(long offset, long timestampMs) {
    return new OracleRecord(offset, timestampMs, 0, Kind.DATA);
  }

  public boolean isTimed() {
    return timestampMs >= 0;
  }

  /** Returns the record as it appears in results. */
  public RecordStamp stamp() {
    return new RecordStamp(offset, timestampMs, timestampType, leaderEpoch);
  }
}
