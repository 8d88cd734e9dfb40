package io.whence.source.archive;

import io.whence.model.OffsetRange;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The surviving records of a corrupt log without transactions or compaction. Uses Kafka's classes
 * to search for a valid batch at every byte; offsets between batches count as lost. Not
 * thread-safe.
 */
final class SurvivingRecords {
  private final List<OracleRecord> records = new ArrayList<>();
  private final List<OffsetRange> lost = new ArrayList<>();
  private long nextOffset;

  private SurvivingRecords() {}

  static SurvivingRecords of(Path partition) throws IOException {
    SurvivingRecords survivors = new SurvivingRecords();
    try (Stream<Path> files = Files.list(partition)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".log")).sorted().toList()) {
        survivors.readSegment(file);
      }
    }
    return survivors;
  }

  List<OracleRecord> records() {
    return records;
  }

  /** Returns the offset gaps between batches, ascending. */
  List<OffsetRange> lost() {
    return lost;
  }

  long nextOffset() {
    return nextOffset;
  }

  private void readSegment(Path file) throws IOException {
    advanceTo(Long.parseLong(file.getFileName().toString().replace(".log", "")));
    byte[] bytes = Files.readAllBytes(file);
    int position = 0;
    while (position + DefaultRecordBatch.RECORD_BATCH_OVERHEAD <= bytes.length) {
      position += readBatch(bytes, position);
    }
  }

  /** Reads the batch at a position if it is valid, and returns the number of bytes to advance. */
  private int readBatch(byte[] bytes, int position) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes, position, bytes.length - position).slice();
    long size = buffer.getInt(8) + 12L;
    if (buffer.get(16) != 2
        || size < DefaultRecordBatch.RECORD_BATCH_OVERHEAD
        || size > buffer.limit()) {
      return 1;
    }
    RecordBatch batch =
        MemoryRecords.readableRecords(buffer.limit((int) size)).batches().iterator().next();
    if (!batch.isValid() || batch.baseOffset() < nextOffset) {
      return 1;
    }
    advanceTo(batch.baseOffset());
    batch.forEach(
        record ->
            records.add(
                new OracleRecord(
                    record.offset(),
                    record.timestamp(),
                    batch.partitionLeaderEpoch(),
                    OracleRecord.Kind.DATA)));
    nextOffset = batch.nextOffset();
    return (int) size;
  }

  private void advanceTo(long offset) {
    if (offset > nextOffset) {
      lost.add(new OffsetRange(nextOffset, offset));
    }
    nextOffset = offset;
  }
}
