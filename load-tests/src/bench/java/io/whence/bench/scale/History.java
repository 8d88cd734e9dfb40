package io.whence.bench.scale;

import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.record.CompressionCodec;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * The generated records of a topic. Each timestamp follows from its partition and offset, so an
 * expected result needs only a short scan. Thread safety: immutable.
 *
 * @param records the records per partition, in whole batches
 * @param endMs a time after every record
 */
record History(int partitions, long records, long endMs) {
  static final String TOPIC = "orders";
  static final int BATCH_RECORDS = 100;
  static final long WINDOW_MS = 4_000;

  /** The jitter repeats after this many batches. */
  static final int PATTERNS = 1_000;

  /** As many as a segment of 1 GiB holds if each record has 100 bytes. */
  static final int SEGMENT_RECORDS = 10_000_000;

  private static final int RECORDS_PER_MS = 12;
  private static final int JITTER_MS = 100;
  private static final int[] JITTER =
      new Random(1).ints(PATTERNS * BATCH_RECORDS, 0, JITTER_MS).toArray();

  /** The offset range of a time window, and how many of its records fall outside the window. */
  record Window(long start, long end, long outside) {}

  static History of(Row row, long endMs) {
    long batches = (row.records() - 1) / row.partitions() / BATCH_RECORDS + 1;
    return new History(row.partitions(), batches * BATCH_RECORDS, endMs);
  }

  long totalRecords() {
    return records * partitions;
  }

  /** Describes the topic to the shared clients. The plan's timestamps do not apply. */
  LogPlan plan() {
    return new LogPlan(
        TOPIC,
        partitions,
        records,
        Shape.JITTERED,
        new LogPlan.Batches(
            CompressionCodec.NONE, BATCH_RECORDS, SEGMENT_RECORDS / BATCH_RECORDS, 0));
  }

  List<TopicPartition> topicPartitions() {
    return IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
  }

  /** Returns the jitter pattern of an offset's batch. Partitions start with different ones. */
  static int pattern(int partition, long offset) {
    return (int) ((offset / BATCH_RECORDS + 37L * partition) % PATTERNS);
  }

  long timestampMs(int partition, long offset) {
    int index = pattern(partition, offset) * BATCH_RECORDS + (int) (offset % BATCH_RECORDS);
    return startMs() + offset * stepMs() + JITTER[index];
  }

  /** Maps a fraction from 0 to 1 to a time whose window falls within the history. */
  long timeAt(double fraction) {
    return startMs() + (long) (fraction * ((records - 1) * stepMs() - WINDOW_MS));
  }

  long firstAtOrAfter(int partition, long timeMs) {
    long offset = Math.max(0, (timeMs - startMs() - JITTER_MS) / stepMs());
    while (timestampMs(partition, offset) < timeMs) {
      offset++;
    }
    return offset;
  }

  Window window(int partition, long fromMs) {
    long toMs = fromMs + WINDOW_MS;
    long start = firstAtOrAfter(partition, fromMs);
    long end = start;
    long inside = 0;
    for (long offset = start; startMs() + offset * stepMs() < toMs; offset++) {
      long ms = timestampMs(partition, offset);
      if (ms >= fromMs && ms < toMs) {
        inside++;
        end = offset + 1;
      }
    }
    return new Window(start, end, end - start - inside);
  }

  private long stepMs() {
    return Math.max(1, partitions / RECORDS_PER_MS);
  }

  private long startMs() {
    return endMs - JITTER_MS - records * stepMs();
  }
}
