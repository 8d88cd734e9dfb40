package io.whence.service.lookup;

import static io.whence.v1.TimestampType.TIMESTAMP_TYPE_CREATE_TIME_VALUE;
import static io.whence.v1.TimestampType.TIMESTAMP_TYPE_LOG_APPEND_TIME_VALUE;

import io.whence.lookup.TopicReads;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.resolve.PositionResult;
import io.whence.resolve.SearchBatch;
import io.whence.service.request.Protos;
import io.whence.v1.Origin;
import io.whence.v1.RecordInfo;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampColumns;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The results of one request, with one row per queried partition. Rows are indexed in request
 * order, but can be filled in any order. The arrays are the columns of {@code TimestampColumns},
 * with enums as their protobuf numbers. Reused between requests. Not thread-safe.
 */
final class TimestampResults {
  private static final byte NO_RECORD = 0;
  private static final byte HAS_RECORD = 1;
  private static final byte HAS_MESSAGE = 2;
  private static final int UNSET = -1;

  int[] partition = {};
  byte[] outcome = {};
  long[] offset = {};
  long[] recordOffset = {};
  long[] timestampMs = {};
  byte[] timestampType = {};
  int[] leaderEpoch = {};
  long[] logStartOffset = {};
  long[] endOffset = {};
  byte[] startCut = {};
  long[] boundaryOffset = {};
  byte[] origin = {};
  long[] stalenessMs = {};
  long[] compactionCheckAgeMs = {};

  private byte[] content = {};
  private final Map<Integer, TimestampAnswer> messages = new HashMap<>();

  /** Sizes the columns for a request. Every row must be set before it is read. */
  void reset(int rows) {
    messages.clear();
    if (capacity() < rows) {
      partition = new int[rows];
      outcome = new byte[rows];
      offset = new long[rows];
      recordOffset = new long[rows];
      timestampMs = new long[rows];
      timestampType = new byte[rows];
      leaderEpoch = new int[rows];
      logStartOffset = new long[rows];
      endOffset = new long[rows];
      startCut = new byte[rows];
      boundaryOffset = new long[rows];
      origin = new byte[rows];
      stalenessMs = new long[rows];
      compactionCheckAgeMs = new long[rows];
      content = new byte[rows];
    }
  }

  int capacity() {
    return content.length;
  }

  /** Stores a local result without allocating. */
  void set(int row, int partitionNumber, PositionResult answer, long ageMs) {
    boolean record = answer.hasRecord();
    content[row] = record ? HAS_RECORD : NO_RECORD;
    partition[row] = partitionNumber;
    outcome[row] = (byte) Protos.outcome(answer.outcome()).getNumber();
    offset[row] = answer.outcome() == Outcome.FOUND ? answer.offset() : UNSET;
    recordOffset[row] = record ? answer.recordOffset() : UNSET;
    timestampMs[row] = record ? Math.max(UNSET, answer.recordMs()) : UNSET;
    timestampType[row] =
        record ? (byte) Protos.timestampType(answer.timestampType()).getNumber() : 0;
    leaderEpoch[row] = record ? Math.max(UNSET, answer.leaderEpoch()) : UNSET;
    logStartOffset[row] = answer.logStartOffset();
    endOffset[row] = answer.endOffset();
    startCut[row] = toByte(answer.isStartCut());
    boundaryOffset[row] = answer.boundaryOffset();
    origin[row] = (byte) Protos.origin(answer.origin()).getNumber();
    stalenessMs[row] = ageMs;
    compactionCheckAgeMs[row] = UNSET;
  }

  /**
   * Copies a batch to the rows from {@code first}, except for their partition and staleness. Rows
   * that the batch did not resolve must be set afterwards.
   */
  void set(int first, int count, SearchBatch batch, Position position) {
    int end = first + count;
    Arrays.fill(outcome, first, end, (byte) io.whence.v1.Outcome.OUTCOME_FOUND_VALUE);
    System.arraycopy(batch.logStartOffsets(), 0, logStartOffset, first, count);
    System.arraycopy(batch.endOffsets(), 0, endOffset, first, count);
    Arrays.fill(startCut, first, end, (byte) 0);
    Arrays.fill(origin, first, end, (byte) Origin.ORIGIN_MEMORY_VALUE);
    if (position instanceof Position.Latest) {
      Arrays.fill(content, first, end, NO_RECORD);
      System.arraycopy(batch.endOffsets(), 0, offset, first, count);
      Arrays.fill(recordOffset, first, end, UNSET);
      Arrays.fill(timestampMs, first, end, UNSET);
      Arrays.fill(timestampType, first, end, (byte) 0);
      Arrays.fill(leaderEpoch, first, end, UNSET);
    } else {
      setRecords(first, count, batch);
    }
  }

