package io.whence.service.lookup;

import static io.whence.service.encoding.MessageBytes.beginShortMessage;
import static io.whence.service.encoding.MessageBytes.endShortMessage;
import static io.whence.service.encoding.MessageBytes.writeVarintField;
import static io.whence.service.encoding.MessageBytes.writeVarintFieldUnlessZero;

import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.encoding.MessageBytes;
import io.whence.service.request.Protos;
import io.whence.service.request.ScanProtos;
import io.whence.source.PartitionLogs;
import io.whence.v1.OffsetRange;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQueryResult;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link ResolveWindowResponse} directly into a buffer. The generated protobuf builders
 * would allocate five messages per partition. A response has one <i>result</i> per query, and each
 * result has one <i>answer</i> per partition. Not thread-safe.
 */
final class WindowEncoder {
  /**
   * The maximum encoded size of a {@link WindowAnswer}, which has 20 numeric fields and four nested
   * messages.
   */
  private static final int MAX_ANSWER_BYTES = 24 * MessageBytes.MAX_VARINT_FIELD_BYTES;

  private static final int TYPICAL_ANSWER_BYTES = 80;

  private static final WindowAnswer OPEN_TRANSACTION =
      WindowAnswer.newBuilder().setOpenTransaction(true).build();

  private final MessageBytes out = new MessageBytes();
  private int resultStart;

  WindowEncoder(String source, long serverTimeMs, int answerCount) {
    out.writeString(ResolveWindowResponse.SOURCE_FIELD_NUMBER, source);
    out.ensureCapacity(MAX_ANSWER_BYTES + answerCount * TYPICAL_ANSWER_BYTES);
    out.writeVarintFieldUnlessZero(ResolveWindowResponse.SERVER_TIME_MS_FIELD_NUMBER, serverTimeMs);
  }

  void beginResult(int queryIndex, String topic, TimeWindow window, OptionalInt partitionCount) {
    WindowQueryResult.Builder header =
        WindowQueryResult.newBuilder()
            .setQueryIndex(queryIndex)
            .setTopic(topic)
            .setFromMs(window.fromMs())
            .setToMs(window.toMs());
    partitionCount.ifPresent(header::setPartitionCount);
    resultStart = out.beginLengthDelimited(ResolveWindowResponse.RESULTS_FIELD_NUMBER);
    out.writeFields(header.build());
  }

  void writePartitionError(int partition, PartitionError error) {
    out.writeMessage(
        WindowQueryResult.ANSWERS_FIELD_NUMBER,
        WindowAnswer.newBuilder()
            .setPartition(partition)
            .setOutcome(Outcome.OUTCOME_FAILED)
            .setError(error)
            .build());
  }

  /**
   * Writes the answer for one partition. The output is identical to that of the generated classes.
   */
  void writeAnswer(
      int partition, WindowLookup.Result result, long stalenessMs, long compactionCheckAgeMs) {
    int bodyStart = out.beginMessage(WindowQueryResult.ANSWERS_FIELD_NUMBER, MAX_ANSWER_BYTES);
    writeAnswerFields(partition, result.window().value(), stalenessMs, bodyStart);
    // The bounded field is set only if a scan stopped early and the result may be inexact.
    ScanProtos.bounded(result.window())
        .ifPresent(bounded -> out.writeMessage(WindowAnswer.BOUNDED_FIELD_NUMBER, bounded));
    writeAgeIfPresent(WindowAnswer.COMPACTION_CHECK_AGE_MS_FIELD_NUMBER, compactionCheckAgeMs);
    out.ensureCapacity(MessageBytes.MAX_VARINT_FIELD_BYTES);
    out.writeVarintFieldUnlessZero(WindowAnswer.UNTIMED_COUNT_FIELD_NUMBER, result.untimedCount());
    if (result.isHeldBack()) {
      out.writeFields(OPEN_TRANSACTION);
    }
    out.endMessage(bodyStart);
  }

