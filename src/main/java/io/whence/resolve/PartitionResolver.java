package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetResolution;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;

/**
 * Resolves positions, time windows and offsets in a partition's log for the service layer. A {@link
 * Position} is the target of a lookup, such as a timestamp or the log end. Implementations are
 * thread-safe.
 */
public interface PartitionResolver {
  /**
   * Resolves a position without blocking, so it may be called on an event loop.
   *
   * @param result receives the result; undefined if this method returns false
   * @return false if the lookup needs {@link #resolveFromLog}
   */
  boolean resolveFromMemory(
      LogSnapshot log, Position position, IsolationLevel isolation, PositionResult result);

  /**
   * Resolves a {@linkplain SearchBatch#supports supported} position for the first {@code count}
   * logs in a {@link SearchBatch}, without blocking. A log is resolved only in the common case,
   * where the match is found in memory and deleted, corrupt or unindexed records cannot affect the
   * result.
   *
   * @return a bit mask in which bit {@code i} is set if log {@code i} was resolved; call {@link
   *     #resolveFromMemory} for the other logs
   */
  long resolveBatch(SearchBatch batch, int count, Position position, IsolationLevel isolation);

  /** Resolves a position by reading files. */
  Resolution resolveFromLog(
      LogSnapshot log, Position position, IsolationLevel isolation, Cancellation cancellation);

  /** Returns the offset range that contains a window's records. */
  WindowResolution resolveWindow(
      LogSnapshot log, TimeWindow window, IsolationLevel isolation, Cancellation cancellation);

  /** Returns the first record at or after an offset. */
  OffsetResolution resolveOffset(
      LogSnapshot log, long offset, IsolationLevel isolation, Cancellation cancellation);
}
