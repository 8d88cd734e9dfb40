package io.whence.testkit;

import io.whence.model.TimestampType;
import io.whence.testkit.OracleRecord.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The contents of a leader's batches, read with Kafka's own classes. Immutable.
 *
 * @param records all records in offset order, with their visibility
 * @param endOffset the offset after the last batch
 * @param firstOpenOffset the start of the first open transaction, or {@code endOffset}
 * @param lastEpoch the leader epoch of the last batch, or -1
 */
public record LeaderHistory(
    List<OracleRecord> records, long endOffset, long firstOpenOffset, int lastEpoch) {

  public static LeaderHistory of(List<byte[]> batches) {
    Reader reader = new Reader();
    batches.forEach(reader::read);
    long firstOpen =
        reader.open.values().stream().mapToLong(Long::longValue).min().orElse(reader.endOffset);
    return new LeaderHistory(
        List.copyOf(reader.records), reader.endOffset, firstOpen, reader.lastEpoch);
  }

  /** Returns the first offset that a batch may hold. */
  public static long baseOffset(byte[] batch) {
    return parse(batch).baseOffset();
  }

  /** Returns the last offset that a batch may hold, inclusive. */
  public static long lastOffset(byte[] batch) {
    return parse(batch).lastOffset();
  }

  private static RecordBatch parse(byte[] batch) {
    return MemoryRecords.readableRecords(ByteBuffer.wrap(batch)).batches().iterator().next();
  }

  /** Creates the oracle for the given log start and last stable offsets. */
  public BruteForce oracle(long startOffset, long lastStableOffset) {
    return new BruteForce(records, startOffset, Math.max(startOffset, endOffset), lastStableOffset);
  }

  private static final class Reader {
    private final List<OracleRecord> records = new ArrayList<>();
    private final Map<Long, Long> open = new TreeMap<>();

    /** The indexes in {@code records} of each producer's open transaction. */
    private final Map<Long, List<Integer>> openRecords = new HashMap<>();

    private long endOffset;
    private int lastEpoch = -1;

    void read(byte[] bytes) {
      RecordBatch batch = parse(bytes);
      boolean inTransaction = batch.isTransactional() && !batch.isControlBatch();
      if (inTransaction) {
        open.putIfAbsent(batch.producerId(), batch.baseOffset());
      }
      for (Record record : batch) {
        Kind kind = inTransaction ? Kind.OPEN_TXN : Kind.DATA;
        if (batch.isControlBatch()) {
          kind = Kind.CONTROL;
          endTransaction(batch, ControlRecordType.parse(record.key()));
        } else if (inTransaction) {
          openRecords
              .computeIfAbsent(batch.producerId(), id -> new ArrayList<>())
              .add(records.size());
        }
        add(batch, record, kind);
      }
      endOffset = batch.nextOffset();
      lastEpoch = batch.partitionLeaderEpoch();
    }

    private void add(RecordBatch batch, Record record, Kind kind) {
      TimestampType type = TimestampType.valueOf(batch.timestampType().name());
      records.add(
          new OracleRecord(
              record.offset(), record.timestamp(), type, batch.partitionLeaderEpoch(), kind));
    }

    private void endTransaction(RecordBatch batch, ControlRecordType marker) {
      if (!batch.isTransactional()) {
        return;
      }
      Kind kind = marker == ControlRecordType.COMMIT ? Kind.DATA : Kind.ABORTED;
      open.remove(batch.producerId());
      List<Integer> indexes = openRecords.remove(batch.producerId());
      for (int index : indexes == null ? List.<Integer>of() : indexes) {
        OracleRecord old = records.get(index);
        records.set(
            index,
            new OracleRecord(
                old.offset(), old.timestampMs(), old.timestampType(), old.leaderEpoch(), kind));
      }
    }
  }
}
