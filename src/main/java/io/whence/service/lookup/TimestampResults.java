package io.whence.service.lookup;

import io.whence.model.Outcome;
import io.whence.resolve.PositionAnswer;
import io.whence.service.request.Protos;
import io.whence.v1.Origin;
import io.whence.v1.RecordInfo;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampColumns;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The results of one request by request position, so that they can be filled in any order. The
 * columns are those of {@code TimestampColumns}, and are identified by its field numbers. Reused
 * between requests. Thread safety: one thread at a time.
 */
final class TimestampResults {
  static final int PARTITION = TimestampColumns.PARTITION_FIELD_NUMBER;
  static final int OUTCOME = TimestampColumns.OUTCOME_FIELD_NUMBER;
  static final int OFFSET = TimestampColumns.OFFSET_FIELD_NUMBER;
  static final int RECORD_OFFSET = TimestampColumns.RECORD_OFFSET_FIELD_NUMBER;
  static final int TIMESTAMP_MS = TimestampColumns.TIMESTAMP_MS_FIELD_NUMBER;
  static final int TIMESTAMP_TYPE = TimestampColumns.TIMESTAMP_TYPE_FIELD_NUMBER;
  static final int LEADER_EPOCH = TimestampColumns.LEADER_EPOCH_FIELD_NUMBER;
  static final int LOG_START_OFFSET = TimestampColumns.LOG_START_OFFSET_FIELD_NUMBER;
  static final int END_OFFSET = TimestampColumns.END_OFFSET_FIELD_NUMBER;
  static final int START_CUT = TimestampColumns.START_CUT_FIELD_NUMBER;
  static final int BOUNDARY_OFFSET = TimestampColumns.BOUNDARY_OFFSET_FIELD_NUMBER;
  static final int ORIGIN = TimestampColumns.ORIGIN_FIELD_NUMBER;
  static final int STALENESS_MS = TimestampColumns.STALENESS_MS_FIELD_NUMBER;

  /** The cells per row. */
  static final int WIDTH = STALENESS_MS + 1;

  private static final int FLAGS = 0;
  private static final int HAS_RECORD = 1;
  private static final int HAS_MESSAGE = 2;
  private static final long UNSET = -1;

  private long[] cells = new long[0];
  private final Map<Integer, TimestampAnswer> messages = new HashMap<>();

  /** Makes room for a request. Every row must be set before it is read. */
  void reset(int rows) {
    messages.clear();
    if (cells.length < (long) rows * WIDTH) {
      cells = new long[Math.multiplyExact(rows, WIDTH)];
    }
  }

  int capacity() {
    return cells.length / WIDTH;
  }

  /** Stores a local result without allocating. */
  void set(int row, int partition, PositionAnswer answer, long stalenessMs) {
    long[] to = cells;
    int at = row * WIDTH;
    boolean record = answer.hasRecord();
    to[at + FLAGS] = record ? HAS_RECORD : 0;
    to[at + PARTITION] = partition;
    to[at + OUTCOME] = Protos.outcome(answer.outcome()).getNumber();
    to[at + OFFSET] = answer.outcome() == Outcome.FOUND ? answer.offset() : UNSET;
    to[at + RECORD_OFFSET] = record ? answer.recordOffset() : UNSET;
    to[at + TIMESTAMP_MS] = record ? Math.max(UNSET, answer.recordMs()) : UNSET;
    to[at + TIMESTAMP_TYPE] = record ? Protos.timestampType(answer.timestampType()).getNumber() : 0;
    to[at + LEADER_EPOCH] = record ? Math.max(UNSET, answer.leaderEpoch()) : UNSET;
    to[at + LOG_START_OFFSET] = answer.logStartOffset();
    to[at + END_OFFSET] = answer.endOffset();
    to[at + START_CUT] = answer.isStartCut() ? 1 : 0;
    to[at + BOUNDARY_OFFSET] = answer.boundaryOffset();
    to[at + ORIGIN] = Protos.origin(answer.origin()).getNumber();
    to[at + STALENESS_MS] = stalenessMs;
  }

  void setStalenessMs(int row, long stalenessMs) {
    cells[row * WIDTH + STALENESS_MS] = stalenessMs;
  }

  /** Stores an error or a broker's result, and keeps the message. */
  void set(int row, TimestampAnswer answer) {
    messages.put(row, answer);
    int at = row * WIDTH;
    RecordInfo record = answer.getRecord();
    cells[at + FLAGS] = HAS_MESSAGE;
    cells[at + PARTITION] = answer.getPartition();
    cells[at + OUTCOME] = answer.getOutcomeValue();
    cells[at + OFFSET] = answer.hasOffset() ? answer.getOffset() : UNSET;
    cells[at + RECORD_OFFSET] = answer.hasRecord() ? record.getOffset() : UNSET;
    cells[at + TIMESTAMP_MS] = record.hasTimestampMs() ? record.getTimestampMs() : UNSET;
    cells[at + TIMESTAMP_TYPE] = record.getTimestampTypeValue();
    cells[at + LEADER_EPOCH] = record.hasLeaderEpoch() ? record.getLeaderEpoch() : UNSET;
    cells[at + LOG_START_OFFSET] =
        answer.hasBounds() ? answer.getBounds().getLogStartOffset() : UNSET;
    cells[at + END_OFFSET] = answer.hasBounds() ? answer.getBounds().getEndOffset() : UNSET;
    cells[at + START_CUT] = answer.getStartCut() ? 1 : 0;
    cells[at + BOUNDARY_OFFSET] = answer.hasBoundaryOffset() ? answer.getBoundaryOffset() : UNSET;
    cells[at + ORIGIN] = answer.getOriginValue();
    cells[at + STALENESS_MS] = answer.hasStalenessMs() ? answer.getStalenessMs() : UNSET;
  }

  /** Copies a peer's successful result. */
  void setFromPeer(int row, TimestampColumns from, int index) {
    int at = row * WIDTH;
    cells[at + FLAGS] = from.getRecordOffset(index) == UNSET ? 0 : HAS_RECORD;
    cells[at + PARTITION] = from.getPartition(index);
    cells[at + OUTCOME] = from.getOutcomeValue(index);
    cells[at + OFFSET] = from.getOffset(index);
    cells[at + RECORD_OFFSET] = from.getRecordOffset(index);
    cells[at + TIMESTAMP_MS] = from.getTimestampMs(index);
    cells[at + TIMESTAMP_TYPE] = from.getTimestampTypeValue(index);
    cells[at + LEADER_EPOCH] = from.getLeaderEpoch(index);
    cells[at + LOG_START_OFFSET] = from.getLogStartOffset(index);
    cells[at + END_OFFSET] = from.getEndOffset(index);
    cells[at + STALENESS_MS] = from.getStalenessMs(index);
    cells[at + START_CUT] = from.getStartCut(index) ? 1 : 0;
    cells[at + BOUNDARY_OFFSET] =
        from.getBoundaryOffsetCount() == 0 ? UNSET : from.getBoundaryOffset(index);
    cells[at + ORIGIN] = Origin.ORIGIN_PEER_VALUE;
  }

  long get(int row, int column) {
    return cells[row * WIDTH + column];
  }

  /** Returns the backing array, row by row. */
  long[] cells() {
    return cells;
  }

  /** Applies to rows without a {@link #message}. */
  boolean hasRecord(int row) {
    return get(row, FLAGS) == HAS_RECORD;
  }

  /** Returns the message that a row was set from, if any. */
  @Nullable TimestampAnswer message(int row) {
    return get(row, FLAGS) == HAS_MESSAGE ? messages.get(row) : null;
  }
}
