package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.TimestampType;
import io.whence.model.WindowResolution;

/** Compares {@link SearchBatch} with single lookups. */
public final class Batches {
  private static final int LAST = SearchBatch.CAPACITY - 1;

  private Batches() {}

  /**
   * Asserts that a {@link SearchBatch} gives the same result as a single lookup. In a log without
   * deleted or unreadable records, the batch must also resolve every position that has a match.
   */
  public static void requireConsistent(
      LogSnapshot log, Position position, IsolationLevel isolation) {
    SearchBatch batch = new SearchBatch();
    batch.set(LAST, log);
    long resolved =
        SearchBatch.supports(position) ? batch.resolve(LAST + 1, position, isolation) : 0;
    if (resolved == 0) {
      if (SearchBatch.supports(position)
          && log.logStartOffset() == 0
          && log.isCompleteAndIntact(isolation)) {
        PositionResult singleResult = new PositionResult();
        boolean inMemory =
            new LogResolver().resolveFromMemory(log, position, isolation, singleResult);
        assertThat(inMemory && singleResult.outcome() == Outcome.FOUND)
            .as("left unresolved: %s %s", position, isolation)
            .isFalse();
      }
      return;
    }
    assertThat(resolved).isEqualTo(1L << LAST);
    Resolution single = new LogResolver().resolve(log, position, isolation, Cancellation.NONE);
    Resolution batched = result(batch, position, single.origin());
    assertThat(batched).as("batch: %s %s", position, isolation).isEqualTo(single);
  }

  /**
   * Checks that a window resolved in a batch equals the same window resolved alone, and returns
   * whether the batch resolved it.
   */
  public static boolean requireConsistent(
      LogSnapshot log, TimeWindow window, IsolationLevel isolation) {
    WindowBatch batch = new WindowBatch();
    batch.set(LAST, log);
    WindowResolution batched = batch.resolve(LAST + 1, window, isolation)[LAST];
    if (batched != null) {
      WindowResolution single =
          new LogResolver().resolveWindow(log, window, isolation, Cancellation.NONE);
      assertThat(batched).as("batch: %s %s", window, isolation).isEqualTo(single);
    }
    return batched != null;
  }

  private static Resolution result(SearchBatch batch, Position position, Origin origin) {
    LogBounds bounds = new LogBounds(batch.logStartOffsets()[LAST], batch.endOffsets()[LAST]);

    RecordStamp record =
        position instanceof Position.Latest
            ? null
            : new RecordStamp(
                batch.offsets()[LAST],
                batch.timestampsMs()[LAST],
                batch.logAppendTimeMask() == 0
                    ? TimestampType.CREATE_TIME
                    : TimestampType.LOG_APPEND_TIME,
                batch.leaderEpochs()[LAST]);
    long offset = record == null ? bounds.endOffset() : record.offset();
    return new Resolution(Outcome.FOUND, offset, record, 0, bounds, false, origin);
  }
}
