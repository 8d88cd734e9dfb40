package io.whence.service.lookup;

import static io.whence.service.encoding.MessageBytes.beginShort;
import static io.whence.service.encoding.MessageBytes.endShort;
import static io.whence.service.encoding.MessageBytes.number;
import static io.whence.service.encoding.MessageBytes.numberUnlessZero;

import io.whence.v1.LogBounds;
import io.whence.v1.RecordInfo;

/**
 * Encodes the nested messages that timestamp and window results share. Each method takes a position
 * in the buffer and returns the next one.
 */
final class CommonFields {
  private CommonFields() {}

  /** A negative timestamp or leader epoch is left unset. */
  static int record(
      byte[] to, int start, int field, long offset, long timestampMs, long type, long leaderEpoch) {
    int begun = beginShort(to, start, field);
    int at = numberUnlessZero(to, begun, RecordInfo.OFFSET_FIELD_NUMBER, offset);
    if (timestampMs >= 0) {
      at = number(to, at, RecordInfo.TIMESTAMP_MS_FIELD_NUMBER, timestampMs);
    }
    at = numberUnlessZero(to, at, RecordInfo.TIMESTAMP_TYPE_FIELD_NUMBER, type);
    if (leaderEpoch >= 0) {
      at = number(to, at, RecordInfo.LEADER_EPOCH_FIELD_NUMBER, leaderEpoch);
    }
    endShort(to, begun, at);
    return at;
  }

  static int bounds(byte[] to, int start, int field, long logStartOffset, long endOffset) {
    int begun = beginShort(to, start, field);
    int at = numberUnlessZero(to, begun, LogBounds.LOG_START_OFFSET_FIELD_NUMBER, logStartOffset);
    at = numberUnlessZero(to, at, LogBounds.END_OFFSET_FIELD_NUMBER, endOffset);
    endShort(to, begun, at);
    return at;
  }
}