  private void writeAnswerFields(
      int partition, WindowResolution window, long stalenessMs, int bodyStart) {
    byte[] buffer = out.array();
    int position =
        writeVarintFieldUnlessZero(
            buffer, bodyStart, WindowAnswer.PARTITION_FIELD_NUMBER, partition);
    position =
        writeVarintField(
            buffer,
            position,
            WindowAnswer.OUTCOME_FIELD_NUMBER,
            Protos.outcome(window.outcome()).getNumber());
    position = writeRange(buffer, position, window.range());
    position =
        writeVarintFieldUnlessZero(
            buffer, position, WindowAnswer.RECORD_COUNT_FIELD_NUMBER, window.recordCount());
    // outside_count counts the records in the offset range that are not in the time window.
    position =
        writeVarintFieldUnlessZero(
            buffer, position, WindowAnswer.OUTSIDE_COUNT_FIELD_NUMBER, window.outsideCount());
    position =
        writeRecordInfo(
            buffer, position, WindowAnswer.FIRST_RECORD_FIELD_NUMBER, window.firstRecord());
    position =
        writeRecordInfo(
            buffer, position, WindowAnswer.LAST_RECORD_FIELD_NUMBER, window.lastRecord());
    writeLogState(window, stalenessMs, position);
  }

  /** Writes the remaining numeric fields of an answer, which describe the log that was searched. */
  private void writeLogState(WindowResolution window, long stalenessMs, int start) {
    byte[] buffer = out.array();
    int position =
        CommonFields.writeLogBounds(
            buffer,
            start,
            WindowAnswer.BOUNDS_FIELD_NUMBER,
            window.bounds().logStartOffset(),
            window.bounds().endOffset());
    // start_cut means that records below the log start offset may have been in the time window.
    position =
        writeVarintFieldUnlessZero(
            buffer,
            position,
            WindowAnswer.START_CUT_FIELD_NUMBER,
            window.affectedByDeletion() ? 1 : 0);
    position =
        writeVarintField(
            buffer,
            position,
            WindowAnswer.ORIGIN_FIELD_NUMBER,
            Protos.origin(window.origin()).getNumber());
    out.moveTo(
        writeVarintField(buffer, position, WindowAnswer.STALENESS_MS_FIELD_NUMBER, stalenessMs));
  }

  /**
   * Writes the time since the topic's partition list was last checked with Kafka. Call it after
   * writing the query's answers.
   */
  void writePartitionListAge(long ageMs) {
    writeAgeIfPresent(WindowQueryResult.PARTITION_LIST_AGE_MS_FIELD_NUMBER, ageMs);
  }

  private void writeAgeIfPresent(int field, long ageMs) {
    if (ageMs != PartitionLogs.NO_AGE) {
      out.ensureCapacity(MessageBytes.MAX_VARINT_FIELD_BYTES);
      out.writeVarintField(field, ageMs);
    }
  }

  private static int writeRange(
      byte[] buffer, int start, io.whence.model.@Nullable OffsetRange range) {
    if (range == null) {
      return start;
    }
    int bodyStart = beginShortMessage(buffer, start, WindowAnswer.RANGE_FIELD_NUMBER);
    int position =
        writeVarintFieldUnlessZero(
            buffer, bodyStart, OffsetRange.START_OFFSET_FIELD_NUMBER, range.startOffset());
    position =
        writeVarintFieldUnlessZero(
            buffer, position, OffsetRange.END_OFFSET_FIELD_NUMBER, range.endOffset());
    endShortMessage(buffer, bodyStart, position);
    return position;
  }

  private static int writeRecordInfo(
      byte[] buffer, int position, int field, @Nullable RecordStamp record) {
    return record == null
        ? position
        : CommonFields.writeRecordInfo(
            buffer,
            position,
            field,
            record.offset(),
            record.timestampMs(),
            Protos.timestampType(record.timestampType()).getNumber(),
            record.partitionLeaderEpoch());
  }

  /** Writes the error of a whole query. */
  void writeQueryError(PartitionError error) {
    out.writeMessage(WindowQueryResult.ERROR_FIELD_NUMBER, error);
  }

  void endResult() {
    out.endLengthDelimited(resultStart);
  }

  /**
   * Writes the map from each topic to the record field that its event times are read from. Call it
   * after the last result.
   */
  void writeEventTimeFields(Map<String, String> eventTimeFieldByTopic) {
    if (!eventTimeFieldByTopic.isEmpty()) {
      out.writeFields(
          ResolveWindowResponse.newBuilder().putAllEventTimes(eventTimeFieldByTopic).build());
    }
  }

  EncodedMessage response() {
    return out.toMessage();
  }
}
