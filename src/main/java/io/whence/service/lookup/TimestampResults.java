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
 * The results of one ResolveTimestamp request, with one row per queried partition. Rows are indexed
 * in request order, but can be filled in any order. Each array corresponds to a field of the {@code
 * TimestampColumns} protobuf message, and enum values are stored as their protobuf numbers. An
 * instance is reused between requests. Not thread-safe.
 */
final class TimestampResults {
  private static final byte NO_RECORD = 0;
  private static final byte HAS_RECORD = 1;

  /** The row's result is stored as a protobuf message; see {@link #message}. */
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

  /**
   * 1 if records that were deleted from the start of the log could have changed the result. The
   * protobuf field is named {@code start_cut}.
   */
  byte[] affectedByDeletedRecords = {};

  /** For an all_after query, the lowest offset from which no record is older than the target. */
  long[] boundaryOffset = {};

  /** Where the result came from, such as memory or another Whence node. */
  byte[] origin = {};

  /** The time since the local replica was last known to be up to date with its leader. */
  long[] stalenessMs = {};

  /** The time since the replica of a compacted partition was last compared with its leader. */
  long[] compactionCheckAgeMs = {};

  /** The partition's records without a timestamp. */
  long[] untimedCount = {};

  private byte[] rowKind = {};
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
      affectedByDeletedRecords = new byte[rows];
      boundaryOffset = new long[rows];
      origin = new byte[rows];
      stalenessMs = new long[rows];
      compactionCheckAgeMs = new long[rows];
      untimedCount = new long[rows];
      rowKind = new byte[rows];
    }
  }

  int capacity() {
    return rowKind.length;
  }

  /** Stores a local result without allocating. */
  void set(int row, int partitionNumber, PositionResult answer, long replicaStalenessMs) {
    boolean hasRecord = answer.hasRecord();
    rowKind[row] = hasRecord ? HAS_RECORD : NO_RECORD;
    partition[row] = partitionNumber;
    outcome[row] = (byte) Protos.outcome(answer.outcome()).getNumber();
    offset[row] = answer.outcome() == Outcome.FOUND ? answer.offset() : UNSET;
    recordOffset[row] = hasRecord ? answer.recordOffset() : UNSET;
    timestampMs[row] = hasRecord ? Math.max(UNSET, answer.recordTimestampMs()) : UNSET;
    timestampType[row] =
        hasRecord ? (byte) Protos.timestampType(answer.timestampType()).getNumber() : 0;
    leaderEpoch[row] = hasRecord ? Math.max(UNSET, answer.leaderEpoch()) : UNSET;
    logStartOffset[row] = answer.logStartOffset();
    endOffset[row] = answer.endOffset();
    affectedByDeletedRecords[row] = toByte(answer.isAffectedByDeletion());
    boundaryOffset[row] = answer.boundaryOffset();
    origin[row] = (byte) Protos.origin(answer.origin()).getNumber();
    stalenessMs[row] = replicaStalenessMs;
    untimedCount[row] = answer.untimedCount();
    compactionCheckAgeMs[row] = UNSET;
  }

  /**
   * Copies the results of a batch search into {@code count} rows, starting at row {@code first}.
   * The partition and staleness columns are not written. Rows that the batch did not resolve must
   * be set afterwards.
   */
  void set(int first, int count, SearchBatch batch, Position position) {
    int end = first + count;
    Arrays.fill(outcome, first, end, (byte) io.whence.v1.Outcome.OUTCOME_FOUND_VALUE);
    System.arraycopy(batch.logStartOffsets(), 0, logStartOffset, first, count);
    System.arraycopy(batch.endOffsets(), 0, endOffset, first, count);
    System.arraycopy(batch.untimedCounts(), 0, untimedCount, first, count);
    Arrays.fill(affectedByDeletedRecords, first, end, (byte) 0);
    Arrays.fill(origin, first, end, (byte) Origin.ORIGIN_MEMORY_VALUE);
    if (position instanceof Position.Latest) {
      Arrays.fill(rowKind, first, end, NO_RECORD);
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
    Arrays.fill(rowKind, first, first + count, HAS_RECORD);
    System.arraycopy(batch.offsets(), 0, offset, first, count);
    System.arraycopy(batch.offsets(), 0, recordOffset, first, count);
    System.arraycopy(batch.timestampsMs(), 0, timestampMs, first, count);
    System.arraycopy(batch.leaderEpochs(), 0, leaderEpoch, first, count);
    Arrays.fill(timestampType, first, first + count, (byte) TIMESTAMP_TYPE_CREATE_TIME_VALUE);
    for (long logAppendTimeMask = batch.logAppendTimeMask();
        logAppendTimeMask != 0;
        logAppendTimeMask &= logAppendTimeMask - 1) {
      timestampType[first + Long.numberOfTrailingZeros(logAppendTimeMask)] =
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
    rowKind[row] = HAS_MESSAGE;
    partition[row] = answer.getPartition();
    outcome[row] = (byte) answer.getOutcomeValue();
    offset[row] = answer.hasOffset() ? answer.getOffset() : UNSET;
    recordOffset[row] = answer.hasRecord() ? record.getOffset() : UNSET;
    timestampMs[row] = record.hasTimestampMs() ? record.getTimestampMs() : UNSET;
    timestampType[row] = (byte) record.getTimestampTypeValue();
    leaderEpoch[row] = record.hasLeaderEpoch() ? record.getLeaderEpoch() : UNSET;
    logStartOffset[row] = answer.hasBounds() ? answer.getBounds().getLogStartOffset() : UNSET;
    endOffset[row] = answer.hasBounds() ? answer.getBounds().getEndOffset() : UNSET;
    affectedByDeletedRecords[row] = toByte(answer.getStartCut());
    boundaryOffset[row] = answer.hasBoundaryOffset() ? answer.getBoundaryOffset() : UNSET;
    origin[row] = (byte) answer.getOriginValue();
    untimedCount[row] = answer.getUntimedCount();
    stalenessMs[row] = answer.hasStalenessMs() ? answer.getStalenessMs() : UNSET;
    compactionCheckAgeMs[row] =
        answer.hasCompactionCheckAgeMs() ? answer.getCompactionCheckAgeMs() : UNSET;
  }

  /** Copies a successful result from another Whence node. */
  void setFromPeer(int row, TimestampColumns peerColumns, int index) {
    rowKind[row] = peerColumns.getRecordOffset(index) == UNSET ? NO_RECORD : HAS_RECORD;
    partition[row] = peerColumns.getPartition(index);
    outcome[row] = (byte) peerColumns.getOutcomeValue(index);
    offset[row] = peerColumns.getOffset(index);
    recordOffset[row] = peerColumns.getRecordOffset(index);
    timestampMs[row] = peerColumns.getTimestampMs(index);
    timestampType[row] = (byte) peerColumns.getTimestampTypeValue(index);
    leaderEpoch[row] = peerColumns.getLeaderEpoch(index);
    logStartOffset[row] = peerColumns.getLogStartOffset(index);
    endOffset[row] = peerColumns.getEndOffset(index);
    stalenessMs[row] = peerColumns.getStalenessMs(index);
    affectedByDeletedRecords[row] = toByte(peerColumns.getStartCut(index));
    boundaryOffset[row] =
        peerColumns.getBoundaryOffsetCount() == 0 ? UNSET : peerColumns.getBoundaryOffset(index);
    origin[row] = Origin.ORIGIN_PEER_VALUE;
    untimedCount[row] =
        peerColumns.getUntimedCountCount() == 0 ? 0 : peerColumns.getUntimedCount(index);
    compactionCheckAgeMs[row] =
        peerColumns.getCompactionCheckAgeMsCount() == 0
            ? UNSET
            : peerColumns.getCompactionCheckAgeMs(index);
  }

  /**
   * Sets the time since the last compaction check for the locally resolved rows in {@code [first,
   * end)}, and returns whether any row in the range has such a time.
   */
  boolean setCompactionCheckAges(TopicReads topic, int first, int end) {
    boolean anyRowHasAge = false;
    for (int row = first; row < end; row++) {
      if (rowKind[row] != HAS_MESSAGE && origin[row] != Origin.ORIGIN_PEER_VALUE) {
        compactionCheckAgeMs[row] = topic.compactionCheckAgeMs(partition[row]);
      }
      anyRowHasAge |= compactionCheckAgeMs[row] != UNSET;
    }
    return anyRowHasAge;
  }

  boolean hasUntimedRecords(int first, int end) {
    long any = 0;
    for (int row = first; row < end; row++) {
      any |= untimedCount[row];
    }
    return any != 0;
  }

  private static byte toByte(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  /**
   * Returns whether the row describes a record. Applies only to rows for which {@link #message}
   * returns null.
   */
  boolean hasRecord(int row) {
    return rowKind[row] == HAS_RECORD;
  }

  boolean hasMessages() {
    return !messages.isEmpty();
  }

  /** Returns the protobuf message that was stored for the row, or null if there is none. */
  @Nullable TimestampAnswer message(int row) {
    return rowKind[row] == HAS_MESSAGE ? messages.get(row) : null;
  }
}
