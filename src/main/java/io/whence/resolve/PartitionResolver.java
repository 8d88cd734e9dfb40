package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetResolution;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;

/** The lookups that the service layer uses. Thread safety: implementations are thread-safe. */
public interface PartitionResolver {
  /**
   * Resolves a position without blocking, so an event loop may call it.
   *
   * @param answer receives the result; undefined if this returns false
   * @return false if the lookup needs {@link #resolveFromLog}
   */
  boolean resolveFromMemory(
      LogSnapshot log, Position position, IsolationLevel isolation, PositionResult answer);

  /**
   * Resolves the common case of a {@linkplain SearchBatch#supports supported} position for the
   * first {@code count} logs of a batch, without blocking.
   *
   * @return the resolved indexes as a bit mask; the others need {@link #resolveFromMemory}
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
