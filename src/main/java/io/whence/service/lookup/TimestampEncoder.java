package io.whence.service.lookup;

import static io.whence.service.lookup.TimestampResults.BOUNDARY_OFFSET;
import static io.whence.service.lookup.TimestampResults.END_OFFSET;
import static io.whence.service.lookup.TimestampResults.LEADER_EPOCH;
import static io.whence.service.lookup.TimestampResults.LOG_START_OFFSET;
import static io.whence.service.lookup.TimestampResults.OFFSET;
import static io.whence.service.lookup.TimestampResults.ORIGIN;
import static io.whence.service.lookup.TimestampResults.OUTCOME;
import static io.whence.service.lookup.TimestampResults.PARTITION;
import static io.whence.service.lookup.TimestampResults.RECORD_OFFSET;
import static io.whence.service.lookup.TimestampResults.STALENESS_MS;
import static io.whence.service.lookup.TimestampResults.START_CUT;
import static io.whence.service.lookup.TimestampResults.TIMESTAMP_MS;
import static io.whence.service.lookup.TimestampResults.TIMESTAMP_TYPE;
import static io.whence.service.lookup.TimestampResults.WIDTH;

import io.whence.model.Position;
import io.whence.service.request.Target;
import io.whence.v1.IndexedBound;
import io.whence.v1.IndexedError;
import io.whence.v1.LogBounds;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import io.whence.v1.RecordInfo;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.StreamResolveTimestampResponse;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampColumns;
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

  /** Writes one row as a nested message. */
  void answer(TimestampResults rows, int row, Target target) {
    TimestampAnswer message = rows.message(row);
    if (message != null) {
      out.message(TimestampQueryResult.ANSWERS_FIELD_NUMBER, message);
      return;
    }
    out.ensure(MAX_ANSWER_BYTES);
    int begun = out.beginShort(TimestampQueryResult.ANSWERS_FIELD_NUMBER);
    out.numberUnlessZero(TimestampAnswer.PARTITION_FIELD_NUMBER, rows.get(row, PARTITION));
    out.number(TimestampAnswer.OUTCOME_FIELD_NUMBER, rows.get(row, OUTCOME));
    writeFound(rows, row, target);
    out.numberUnlessZero(TimestampAnswer.START_CUT_FIELD_NUMBER, rows.get(row, START_CUT));
    if (rows.hasRecord(row) && rows.get(row, TIMESTAMP_MS) > serverTimeMs) {
      out.flag(TimestampAnswer.FUTURE_TIMESTAMP_FIELD_NUMBER);
    }
    if (target.position() instanceof Position.AllAfter) {
      out.number(TimestampAnswer.BOUNDARY_OFFSET_FIELD_NUMBER, rows.get(row, BOUNDARY_OFFSET));
    }
    out.number(TimestampAnswer.ORIGIN_FIELD_NUMBER, rows.get(row, ORIGIN));
    out.number(TimestampAnswer.STALENESS_MS_FIELD_NUMBER, rows.get(row, STALENESS_MS));
    out.endShort(begun);
  }

  /** Writes the rows {@code [first, first + count)} as packed arrays. */
  void columns(TimestampResults rows, int first, int count, Target target) {
    int begun = out.beginLong(TimestampQueryResult.COLUMNS_FIELD_NUMBER);
    for (int column = PARTITION; column < WIDTH && count > 0; column++) {
      if (column != BOUNDARY_OFFSET || target.position() instanceof Position.AllAfter) {
        out.packed(column, rows.cells(), first * WIDTH + column, WIDTH, count, isZigZag(column));
      }
    }
    for (int i = 0; i < count; i++) {
      TimestampAnswer message = rows.message(first + i);
      if (message != null && message.hasError()) {
        out.message(
            TimestampColumns.ERRORS_FIELD_NUMBER,
            IndexedError.newBuilder().setIndex(i).setError(message.getError()).build());
      } else if (message != null && message.hasBounded()) {
        out.message(
            TimestampColumns.BOUNDED_FIELD_NUMBER,
            IndexedBound.newBuilder().setIndex(i).setBounded(message.getBounded()).build());
      }
    }
    out.endLong(begun);
  }

  private static boolean isZigZag(int column) {
    return switch (column) {
      case PARTITION, OUTCOME, TIMESTAMP_TYPE, START_CUT, ORIGIN -> false;
      default -> true;
    };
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

  private void writeFound(TimestampResults rows, int row, Target target) {
    boolean found = rows.get(row, OUTCOME) == Outcome.OUTCOME_FOUND_VALUE;
    if (found) {
      out.number(TimestampAnswer.OFFSET_FIELD_NUMBER, rows.get(row, OFFSET));
    }
    if (rows.hasRecord(row)) {
      writeRecord(rows, row);
    }
    int bounds = out.beginShort(TimestampAnswer.BOUNDS_FIELD_NUMBER);
    out.numberUnlessZero(LogBounds.LOG_START_OFFSET_FIELD_NUMBER, rows.get(row, LOG_START_OFFSET));
    out.numberUnlessZero(LogBounds.END_OFFSET_FIELD_NUMBER, rows.get(row, END_OFFSET));
    out.endShort(bounds);
    if (found && target.timed() && rows.get(row, TIMESTAMP_MS) >= 0) {
      out.number(
          TimestampAnswer.DISTANCE_MS_FIELD_NUMBER,
          TimestampAnswers.distance(rows.get(row, TIMESTAMP_MS), target.timestampMs()));
    }
  }

  private void writeRecord(TimestampResults rows, int row) {
    int record = out.beginShort(TimestampAnswer.RECORD_FIELD_NUMBER);
    out.numberUnlessZero(RecordInfo.OFFSET_FIELD_NUMBER, rows.get(row, RECORD_OFFSET));
    if (rows.get(row, TIMESTAMP_MS) >= 0) {
      out.number(RecordInfo.TIMESTAMP_MS_FIELD_NUMBER, rows.get(row, TIMESTAMP_MS));
    }
    out.numberUnlessZero(RecordInfo.TIMESTAMP_TYPE_FIELD_NUMBER, rows.get(row, TIMESTAMP_TYPE));
    if (rows.get(row, LEADER_EPOCH) >= 0) {
      out.number(RecordInfo.LEADER_EPOCH_FIELD_NUMBER, rows.get(row, LEADER_EPOCH));
    }
    out.endShort(record);
  }
}
