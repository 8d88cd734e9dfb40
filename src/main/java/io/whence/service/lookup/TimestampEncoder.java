package io.whence.service.lookup;

import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.resolve.PositionAnswer;
import io.whence.service.request.Protos;
import io.whence.service.request.Target;
import io.whence.v1.LogBounds;
import io.whence.v1.PartitionError;
import io.whence.v1.RecordInfo;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.StreamResolveTimestampResponse;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQueryResult;

/**
 * Encodes a {@link ResolveTimestampResponse} into a reusable buffer without allocating per
 * partition. The bytes equal those of the generated classes, so fields are in number order.
 *
 * <p>Prefixes are backfilled: the length of a message under 128 bytes into one reserved byte, a
 * result's length into a gap that is then closed, and a stream message's header into space reserved
 * at the start. Thread safety: single-writer.
 */
public final class TimestampEncoder {
  /** Two tags, a tag number and a length of a stream's message. */
  private static final int HEAD_ROOM = 1 + 10 + 1 + 5;

  /** The tag of a result and its length. */
  private static final int GAP = 1 + 5;

  /** An answer without an error takes less than 128 bytes, its tag and length included. */
  private static final int MAX_ANSWER_BYTES = 128;

  /** The maximum size of a result's fields, excluding topic, answers and error. */
  private static final int MAX_RESULT_FIELDS_BYTES = 64;

  private final MessageBytes out = new MessageBytes();
  private int start;
  private int resultStart;
  private long serverTimeMs;

  void begin(String source, long newServerTimeMs) {
    serverTimeMs = newServerTimeMs;
    start = HEAD_ROOM;
    out.moveTo(start);
    out.text(ResolveTimestampResponse.SOURCE_FIELD_NUMBER, source);
    out.ensure(MessageBytes.MAX_NUMBER_BYTES);
    out.numberUnlessZero(ResolveTimestampResponse.SERVER_TIME_MS_FIELD_NUMBER, serverTimeMs);
  }

  void beginResult(int queryIndex, String topic, Target target) {
    out.ensure(GAP + MAX_RESULT_FIELDS_BYTES);
    resultStart = out.position() + GAP;
    out.moveTo(resultStart);
    out.numberUnlessZero(TimestampQueryResult.QUERY_INDEX_FIELD_NUMBER, queryIndex);
    out.text(TimestampQueryResult.TOPIC_FIELD_NUMBER, topic);
    out.ensure(MAX_RESULT_FIELDS_BYTES);
    out.number(TimestampQueryResult.POSITION_KIND_FIELD_NUMBER, target.kind().getNumber());
    if (target.timed()) {
      out.number(TimestampQueryResult.TARGET_TIMESTAMP_MS_FIELD_NUMBER, target.timestampMs());
    }
  }

  /** Call it before writing the query's answers. */
  void partitionCount(int count) {
    out.ensure(MessageBytes.MAX_NUMBER_BYTES);
    out.number(TimestampQueryResult.PARTITION_COUNT_FIELD_NUMBER, count);
  }

  void answer(int partition, Target target, PositionAnswer answer, long stalenessMs) {
    out.ensure(MAX_ANSWER_BYTES);
    int begun = out.beginShort(TimestampQueryResult.ANSWERS_FIELD_NUMBER);
    out.numberUnlessZero(TimestampAnswer.PARTITION_FIELD_NUMBER, partition);
    out.number(TimestampAnswer.OUTCOME_FIELD_NUMBER, Protos.outcome(answer.outcome()).getNumber());
    writeFound(target, answer);
    if (answer.isStartCut()) {
      out.flag(TimestampAnswer.START_CUT_FIELD_NUMBER);
    }
    if (answer.hasRecord() && answer.recordMs() > serverTimeMs) {
      out.flag(TimestampAnswer.FUTURE_TIMESTAMP_FIELD_NUMBER);
    }
    if (target.position() instanceof Position.AllAfter) {
      out.number(TimestampAnswer.BOUNDARY_OFFSET_FIELD_NUMBER, answer.boundaryOffset());
    }
    out.number(TimestampAnswer.ORIGIN_FIELD_NUMBER, Protos.origin(answer.origin()).getNumber());
    out.number(TimestampAnswer.STALENESS_MS_FIELD_NUMBER, stalenessMs);
    out.endShort(begun);
  }