  private void setRecords(int first, int count, SearchBatch batch) {
    Arrays.fill(content, first, first + count, HAS_RECORD);
    System.arraycopy(batch.offsets(), 0, offset, first, count);
    System.arraycopy(batch.offsets(), 0, recordOffset, first, count);
    System.arraycopy(batch.timestampsMs(), 0, timestampMs, first, count);
    System.arraycopy(batch.leaderEpochs(), 0, leaderEpoch, first, count);
    Arrays.fill(timestampType, first, first + count, (byte) TIMESTAMP_TYPE_CREATE_TIME_VALUE);
    for (long rest = batch.appendTimes(); rest != 0; rest &= rest - 1) {
      timestampType[first + Long.numberOfTrailingZeros(rest)] =
          TIMESTAMP_TYPE_LOG_APPEND_TIME_VALUE;
    }
  }

  /**
   * Stores an error or a result from a Kafka broker. The protobuf message is retained for {@link
   * #message}.
   */
  void set(int row, TimestampAnswer answer) {
    messages.put(row, answer);
    RecordInfo record = answer.getRecord();
    content[row] = HAS_MESSAGE;
    partition[row] = answer.getPartition();
    outcome[row] = (byte) answer.getOutcomeValue();
    offset[row] = answer.hasOffset() ? answer.getOffset() : UNSET;
    recordOffset[row] = answer.hasRecord() ? record.getOffset() : UNSET;
    timestampMs[row] = record.hasTimestampMs() ? record.getTimestampMs() : UNSET;
    timestampType[row] = (byte) record.getTimestampTypeValue();
    leaderEpoch[row] = record.hasLeaderEpoch() ? record.getLeaderEpoch() : UNSET;
    logStartOffset[row] = answer.hasBounds() ? answer.getBounds().getLogStartOffset() : UNSET;
    endOffset[row] = answer.hasBounds() ? answer.getBounds().getEndOffset() : UNSET;
    startCut[row] = toByte(answer.getStartCut());
    boundaryOffset[row] = answer.hasBoundaryOffset() ? answer.getBoundaryOffset() : UNSET;
    origin[row] = (byte) answer.getOriginValue();
    stalenessMs[row] = answer.hasStalenessMs() ? answer.getStalenessMs() : UNSET;
    compactionCheckAgeMs[row] =
        answer.hasCompactionCheckAgeMs() ? answer.getCompactionCheckAgeMs() : UNSET;
  }

  /** Copies a successful result from another Whence node. */
  void setFromPeer(int row, TimestampColumns from, int index) {
    content[row] = from.getRecordOffset(index) == UNSET ? NO_RECORD : HAS_RECORD;
    partition[row] = from.getPartition(index);
    outcome[row] = (byte) from.getOutcomeValue(index);
    offset[row] = from.getOffset(index);
    recordOffset[row] = from.getRecordOffset(index);
    timestampMs[row] = from.getTimestampMs(index);
    timestampType[row] = (byte) from.getTimestampTypeValue(index);
    leaderEpoch[row] = from.getLeaderEpoch(index);
    logStartOffset[row] = from.getLogStartOffset(index);
    endOffset[row] = from.getEndOffset(index);
    stalenessMs[row] = from.getStalenessMs(index);
    startCut[row] = toByte(from.getStartCut(index));
    boundaryOffset[row] =
        from.getBoundaryOffsetCount() == 0 ? UNSET : from.getBoundaryOffset(index);
    origin[row] = Origin.ORIGIN_PEER_VALUE;
    compactionCheckAgeMs[row] =
        from.getCompactionCheckAgeMsCount() == 0 ? UNSET : from.getCompactionCheckAgeMs(index);
  }

  /**
   * Sets the time since the last compaction check for the locally resolved rows in {@code [first,
   * end)}, and returns whether any row has one.
   */
  boolean setCompactionCheckAges(TopicReads topic, int first, int end) {
    boolean any = false;
    for (int row = first; row < end; row++) {
      if (content[row] != HAS_MESSAGE && origin[row] != Origin.ORIGIN_PEER_VALUE) {
        compactionCheckAgeMs[row] = topic.compactionCheckAgeMs(partition[row]);
      }
      any |= compactionCheckAgeMs[row] != UNSET;
    }
    return any;
  }

  private static byte toByte(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  /** Returns whether a row without a {@link #message} has a record. */
  boolean hasRecord(int row) {
    return content[row] == HAS_RECORD;
  }

  boolean hasMessages() {
    return !messages.isEmpty();
  }

  /** Returns the message that a row was set from, if any. */
  @Nullable TimestampAnswer message(int row) {
    return content[row] == HAS_MESSAGE ? messages.get(row) : null;
  }
}
