package io.whence.service.lookup;

import static io.whence.service.encoding.MessageBytes.beginShortMessage;
import static io.whence.service.encoding.MessageBytes.endShortMessage;
import static io.whence.service.encoding.MessageBytes.writeVarintField;
import static io.whence.service.encoding.MessageBytes.writeVarintFieldUnlessZero;

import io.whence.model.Position;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.encoding.MessageBytes;
import io.whence.service.encoding.PackedFields;
import io.whence.service.request.Target;
import io.whence.source.PartitionLogs;
import io.whence.v1.IndexedBound;
import io.whence.v1.IndexedError;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.StreamResolveTimestampResponse;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampColumns;
import io.whence.v1.TimestampQueryResult;
import java.util.Map;

/**
 * Encodes a {@link ResolveTimestampResponse} into a reusable buffer without allocating per
 * partition. Fields are written in field-number order, so that the output is identical to that of
 * the generated protobuf classes. A response has one <i>result</i> per query, and each result has
 * one <i>answer</i> per partition. Each answer is read from one row of {@link TimestampResults}.
 *
 * <p>The length of a nested message is not known in advance, so the encoder reserves space for the
 * length prefix and fills it in after writing the content. It reserves one byte for a message that
 * is always under 128 bytes. For a query result it reserves space for the longest possible prefix,
 * and removes the unused bytes afterwards. It also reserves space at the start of the buffer for
 * the header that a streaming RPC adds to the response. Not thread-safe.
 */
public final class TimestampEncoder {
  /**
   * The maximum size of the header of a streaming response, which consists of two protobuf field
   * keys, the client's correlation tag and the response length.
   */
  private static final int STREAM_HEADER_BYTES = 1 + 10 + 1 + 5;

  /** The space reserved for a query result's field key and length. */
  private static final int RESULT_PREFIX_BYTES = 1 + 5;

  /** The maximum size of an answer without an error, including its field key and length. */
  private static final int MAX_ANSWER_BYTES = 128;

  /** The maximum size of a result's fields, excluding topic, answers and error. */
  private static final int MAX_RESULT_FIELDS_BYTES = 64;

  private final MessageBytes out = new MessageBytes();
  private int start;
  private int resultStart;
  private long serverTimeMs;

  void begin(String source, long newServerTimeMs) {
    serverTimeMs = newServerTimeMs;
    start = STREAM_HEADER_BYTES;
    out.moveTo(start);
    out.writeString(ResolveTimestampResponse.SOURCE_FIELD_NUMBER, source);
    out.ensureCapacity(MessageBytes.MAX_VARINT_FIELD_BYTES);
    out.writeVarintFieldUnlessZero(
        ResolveTimestampResponse.SERVER_TIME_MS_FIELD_NUMBER, serverTimeMs);
  }

  void beginResult(int queryIndex, String topic, Target target) {
    out.ensureCapacity(RESULT_PREFIX_BYTES + MAX_RESULT_FIELDS_BYTES);
    resultStart = out.position() + RESULT_PREFIX_BYTES;
    out.moveTo(resultStart);
    out.writeVarintFieldUnlessZero(TimestampQueryResult.QUERY_INDEX_FIELD_NUMBER, queryIndex);
    out.writeString(TimestampQueryResult.TOPIC_FIELD_NUMBER, topic);
    out.ensureCapacity(MAX_RESULT_FIELDS_BYTES);
    out.writeVarintField(
        TimestampQueryResult.POSITION_KIND_FIELD_NUMBER, target.kind().getNumber());
    if (target.timed()) {
      out.writeVarintField(
          TimestampQueryResult.TARGET_TIMESTAMP_MS_FIELD_NUMBER, target.timestampMs());
    }
  }

  /** Writes the query's partition count. Call it before writing the query's answers. */
  void writePartitionCount(int count) {
    out.ensureCapacity(MessageBytes.MAX_VARINT_FIELD_BYTES);
    out.writeVarintField(TimestampQueryResult.PARTITION_COUNT_FIELD_NUMBER, count);
  }

  /**
   * Writes the time since the topic's partition list was last checked with Kafka. Call it after
   * writing the query's answers.
   */
  void writePartitionListAge(long ageMs) {
    if (ageMs != PartitionLogs.NO_AGE) {
      out.ensureCapacity(MessageBytes.MAX_VARINT_FIELD_BYTES);
      out.writeVarintField(TimestampQueryResult.PARTITION_LIST_AGE_MS_FIELD_NUMBER, ageMs);
    }
  }

