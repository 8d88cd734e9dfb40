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
 * @param hasLateRecords whether 3% of the records are up to two hours late
 */
record History(int partitions, long records, long endMs, int batchRecords, boolean hasLateRecords) {
  static final String TOPIC = "orders";
  static final long WINDOW_MS = 5_000;

  /** The jitter and the lateness repeat after this many records. */
  static final int PERIOD = 100_000;

  /** As many as a segment of 1 GiB holds if each record has 100 bytes. */
  static final int SEGMENT_RECORDS = 10_000_000;

  private static final int RECORDS_PER_MS = 12;
  private static final int JITTER_MS = 100;
  private static final int[] JITTER = new Random(1).ints(PERIOD, 0, JITTER_MS).toArray();

  private static final int MAX_LATENESS_MS = 2 * 60 * 60 * 1_000;
  private static final int[] LATENESS = lateness();

  /** The indexes of {@link #LATENESS} that are not 0. */
  private static final int[] LATE =
      IntStream.range(0, PERIOD).filter(i -> LATENESS[i] > 0).toArray();

  /** Every window must hold several records. */
  private static final int MAX_STEP_MS = 400;

  /** The offset range of a time window, and how many of its records fall outside the window. */
  record Window(long start, long end, long outside) {}

  static History of(Row row, long endMs) {
    int batchRecords = row.batchRecords();
    long batches = (row.records() - 1) / row.partitions() / batchRecords + 1;
    return new History(
        row.partitions(), batches * batchRecords, endMs, batchRecords, row.hasLateRecords());
  }

  private static int[] lateness() {
    Random random = new Random(2);
    return IntStream.range(0, PERIOD)
        .map(i -> random.nextInt(100) < 3 ? 1 + random.nextInt(MAX_LATENESS_MS) : 0)
        .toArray();
  }

  long totalRecords() {
    return records * partitions;
  }

  long maxLatenessMs() {
    return hasLateRecords ? MAX_LATENESS_MS : 0;
  }

  /** Describes the topic to the shared clients. The plan's timestamps do not apply. */
  LogPlan plan() {
    return new LogPlan(
        TOPIC,
        partitions,
        records,
        Shape.JITTERED,
        new LogPlan.Batches(
            CompressionCodec.NONE, batchRecords, SEGMENT_RECORDS / batchRecords, 0));
  }

  List<TopicPartition> topicPartitions() {
    return IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
  }

  /** Returns an offset's position in the period. Partitions start at different batches. */
  static int phase(int partition, long offset) {
    return (int) ((offset + 3_700L * partition) % PERIOD);
  }

  long timestampMs(int partition, long offset) {
    int phase = phase(partition, offset);
    return startMs() + offset * stepMs() + JITTER[phase] - (hasLateRecords ? LATENESS[phase] : 0);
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

  /** Requires a time that is not before the first record. */
  long lastAtOrBefore(int partition, long timeMs) {
    long last = Math.min(records - 1, (timeMs - startMs()) / stepMs());
    while (timestampMs(partition, last) > timeMs) {
      last--;
    }
    for (int i = 0; hasLateRecords && i < LATE.length; i++) {
      last = Math.max(last, lastInPhase(partition, LATE[i], timeMs));
    }
    return last;
  }

  Window window(int partition, long fromMs) {
    long toMs = fromMs + WINDOW_MS;
    long start = firstAtOrAfter(partition, fromMs);
    long end = start;
    long inside = 0;
    long scanned = start;
    for (; startMs() + scanned * stepMs() < toMs; scanned++) {
      long ms = timestampMs(partition, scanned);
      if (ms >= fromMs && ms < toMs) {
        inside++;
        end = scanned + 1;
      }
    }
    // A period is longer than a window, so each phase has at most one record in it.
    for (int i = 0; hasLateRecords && i < LATE.length; i++) {
      long late = lastInPhase(partition, LATE[i], toMs - 1);
      if (late >= scanned && timestampMs(partition, late) >= fromMs) {
        inside++;
        end = Math.max(end, late + 1);
      }
    }
    return new Window(start, end, end - start - inside);
  }

  /** Returns the last offset of a late phase that is at or before a time; negative if none is. */
  private long lastInPhase(int partition, int phase, long timeMs) {
    long limit = Math.floorDiv(timeMs - startMs() - JITTER[phase] + LATENESS[phase], stepMs());
    long offset = Math.min(records - 1, limit);
    return offset - Math.floorMod(phase(partition, offset) - phase, PERIOD);
  }

  /** Records are further apart if the history would not span twice the largest lateness. */
  private long stepMs() {
    long lateStepMs = Math.min(MAX_STEP_MS, (2L * MAX_LATENESS_MS - 1) / records + 1);
    return Math.max(hasLateRecords ? lateStepMs : 1, partitions / RECORDS_PER_MS);
  }

  private long startMs() {
    return endMs - JITTER_MS - records * stepMs();
  }
}
