package io.whence.service.lookup;

import static io.whence.service.encoding.MessageBytes.beginShortMessage;
import static io.whence.service.encoding.MessageBytes.endShortMessage;
import static io.whence.service.encoding.MessageBytes.writeVarintField;
import static io.whence.service.encoding.MessageBytes.writeVarintFieldUnlessZero;

import io.whence.v1.LogBounds;
import io.whence.v1.RecordInfo;

/**
 * Encodes the nested protobuf messages that occur in both ResolveTimestamp and ResolveWindow
 * responses. Each method writes at {@code start} and returns the buffer position after the written
 * bytes.
 */
final class CommonFields {
  private CommonFields() {}

  /** Writes a {@code RecordInfo}. A negative timestamp or leader epoch is omitted. */
  static int writeRecordInfo(
      byte[] buffer,
      int start,
      int fieldNumber,
      long offset,
      long timestampMs,
      long timestampType,
      long leaderEpoch) {
    int bodyStart = beginShortMessage(buffer, start, fieldNumber);
    int position =
        writeVarintFieldUnlessZero(buffer, bodyStart, RecordInfo.OFFSET_FIELD_NUMBER, offset);
    if (timestampMs >= 0) {
      position =
          writeVarintField(buffer, position, RecordInfo.TIMESTAMP_MS_FIELD_NUMBER, timestampMs);
    }
    position =
        writeVarintFieldUnlessZero(
            buffer, position, RecordInfo.TIMESTAMP_TYPE_FIELD_NUMBER, timestampType);
    if (leaderEpoch >= 0) {
      position =
          writeVarintField(buffer, position, RecordInfo.LEADER_EPOCH_FIELD_NUMBER, leaderEpoch);
    }
    endShortMessage(buffer, bodyStart, position);
    return position;
  }

  static int writeLogBounds(
      byte[] buffer, int start, int fieldNumber, long logStartOffset, long endOffset) {
    int bodyStart = beginShortMessage(buffer, start, fieldNumber);
    int position =
        writeVarintFieldUnlessZero(
            buffer, bodyStart, LogBounds.LOG_START_OFFSET_FIELD_NUMBER, logStartOffset);
    position =
        writeVarintFieldUnlessZero(buffer, position, LogBounds.END_OFFSET_FIELD_NUMBER, endOffset);
    endShortMessage(buffer, bodyStart, position);
    return position;
  }
}