  /** Writes the answer for one partition as a nested {@link TimestampAnswer}. */
  void writeAnswer(TimestampResults rows, int row, Target target) {
    // An error, or a result from a Kafka broker, is already stored as a protobuf message.
    TimestampAnswer message = rows.message(row);
    if (message != null) {
      out.writeMessage(TimestampQueryResult.ANSWERS_FIELD_NUMBER, message);
      return;
    }
    out.ensureCapacity(MAX_ANSWER_BYTES + Long.BYTES);
    byte[] buffer = out.array();

    boolean found = rows.outcome[row] == Outcome.OUTCOME_FOUND_VALUE;
    long recordTimestampMs = rows.timestampMs[row];
    int bodyStart =
        beginShortMessage(buffer, out.position(), TimestampQueryResult.ANSWERS_FIELD_NUMBER);
    int position =
        writeVarintFieldUnlessZero(
            buffer, bodyStart, TimestampAnswer.PARTITION_FIELD_NUMBER, rows.partition[row]);
    position =
        writeVarintField(buffer, position, TimestampAnswer.OUTCOME_FIELD_NUMBER, rows.outcome[row]);
    if (found) {
      position =
          writeVarintField(buffer, position, TimestampAnswer.OFFSET_FIELD_NUMBER, rows.offset[row]);
    }
    if (rows.hasRecord(row)) {
      position = writeRecordInfo(buffer, position, rows, row);
    }
    position =
        CommonFields.writeLogBounds(
            buffer,
            position,
            TimestampAnswer.BOUNDS_FIELD_NUMBER,
            rows.logStartOffset[row],
            rows.endOffset[row]);
    if (found && target.timed() && recordTimestampMs >= 0) {
      long distanceMs = TimestampProtos.distance(recordTimestampMs, target.timestampMs());
      position =
          writeVarintField(buffer, position, TimestampAnswer.DISTANCE_MS_FIELD_NUMBER, distanceMs);
    }
    position = writeRemainingAnswerFields(buffer, position, rows, row, target);
    endShortMessage(buffer, bodyStart, position);
    out.moveTo(position);
  }

  private static int writeRecordInfo(byte[] buffer, int position, TimestampResults rows, int row) {
    return CommonFields.writeRecordInfo(
        buffer,
        position,
        TimestampAnswer.RECORD_FIELD_NUMBER,
        rows.recordOffset[row],
        rows.timestampMs[row],
        rows.timestampType[row],
        rows.leaderEpoch[row]);
  }

  private int writeRemainingAnswerFields(
      byte[] buffer, int start, TimestampResults rows, int row, Target target) {
    // The start_cut field means that deleted records could have changed the result.
    int position =
        writeVarintFieldUnlessZero(
            buffer,
            start,
            TimestampAnswer.START_CUT_FIELD_NUMBER,
            rows.affectedByDeletedRecords[row]);
    if (rows.timestampMs[row] > Math.max(serverTimeMs, -1)) {
      position =
          writeVarintField(buffer, position, TimestampAnswer.FUTURE_TIMESTAMP_FIELD_NUMBER, 1);
    }
    if (target.position() instanceof Position.AllAfter) {
      position =
          writeVarintField(
              buffer,
              position,
              TimestampAnswer.BOUNDARY_OFFSET_FIELD_NUMBER,
              rows.boundaryOffset[row]);
    }
    position =
        writeVarintField(buffer, position, TimestampAnswer.ORIGIN_FIELD_NUMBER, rows.origin[row]);
    position =
        writeVarintField(
            buffer, position, TimestampAnswer.STALENESS_MS_FIELD_NUMBER, rows.stalenessMs[row]);
    long compactionCheckAgeMs = rows.compactionCheckAgeMs[row];
    if (compactionCheckAgeMs != PartitionLogs.NO_AGE) {
      position =
          writeVarintField(
              buffer,
              position,
              TimestampAnswer.COMPACTION_CHECK_AGE_MS_FIELD_NUMBER,
              compactionCheckAgeMs);
    }
    return rows.untimedCount[row] != 0 && TimestampProtos.dependsOnTimestamps(target)
        ? writeVarintField(
            buffer, position, TimestampAnswer.UNTIMED_COUNT_FIELD_NUMBER, rows.untimedCount[row])
        : position;
  }

