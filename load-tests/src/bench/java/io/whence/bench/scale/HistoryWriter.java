package io.whence.bench.scale;

import io.whence.record.BatchFormat;
import io.whence.record.CompressionCodec;
import io.whence.record.RecordBatch;
import io.whence.record.RecordBatchBuilder;
import io.whence.record.SourceRecord;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes a history as the segments of a stopped broker. It writes Kafka's indexes too, which spares
 * the broker a recovery. Thread safety: single-writer.
 */
final class HistoryWriter {
  /** Kafka's default {@code index.interval.bytes}. */
  private static final int INDEX_INTERVAL = 4_096;

  private final History history;
  private final List<ByteBuffer> patterns = new ArrayList<>();
  private final RecordBatch view = new RecordBatch();

  HistoryWriter(History history) {
    this.history = history;
    for (long base = 0; base < History.PERIOD; base += history.batchRecords()) {
      List<SourceRecord> records =
          LongStream.range(base, base + history.batchRecords())
              .mapToObj(
                  offset -> new SourceRecord(history.timestampMs(0, offset), null, null, List.of()))
              .toList();
      patterns.add(RecordBatchBuilder.buildWithCreateTime(records, CompressionCodec.NONE, 0));
    }
  }

  /** Fills the topic's partitions, which must exist and be empty. */
  void write(Path logDir) throws IOException {
    for (TopicPartition partition : history.topicPartitions()) {
      for (long base = 0; base < history.records(); base += History.SEGMENT_RECORDS) {
        writeSegment(logDir.resolve(partition.toString()), partition.partition(), base);
      }
    }
  }

  private void writeSegment(Path directory, int partition, long base) throws IOException {
    long end = Math.min(history.records(), base + History.SEGMENT_RECORDS);
    try (DataOutputStream log = open(directory, base, "log");
        DataOutputStream index = open(directory, base, "index");
        DataOutputStream timeIndex = open(directory, base, "timeindex")) {
      int indexedPosition = 0;
      long indexedMs = -1;
      long maxMs = -1;
      int offsetOfMax = 0;
      for (long offset = base; offset < end; offset += history.batchRecords()) {
        ByteBuffer batch = batch(partition, offset);
        long next = offset + history.batchRecords();
        int relativeOffset = (int) (next - 1 - base);
        if (batch.getLong(BatchFormat.MAX_TIMESTAMP) > maxMs) {
          maxMs = batch.getLong(BatchFormat.MAX_TIMESTAMP);
          offsetOfMax = relativeOffset;
        }
        // The broker takes a segment's largest timestamp from its last entry.
        if (log.size() - indexedPosition > INDEX_INTERVAL || next == end) {
          indexedPosition = log.size();
          index.writeInt(relativeOffset);
          index.writeInt(indexedPosition);
          if (maxMs > indexedMs) {
            indexedMs = maxMs;
            timeIndex.writeLong(maxMs);
            timeIndex.writeInt(offsetOfMax);
          }
        }
        log.write(batch.array(), batch.arrayOffset(), batch.limit());
      }
    }
  }

  private ByteBuffer batch(int partition, long offset) {
    ByteBuffer batch = patterns.get(History.phase(partition, offset) / history.batchRecords());
    long shiftMs =
        history.timestampMs(partition, offset) - batch.getLong(BatchFormat.BASE_TIMESTAMP);
    for (int field : new int[] {BatchFormat.BASE_TIMESTAMP, BatchFormat.MAX_TIMESTAMP}) {
      batch.putLong(field, batch.getLong(field) + shiftMs);
    }
    RecordBatchBuilder.assignOffsets(batch, offset, 0);
    return batch.putInt(BatchFormat.CRC, view.wrap(batch, 0).computeCrc());
  }

  private static DataOutputStream open(Path directory, long base, String suffix)
      throws IOException {
    Path file = directory.resolve(String.format(Locale.ROOT, "%020d.%s", base, suffix));
    return new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file), 1 << 16));
  }
}
