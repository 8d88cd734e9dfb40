package io.whence.kafka.protocol.fetch;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the I/O thread's calls to a feed through the worker. Only the I/O thread uses it, except
 * for {@link #remove}.
 *
 * <p>Invariants: the feed is not called after its removal. After a call throws, the remaining calls
 * of that position generation are skipped. At most one fault is queued between two other calls.
 */
final class FeedHandle {
  /** Matches no generation, so a failure to report a fault skips no delivery. */
  private static final int NO_GENERATION = -1;

  private final PartitionFeed feed;
  private final FeedWorker worker;
  private final Listener listener;
  private volatile boolean removed;

  /** The newest generation that is skipped. Confined to the worker, like the next field. */
  private int skippedGeneration = -1;

  private int failuresInRow;

  /** The queued fault, if nothing was queued after it. Confined to the I/O thread. */
  private @Nullable QueuedFault lastFault;

  /** Receives the outcomes of calls, on the worker. */
  interface Listener {
    void positioned(FeedHandle feed, int generation, FetchPosition position);

    /** {@code inRow} counts the consecutive calls that threw. */
    void failed(FeedHandle feed, int generation, int inRow, RuntimeException failure);
  }

  FeedHandle(PartitionFeed feed, FeedWorker worker, Listener listener) {
    this.feed = feed;
    this.worker = worker;
    this.listener = listener;
  }

  TopicPartition partition() {
    return feed.partition();
  }

  TopicId topicId() {
    return feed.topicId();
  }

  Bandwidth bandwidth() {
    return feed.bandwidth();
  }

  long awaitedOffset() {
    return feed.awaitedOffset();
  }

  boolean isFinished() {
    return feed.isFinished();
  }

  boolean isFor(PartitionFeed other) {
    return feed == other;
  }

  boolean isRemoved() {
    return removed;
  }

  /** Prevents further calls. Completes when none is running. */
  CompletionStage<Void> remove() {
    removed = true;
    return worker.barrier();
  }

  void requestPosition(int generation) {
    worker.submit(position(generation)::run);
  }

  /** Returns a task that reads the feed's position. The caller must submit it immediately. */
  Runnable position(int generation) {
    lastFault = null;
    return () -> call(generation, f -> listener.positioned(this, generation, f.position()));
  }

  /** Returns a task that delivers a fetch result. The caller must submit it immediately. */
  Runnable delivery(int generation, Consumer<PartitionFeed> call) {
    lastFault = null;
    return () -> {
      if (call(generation, call)) {
        failuresInRow = 0;
      }
    };
  }

  /** Reports a fault in order with the deliveries, because a later delivery clears it. */
  void failed(KafkaFault fault) {
    if (lastFault == null || !lastFault.replace(fault)) {
      lastFault = new QueuedFault(fault);
      worker.submit(lastFault);
    }
  }

  /** Returns whether the feed was called and did not throw. */
  private boolean call(int generation, Consumer<PartitionFeed> call) {
    if (isEnded() || generation <= skippedGeneration) {
      return false;
    }
    try {
      call.accept(feed);
      return true;
    } catch (WhenceException e) {
      skip(generation, e); // The feed has recorded this fault itself.
    } catch (RuntimeException e) {
      skip(generation, e);
      report(fault(e));
    } catch (LinkageError e) {
      skip(generation, new IllegalStateException("cannot load a class or native library: " + e, e));
      report(fault(e));
    }
    return false;
  }

  private void skip(int generation, RuntimeException failure) {
    skippedGeneration = generation;
    failuresInRow++;
    listener.failed(this, generation, failuresInRow, failure);
  }

  private static KafkaFault fault(Throwable failure) {
    ErrorReason reason = ErrorReason.INTERNAL;
    return new KafkaFault(reason, "cannot store fetched records: " + failure);
  }

  private void report(KafkaFault fault) {
    if (isEnded()) {
      return;
    }
    try {
      feed.failed(fault);
    } catch (RuntimeException e) {
      listener.failed(this, NO_GENERATION, failuresInRow, e);
    }
  }

  private boolean isEnded() {
    return removed || worker.isStopped();
  }

  /** A queued fault, which a newer one can replace. */
  private final class QueuedFault implements FeedWorker.Task {
    private final AtomicReference<@Nullable KafkaFault> fault;

    QueuedFault(KafkaFault fault) {
      this.fault = new AtomicReference<>(fault);
    }

    /** Returns false if the fault was already reported. */
    boolean replace(KafkaFault next) {
      return fault.getAndUpdate(now -> now == null ? null : next) != null;
    }

    @Override
    public void run() {
      KafkaFault taken = fault.getAndSet(null);
      if (taken != null) {
        report(taken);
      }
    }
  }
}