  /** Writes the rows {@code [first, end)} in columnar form, with one packed array per field. */
  void writeColumns(
      TimestampResults rows, int first, int end, Target target, boolean hasCompactionCheckAges) {
    int bodyStart = out.beginLengthDelimited(TimestampQueryResult.COLUMNS_FIELD_NUMBER);
    if (first < end) {
      PackedFields packed = new PackedFields(out, first, end);
      packed.writeInt32(TimestampColumns.PARTITION_FIELD_NUMBER, rows.partition);
      packed.writeSingleByteValues(TimestampColumns.OUTCOME_FIELD_NUMBER, rows.outcome);
      packed.writeSint64(TimestampColumns.OFFSET_FIELD_NUMBER, rows.offset);
      packed.writeSint64(TimestampColumns.RECORD_OFFSET_FIELD_NUMBER, rows.recordOffset);
      packed.writeSint64(TimestampColumns.TIMESTAMP_MS_FIELD_NUMBER, rows.timestampMs);
      packed.writeSingleByteValues(
          TimestampColumns.TIMESTAMP_TYPE_FIELD_NUMBER, rows.timestampType);
      packed.writeSint32(TimestampColumns.LEADER_EPOCH_FIELD_NUMBER, rows.leaderEpoch);
      packed.writeSint64(TimestampColumns.LOG_START_OFFSET_FIELD_NUMBER, rows.logStartOffset);
      packed.writeSint64(TimestampColumns.END_OFFSET_FIELD_NUMBER, rows.endOffset);
      packed.writeSingleByteValues(
          TimestampColumns.START_CUT_FIELD_NUMBER, rows.affectedByDeletedRecords);
      if (target.position() instanceof Position.AllAfter) {
        packed.writeSint64(TimestampColumns.BOUNDARY_OFFSET_FIELD_NUMBER, rows.boundaryOffset);
      }
      packed.writeSingleByteValues(TimestampColumns.ORIGIN_FIELD_NUMBER, rows.origin);
      packed.writeSint64(TimestampColumns.STALENESS_MS_FIELD_NUMBER, rows.stalenessMs);
    }
    if (rows.hasMessages()) {
      writeErrorsAndBoundedAnswers(rows, first, end);
    }
    if (hasCompactionCheckAges) {
      new PackedFields(out, first, end)
          .writeSint64(
              TimestampColumns.COMPACTION_CHECK_AGE_MS_FIELD_NUMBER, rows.compactionCheckAgeMs);
    }
    if (TimestampProtos.dependsOnTimestamps(target) && rows.hasUntimedRecords(first, end)) {
      new PackedFields(out, first, end)
          .writeSint64(TimestampColumns.UNTIMED_COUNT_FIELD_NUMBER, rows.untimedCount);
    }
    out.endLengthDelimited(bodyStart);
  }

  /**
   * Writes the details of the rows that failed or are "bounded". A bounded answer may be inexact,
   * because part of the log was not searched.
   */
  private void writeErrorsAndBoundedAnswers(TimestampResults rows, int first, int end) {
    for (int i = 0; i < end - first; i++) {
      TimestampAnswer message = rows.message(first + i);
      if (message != null && message.hasError()) {
        out.writeMessage(
            TimestampColumns.ERRORS_FIELD_NUMBER,
            IndexedError.newBuilder().setIndex(i).setError(message.getError()).build());
      } else if (message != null && message.hasBounded()) {
        out.writeMessage(
            TimestampColumns.BOUNDED_FIELD_NUMBER,
            IndexedBound.newBuilder().setIndex(i).setBounded(message.getBounded()).build());
      }
    }
  }

  /** Writes the error of a whole query. */
  void writeQueryError(PartitionError error) {
    out.writeMessage(TimestampQueryResult.ERROR_FIELD_NUMBER, error);
  }

  /**
   * Writes a query result's length prefix. Removes the unused reserved bytes by moving either the
   * preceding data or the result, whichever is shorter.
   */
  void endResult() {
    int end = out.position();
    int length = end - resultStart;
    int prefixStart = resultStart - 1 - MessageBytes.varintBytes(length);
    int reservedStart = resultStart - RESULT_PREFIX_BYTES;
    int unusedBytes = prefixStart - reservedStart;
    out.moveTo(prefixStart);
    out.writeTagAndLength(ResolveTimestampResponse.RESULTS_FIELD_NUMBER, length);
    byte[] bytes = out.array();
    if (reservedStart - start < end - prefixStart) {
      System.arraycopy(bytes, start, bytes, start + unusedBytes, reservedStart - start);
      start += unusedBytes;
      out.moveTo(end);
    } else {
      System.arraycopy(bytes, prefixStart, bytes, reservedStart, end - prefixStart);
      out.moveTo(end - unusedBytes);
    }
  }

  /**
   * Writes the map from each topic to the record field that its event times are read from. Call it
   * after the last result.
   */
  void writeEventTimeFields(Map<String, String> eventTimeFieldByTopic) {
    out.writeFields(
        ResolveTimestampResponse.newBuilder().putAllEventTimes(eventTimeFieldByTopic).build());
  }

  /** Returns the encoded response, which is valid until the next {@link #begin}. */
  EncodedMessage response() {
    return new EncodedMessage(out.array(), start, out.position() - start);
  }

  /**
   * Returns the response wrapped in a streaming RPC message that carries the client's correlation
   * tag.
   */
  EncodedMessage streamResponse(long tag) {
    int end = out.position();
    int length = end - start;
    int tagBytes = tag == 0 ? 0 : 1 + MessageBytes.varintBytes(tag);
    int first = start - tagBytes - 1 - MessageBytes.varintBytes(length);
    out.moveTo(first);
    out.insertVarintFieldUnlessZero(StreamResolveTimestampResponse.TAG_FIELD_NUMBER, tag);
    out.writeTagAndLength(StreamResolveTimestampResponse.RESPONSE_FIELD_NUMBER, length);
    out.moveTo(end);
    return new EncodedMessage(out.array(), first, end - first);
  }

  public int capacityBytes() {
    return out.array().length;
  }
}
