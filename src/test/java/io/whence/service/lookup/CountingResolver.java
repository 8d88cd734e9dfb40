package io.whence.service.lookup;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.TimestampType;
import io.whence.model.WindowResolution;
import io.whence.resolve.PartitionResolver;
import io.whence.resolve.PositionResult;
import io.whence.resolve.SearchBatch;
import java.util.HashSet;
import java.util.Set;

/**
 * Counts lookups, and resolves them from memory unless their log was passed to {@link #putOnDisk}.
 * Thread safety: single-writer.
 */
public final class CountingResolver implements PartitionResolver {
  static final Resolution MEMORY = found(Origin.MEMORY);
  static final Resolution FILE = found(Origin.LOG_SCAN);

  private final Set<LogSnapshot> onDisk = new HashSet<>();
  private Runnable beforeMemory = () -> {};
  public int fromMemory;
  public int fromFiles;

  /** Forces the lookups of a log to read files. */
  public void putOnDisk(LogSnapshot log) {
    onDisk.add(log);
  }

  /** Sets an action that runs before each in-memory lookup. */
  public void beforeMemory(Runnable action) {
    beforeMemory = action;
  }

  @Override
  public Resolution resolveFromLog(
      LogSnapshot log, Position position, IsolationLevel isolation, Cancellation cancellation) {
    fromFiles++;
    return FILE;
  }

  @Override
  public boolean resolveFromMemory(
      LogSnapshot log, Position position, IsolationLevel isolation, PositionResult answer) {
    if (!onDisk.isEmpty() && onDisk.contains(log)) {
      return false;
    }
    beforeMemory.run();
    fromMemory++;
    answer.set(MEMORY);
    return true;
  }

  @Override
  public long resolveBatch(
      SearchBatch batch, int count, Position position, IsolationLevel isolation) {
    return 0;
  }

  @Override
  public WindowResolution resolveWindow(
      LogSnapshot log, TimeWindow window, IsolationLevel isolation, Cancellation cancellation) {
    throw new UnsupportedOperationException("no test resolves windows");
  }

  @Override
  public OffsetResolution resolveOffset(
      LogSnapshot log, long offset, IsolationLevel isolation, Cancellation cancellation) {
    throw new UnsupportedOperationException("no test resolves offsets");
  }

  private static Resolution found(Origin origin) {
    return new Resolution(
        Outcome.FOUND,
        41,
        new RecordStamp(41, 1_700_000_000_000L, TimestampType.CREATE_TIME, 3),
        0,
        new LogBounds(0, 1_000_000),
        false,
        origin);
  }
}
