package io.whence.server;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetResolution;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PartitionResolver;
import io.whence.resolve.PositionResult;
import io.whence.resolve.SearchBatch;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The real resolver, except that lookups in the topic {@link #GATE} block until the gate opens. */
@Alternative
@Singleton
class FakeResolver implements PartitionResolver {
  static final String GATE = "gate";

  final Gate gate = new Gate();
  final AtomicInteger waiting = new AtomicInteger();
  final AtomicInteger stopped = new AtomicInteger();
  private final LogResolver real = new LogResolver();

  @Override
  public Resolution resolveFromLog(
      LogSnapshot log, Position position, IsolationLevel isolation, Cancellation cancellation) {
    if (FakeSource.isGated(log)) {
      await(cancellation);
    }
    return real.resolveFromLog(log, position, isolation, cancellation);
  }

  @Override
  public boolean resolveFromMemory(
      LogSnapshot log, Position position, IsolationLevel isolation, PositionResult answer) {
    return !FakeSource.isGated(log) && real.resolveFromMemory(log, position, isolation, answer);
  }

  @Override
  public long resolveBatch(
      SearchBatch batch, int count, Position position, IsolationLevel isolation) {
    long resolved = real.resolveBatch(batch, count, position, isolation);
    for (int i = 0; i < count; i++) {
      LogSnapshot log = batch.log(i);
      resolved &= log != null && FakeSource.isGated(log) ? ~(1L << i) : -1;
    }
    return resolved;
  }

  private void await(Cancellation cancellation) {
    waiting.incrementAndGet();
    try {
      while (!gate.isOpen(5)) {
        cancellation.check();
      }
    } catch (RuntimeException e) {
      stopped.incrementAndGet();
      throw e;
    } finally {
      waiting.decrementAndGet();
    }
  }

  @Override
  public WindowResolution resolveWindow(
      LogSnapshot log, TimeWindow window, IsolationLevel isolation, Cancellation cancellation) {
    return real.resolveWindow(log, window, isolation, cancellation);
  }

  @Override
  public OffsetResolution resolveOffset(
      LogSnapshot log, long offset, IsolationLevel isolation, Cancellation cancellation) {
    return real.resolveOffset(log, offset, isolation, cancellation);
  }

  /** A latch that can be closed again. Thread-safe. */
  static final class Gate {
    private boolean open;

    synchronized void open() {
      open = true;
      notifyAll();
    }

    synchronized void close() {
      open = false;
    }

    synchronized boolean isOpen(long timeoutMs) {
      if (!open) {
        try {
          TimeUnit.MILLISECONDS.timedWait(this, timeoutMs);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new IllegalStateException(e);
        }
      }
      return open;
    }
  }
}