  void answer(TimestampAnswer answer) {
    out.message(TimestampQueryResult.ANSWERS_FIELD_NUMBER, answer);
  }

  void failedAnswer(int partition, PartitionError error) {
    answer(TimestampAnswers.failed(partition, error));
  }

  /** Writes the error of a whole query. */
  void failedResult(PartitionError error) {
    out.message(TimestampQueryResult.ERROR_FIELD_NUMBER, error);
  }

  /** Ends a result, and closes the gap before it by moving the shorter side. */
  void endResult() {
    int end = out.position();
    int length = end - resultStart;
    int header = resultStart - 1 - MessageBytes.varintBytes(length);
    int gap = resultStart - GAP;
    int slack = header - gap;
    out.moveTo(header);
    out.lengthDelimited(ResolveTimestampResponse.RESULTS_FIELD_NUMBER, length);
    byte[] bytes = out.array();
    if (gap - start < end - header) {
      System.arraycopy(bytes, start, bytes, start + slack, gap - start);
      start += slack;
      out.moveTo(end);
    } else {
      System.arraycopy(bytes, header, bytes, gap, end - header);
      out.moveTo(end - slack);
    }
  }

  /** The returned bytes are valid until the next {@link #begin}. */
  EncodedMessage response() {
    return new EncodedMessage(out.array(), start, out.position() - start);
  }

  /** Returns the response as a message of a stream. */
  EncodedMessage streamResponse(long tag) {
    int end = out.position();
    int length = end - start;
    int tagBytes = tag == 0 ? 0 : 1 + MessageBytes.varintBytes(tag);
    int first = start - tagBytes - 1 - MessageBytes.varintBytes(length);
    out.moveTo(first);
    out.numberUnlessZero(StreamResolveTimestampResponse.TAG_FIELD_NUMBER, tag);
    out.lengthDelimited(StreamResolveTimestampResponse.RESPONSE_FIELD_NUMBER, length);
    out.moveTo(end);
    return new EncodedMessage(out.array(), first, end - first);
  }

  public int capacityBytes() {
    return out.array().length;
  }

  private void writeFound(Target target, PositionAnswer answer) {
    boolean found = answer.outcome() == Outcome.FOUND;
    if (found) {
      out.number(TimestampAnswer.OFFSET_FIELD_NUMBER, answer.offset());
    }
    if (answer.hasRecord()) {
      writeRecord(answer);
    }
    int bounds = out.beginShort(TimestampAnswer.BOUNDS_FIELD_NUMBER);
    out.numberUnlessZero(LogBounds.LOG_START_OFFSET_FIELD_NUMBER, answer.logStartOffset());
    out.numberUnlessZero(LogBounds.END_OFFSET_FIELD_NUMBER, answer.endOffset());
    out.endShort(bounds);
    if (found && target.timed() && answer.hasRecord() && answer.recordMs() >= 0) {
      out.number(
          TimestampAnswer.DISTANCE_MS_FIELD_NUMBER,
          TimestampAnswers.distance(answer.recordMs(), target.timestampMs()));
    }
  }

  private void writeRecord(PositionAnswer answer) {
    int record = out.beginShort(TimestampAnswer.RECORD_FIELD_NUMBER);
    out.numberUnlessZero(RecordInfo.OFFSET_FIELD_NUMBER, answer.recordOffset());
    if (answer.recordMs() >= 0) {
      out.number(RecordInfo.TIMESTAMP_MS_FIELD_NUMBER, answer.recordMs());
    }
    out.numberUnlessZero(
        RecordInfo.TIMESTAMP_TYPE_FIELD_NUMBER,
        Protos.timestampType(answer.timestampType()).getNumber());
    if (answer.leaderEpoch() >= 0) {
      out.number(RecordInfo.LEADER_EPOCH_FIELD_NUMBER, answer.leaderEpoch());
    }
    out.endShort(record);
  }
}
