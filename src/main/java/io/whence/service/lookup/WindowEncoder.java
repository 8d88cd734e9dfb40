package io.whence.service.lookup;

import static io.whence.service.encoding.MessageBytes.beginShort;
import static io.whence.service.encoding.MessageBytes.endShort;
import static io.whence.service.encoding.MessageBytes.number;
import static io.whence.service.encoding.MessageBytes.numberUnlessZero;

import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.encoding.MessageBytes;
import io.whence.service.request.Protos;
import io.whence.v1.OffsetRange;
import io.whence.v1.PartitionError;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQueryResult;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link ResolveWindowResponse} without building five messages per partition. Thread
 * safety: single-writer.
 */
final class WindowEncoder {
  /** An answer has 19 numbers and four nested messages. */
  private static final int MAX_ANSWER_BYTES = 24 * MessageBytes.MAX_NUMBER_BYTES;

  private static final int TYPICAL_ANSWER_BYTES = 80;

  private final MessageBytes out = new MessageBytes();
  private int result;

  WindowEncoder(String source, long serverTimeMs, int answers) {
    out.text(ResolveWindowResponse.SOURCE_FIELD_NUMBER, source);
    out.ensure(MAX_ANSWER_BYTES + answers * TYPICAL_ANSWER_BYTES);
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
    result = out.beginLong(ResolveWindowResponse.RESULTS_FIELD_NUMBER);
    out.fields(header.build());
  }

  void answer(WindowAnswer answer) {
    out.message(WindowQueryResult.ANSWERS_FIELD_NUMBER, answer);
  }

  /** Writes the same bytes as {@link WindowProtos#answer} for an exact result. */
  void answer(int partition, WindowResolution window, long stalenessMs) {
    int begun = out.beginMessage(WindowQueryResult.ANSWERS_FIELD_NUMBER, MAX_ANSWER_BYTES);
    byte[] to = out.array();
    int at = numberUnlessZero(to, begun, WindowAnswer.PARTITION_FIELD_NUMBER, partition);
    at =
        number(
            to,
            at,
            WindowAnswer.OUTCOME_FIELD_NUMBER,
            Protos.outcome(window.outcome()).getNumber());
    at = range(to, at, window.range());
    at = numberUnlessZero(to, at, WindowAnswer.RECORD_COUNT_FIELD_NUMBER, window.recordCount());
    at = numberUnlessZero(to, at, WindowAnswer.OUTSIDE_COUNT_FIELD_NUMBER, window.outsideCount());
    at = record(to, at, WindowAnswer.FIRST_RECORD_FIELD_NUMBER, window.firstRecord());
    at = record(to, at, WindowAnswer.LAST_RECORD_FIELD_NUMBER, window.lastRecord());
    at =
        CommonFields.bounds(
            to,
            at,
            WindowAnswer.BOUNDS_FIELD_NUMBER,
            window.bounds().logStartOffset(),
            window.bounds().endOffset());
    at = numberUnlessZero(to, at, WindowAnswer.START_CUT_FIELD_NUMBER, window.startCut() ? 1 : 0);
    at =
        number(
            to, at, WindowAnswer.ORIGIN_FIELD_NUMBER, Protos.origin(window.origin()).getNumber());
    out.moveTo(number(to, at, WindowAnswer.STALENESS_MS_FIELD_NUMBER, stalenessMs));
    out.endMessage(begun);
  }

  private static int range(byte[] to, int start, io.whence.model.@Nullable OffsetRange range) {
    if (range == null) {
      return start;
    }
    int begun = beginShort(to, start, WindowAnswer.RANGE_FIELD_NUMBER);
    int at =
        numberUnlessZero(to, begun, OffsetRange.START_OFFSET_FIELD_NUMBER, range.startOffset());
    at = numberUnlessZero(to, at, OffsetRange.END_OFFSET_FIELD_NUMBER, range.endOffset());
    endShort(to, begun, at);
    return at;
  }

  private static int record(byte[] to, int at, int field, @Nullable RecordStamp record) {
    return record == null
        ? at
        : CommonFields.record(
            to,
            at,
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
    out.endLong(result);
  }

  EncodedMessage response() {
    return out.toMessage();
  }
}
