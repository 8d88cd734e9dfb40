package io.whence.service.lookup;

import static io.whence.service.encoding.MessageBytes.beginShort;
import static io.whence.service.encoding.MessageBytes.endShort;
import static io.whence.service.encoding.MessageBytes.number;
import static io.whence.service.encoding.MessageBytes.numberUnlessZero;

import io.whence.v1.LogBounds;
import io.whence.v1.RecordInfo;

/**
 * Encodes the nested protobuf messages that occur in both ResolveTimestamp and ResolveWindow responses. Each method
 * writes at {@code start} and returns the buffer position after the written bytes.
 */
final class CommonFields {
  private CommonFields() {}

  /** Writes a {@code RecordInfo}. A negative timestamp or leader epoch is omitted. */
  static int record(
      byte[] buffer,
      int start,
      int fieldNumber,
      long offset,
      long timestampMs,
      long timestampType,
      long leaderEpoch) {
    int bodyStart = beginShort(buffer, start, fieldNumber);
    int position = numberUnlessZero(buffer, bodyStart, RecordInfo.OFFSET_FIELD_NUMBER, offset);
    if (timestampMs >= 0) {
      position = number(buffer, position, RecordInfo.TIMESTAMP_MS_FIELD_NUMBER, timestampMs);
    }
    position = numberUnlessZero(buffer, position, RecordInfo.TIMESTAMP_TYPE_FIELD_NUMBER, timestampType);
    if (leaderEpoch >= 0) {
      position = number(buffer, position, RecordInfo.LEADER_EPOCH_FIELD_NUMBER, leaderEpoch);
    }
    endShort(buffer, bodyStart, position);
    return position;
  }

  static int bounds(byte[] buffer, int start, int fieldNumber, long logStartOffset, long endOffset) {
    int bodyStart = beginShort(buffer, start, fieldNumber);
    int position =
        numberUnlessZero(
            buffer, bodyStart, LogBounds.LOG_START_OFFSET_FIELD_NUMBER, logStartOffset);
    position = numberUnlessZero(buffer, position, LogBounds.END_OFFSET_FIELD_NUMBER, endOffset);
    endShort(buffer, bodyStart, position);
    return position;
  }
}
