package io.whence.service.lookup;

import static io.whence.service.encoding.MessageBytes.beginShort;
import static io.whence.service.encoding.MessageBytes.endShort;
import static io.whence.service.encoding.MessageBytes.number;
import static io.whence.service.encoding.MessageBytes.numberUnlessZero;

import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;
import io.whence.remote.Bounded;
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
 * would allocate five messages per partition. A response has one <i>result</i> per query, and each result has one <i>answer</i> per partition. Not thread-safe.
 */
final class WindowEncoder {
  /** The maximum encoded size of a {@link WindowAnswer}, which has 19 numeric fields and four nested messages. */
  private static final int MAX_ANSWER_BYTES = 24 * MessageBytes.MAX_NUMBER_BYTES;

  private static final int TYPICAL_ANSWER_BYTES = 80;

  private final MessageBytes out = new MessageBytes();
  private int resultStart;

  WindowEncoder(String source, long serverTimeMs, int answerCount) {
    out.text(ResolveWindowResponse.SOURCE_FIELD_NUMBER, source);
    out.ensure(MAX_ANSWER_BYTES + answerCount * TYPICAL_ANSWER_BYTES);
    out.numberUnlessZero(ResolveWindowResponse.SERVER_TIME_MS_FIELD_NUMBER, serverTimeMs);
  }

  void beginResult(int queryIndex, String topic, TimeWindow window, OptionalInt partitionCount) {
    WindowQueryResult.Builder header =
        WindowQueryResult.newBuilder()
            .setQueryIndex(queryIndex)
            .setTopic(topic)
            .setFromMs(window.fromMs())
            .setToMs(window.toMs());
    partitionCount.ifPresent(header::setPartitionCount);
    resultStart = out.beginLong(ResolveWindowResponse.RESULTS_FIELD_NUMBER);
    out.fields(header.build());
  }

  void failedAnswer(int partition, PartitionError error) {
    out.message(
        WindowQueryResult.ANSWERS_FIELD_NUMBER,
        WindowAnswer.newBuilder()
            .setPartition(partition)
            .setOutcome(Outcome.OUTCOME_FAILED)
            .setError(error)
            .build());
  }

  /** Writes the answer for one partition. The output is identical to that of the generated classes. */
  void answer(
      int partition,
      Bounded<WindowResolution> result,
      long stalenessMs,
      long compactionCheckAgeMs) {
    int bodyStart = out.beginMessage(WindowQueryResult.ANSWERS_FIELD_NUMBER, MAX_ANSWER_BYTES);
    fields(partition, result.value(), stalenessMs, bodyStart);
    ScanProtos.bounded(result)
        .ifPresent(bounded -> out.message(WindowAnswer.BOUNDED_FIELD_NUMBER, bounded));
    age(WindowAnswer.COMPACTION_CHECK_AGE_MS_FIELD_NUMBER, compactionCheckAgeMs);
    out.endMessage(bodyStart);
  }

  private void fields(int partition, WindowResolution window, long stalenessMs, int bodyStart) {
    byte[] buffer = out.array();
    int position = numberUnlessZero(buffer, bodyStart, WindowAnswer.PARTITION_FIELD_NUMBER, partition);
    position =
        number(
            buffer,
            position,
            WindowAnswer.OUTCOME_FIELD_NUMBER,
            Protos.outcome(window.outcome()).getNumber());
    position = range(buffer, position, window.range());
    position = numberUnlessZero(buffer, position, WindowAnswer.RECORD_COUNT_FIELD_NUMBER, window.recordCount());
    position =
        numberUnlessZero(
            buffer, position, WindowAnswer.OUTSIDE_COUNT_FIELD_NUMBER, window.outsideCount());
    position = record(buffer, position, WindowAnswer.FIRST_RECORD_FIELD_NUMBER, window.firstRecord());
    position = record(buffer, position, WindowAnswer.LAST_RECORD_FIELD_NUMBER, window.lastRecord());
    position =
        CommonFields.bounds(
            buffer,
            position,
            WindowAnswer.BOUNDS_FIELD_NUMBER,
            window.bounds().logStartOffset(),
            window.bounds().endOffset());
    position =
        numberUnlessZero(
            buffer, position, WindowAnswer.START_CUT_FIELD_NUMBER, window.startCut() ? 1 : 0);
    position =
        number(
            buffer,
            position,
            WindowAnswer.ORIGIN_FIELD_NUMBER,
            Protos.origin(window.origin()).getNumber());
    out.moveTo(number(buffer, position, WindowAnswer.STALENESS_MS_FIELD_NUMBER, stalenessMs));
  }

  /** Writes the time since the topic's partition list was last checked with Kafka. Call it after writing the query's answers. */
  void partitionListAge(long ageMs) {
    age(WindowQueryResult.PARTITION_LIST_AGE_MS_FIELD_NUMBER, ageMs);
  }

  private void age(int field, long ageMs) {
    if (ageMs != PartitionLogs.NO_AGE) {
      out.ensure(MessageBytes.MAX_NUMBER_BYTES);
      out.number(field, ageMs);
    }
  }

  private static int range(byte[] buffer, int start, io.whence.model.@Nullable OffsetRange range) {
    if (range == null) {
      return start;
    }
    int bodyStart = beginShort(buffer, start, WindowAnswer.RANGE_FIELD_NUMBER);
    int position =
        numberUnlessZero(
            buffer, bodyStart, OffsetRange.START_OFFSET_FIELD_NUMBER, range.startOffset());
    position = numberUnlessZero(buffer, position, OffsetRange.END_OFFSET_FIELD_NUMBER, range.endOffset());
    endShort(buffer, bodyStart, position);
    return position;
  }

  private static int record(byte[] buffer, int position, int field, @Nullable RecordStamp record) {
    return record == null
        ? position
        : CommonFields.record(
            buffer,
            position,
            field,
            record.offset(),
            record.timestampMs(),
            Protos.timestampType(record.timestampType()).getNumber(),
            record.partitionLeaderEpoch());
  }

  /** Writes the error of a whole query. */
  void failedResult(PartitionError error) {
    out.message(WindowQueryResult.ERROR_FIELD_NUMBER, error);
  }

  void endResult() {
    out.endLong(resultStart);
  }

  /** Writes the map from each topic to the record field that its event times are read from. Call it after the last result. */
  void eventTimes(Map<String, String> eventTimeFieldByTopic) {
    if (!eventTimeFieldByTopic.isEmpty()) {
      out.fields(ResolveWindowResponse.newBuilder().putAllEventTimes(eventTimeFieldByTopic).build());
    }
  }

  EncodedMessage response() {
    return out.toMessage();
  }
}
