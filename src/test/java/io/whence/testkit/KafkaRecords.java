package io.whence.testkit;

import io.whence.model.TimestampType;
import io.whence.testkit.OracleRecord.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a partition's log with Kafka's own classes, as input for the oracle. Not thread-safe. */
public final class KafkaRecords {
  private final List<OracleRecord> records = new ArrayList<>();

  /** The indexes in {@link #records} of each producer's open transaction. */
  private final Map<Long, List<Integer>> openRecords = new HashMap<>();

  private KafkaRecords() {}

  /**
   * Reads all records in offset order, including those below the log start offset. No segment may
   * be truncated.
   */
  public static List<OracleRecord> read(Path partitionDir) {
    KafkaRecords reader = new KafkaRecords();
    try (var entries = Files.list(partitionDir)) {
      entries
          .filter(file -> file.toString().endsWith(".log"))
          .sorted()
          .forEach(reader::readSegment);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return List.copyOf(reader.records);
  }

  private void readSegment(Path file) {
    try (FileRecords segment = FileRecords.open(file.toFile(), false)) {
      for (RecordBatch batch : segment.batches()) {
        batch.ensureValid();
        batch.forEach(record -> add(batch, record));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void add(RecordBatch batch, Record record) {
    Kind kind = Kind.DATA;
    if (batch.isControlBatch()) {
      kind = Kind.CONTROL;
      endTransaction(batch.producerId(), ControlRecordType.parse(record.key()));
    } else if (batch.isTransactional()) {
      kind = Kind.OPEN_TXN;
      openRecords.computeIfAbsent(batch.producerId(), id -> new ArrayList<>()).add(records.size());
    }
    TimestampType type = TimestampType.valueOf(batch.timestampType().name());
    records.add(
        new OracleRecord(
            record.offset(), record.timestamp(), type, batch.partitionLeaderEpoch(), kind));
  }

  private void endTransaction(long producerId, ControlRecordType marker) {
    Kind kind = marker == ControlRecordType.COMMIT ? Kind.DATA : Kind.ABORTED;
    List<Integer> ended = openRecords.remove(producerId);
    if (ended != null) {
      ended.forEach(i -> records.set(i, withKind(records.get(i), kind)));
    }
  }

  private static OracleRecord withKind(OracleRecord r, Kind kind) {
    return new OracleRecord(r.offset(), r.timestampMs(), r.timestampType(), r.leaderEpoch(), kind);
  }
}
