package io.whence.timeline;

import io.whence.timeline.TimelineOracle.TestRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Ways in which the timestamps of a partition with a record every 10 ms can be out of order. */
enum TimePattern {
  ORDERED,
  JITTERED,
  /** 3% of the records are up to two hours late. */
  LATE_RECORDS,
  /** 3% of the batches of 100 are. */
  LATE_BATCHES,
  /** Every second record comes from a producer whose clock is an hour slow. */
  TWO_CLOCKS,
  /** A few records are late, dated at the epoch, or dated decades ahead. */
  WRONG_CLOCKS,
  /** Every record is up to two hours late, as event times can be. */
  SHUFFLED;

  static final long START_MS = 1_700_000_000_000L;
  static final long STEP_MS = 10;

  private static final int TWO_HOURS_MS = 7_200_000;

  List<TestRecord> records(int count, Random random) {
    List<TestRecord> records = new ArrayList<>(count);
    long batchLatenessMs = 0;
    for (int i = 0; i < count; i++) {
      batchLatenessMs = i % 100 == 0 ? rarely(3, random) : batchLatenessMs;
      long ms = START_MS + i * STEP_MS + (this == ORDERED ? 0 : random.nextInt(100));
      long errorMs =
          switch (this) {
            case ORDERED, JITTERED -> 0;
            case LATE_RECORDS -> -rarely(3, random);
            case LATE_BATCHES -> -batchLatenessMs;
            case TWO_CLOCKS -> i % 2 * -TWO_HOURS_MS / 2;
            case WRONG_CLOCKS ->
                random.nextInt(200) == 0 ? (random.nextBoolean() ? ms : -ms) : -rarely(1, random);
            case SHUFFLED -> -random.nextInt(TWO_HOURS_MS);
          };
      records.add(new TestRecord(i, ms + errorMs));
    }
    return records;
  }

  private static long rarely(int percent, Random random) {
    return random.nextInt(100) < percent ? random.nextInt(TWO_HOURS_MS) : 0;
  }
}
