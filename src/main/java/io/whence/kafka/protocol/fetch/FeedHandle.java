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
 * The I/O thread's proxy for a {@link PartitionFeed}, the callback that receives a partition's
 * fetched records. The proxy runs each call to the feed on the {@link FeedWorker} thread. All
 * methods except {@link #remove} must be called from the I/O thread.
 *
 * <p>Invariants: after its removal, a feed receives only {@link PartitionFeed#unsettled}. Each call
 * has a <i>generation</i>, a number that is incremented whenever the fetch position is reset. After
 * a call throws, the remaining calls of its generation are skipped. Consecutive queued fault
 * reports are merged, so that only the latest is delivered.
 */
final class FeedHandle {
  /**
   * The generation that is passed to the listener when the feed throws while receiving a fault
   * report. It never equals a real generation, so the exception does not reset the fetch position.
   */
  private static final int NO_GENERATION = -1;

  private final PartitionFeed feed;
  private final FeedWorker worker;
  private final Listener listener;
  private volatile boolean removed;

  /** Calls with this generation or an earlier one are skipped. Confined to the worker thread. */
  private int skippedGeneration = -1;

  /** The number of consecutive feed calls that threw. Confined to the worker thread. */
  private int consecutiveFailures;

  /** The fault report at the end of the queue, or null. Confined to the I/O thread. */
  private @Nullable QueuedFault lastFault;

  /** Receives the outcomes of feed calls, on the worker thread. */
  interface Listener {
    void onPosition(FeedHandle feed, int generation, FetchPosition position);

    /** Reports that a feed call threw. {@code consecutiveFailures} includes this call. */
    void failed(FeedHandle feed, int generation, int consecutiveFailures, RuntimeException failure);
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

  int maxFetchBytes(long fetchOffset) {
    return feed.maxFetchBytes(fetchOffset);
  }

  long awaitedOffset() {
    return feed.awaitedOffset();
  }

  boolean canSettle() {
    return feed.canSettle();
  }

  /** This call is never skipped, because the feed would appear fresh without being fetched. */
  void unsettled(SessionClock clock) {
    worker.submit(() -> feed.unsettled(clock));
  }

  boolean isFinished() {
    return feed.isFinished();
  }

  boolean isFor(PartitionFeed candidate) {
    return feed == candidate;
  }

  boolean isRemoved() {
    return removed;
  }

  /**
   * Prevents further calls to the feed. The result completes when any running call has returned.
   */
  CompletionStage<Void> remove() {
    removed = true;
    return worker.barrier();
  }

  void requestPosition(int generation) {
    worker.submit(positionTask(generation)::run);
  }

  /** Returns a task that reads the feed's position. The caller must submit it immediately. */
  Runnable positionTask(int generation) {
    lastFault = null;
    return () -> call(generation, f -> listener.onPosition(this, generation, f.position()));
  }

  /** Returns a task that delivers a fetch result. The caller must submit it immediately. */
  Runnable deliveryTask(int generation, Consumer<PartitionFeed> call) {
    lastFault = null;
    return () -> {
      if (call(generation, call)) {
        consecutiveFailures = 0;
      }
    };
  }

  /**
   * Queues a fault report. Reports and fetch results share one queue to preserve their order,
   * because the feed treats a later fetch result as recovery from the fault.
   */
  void failed(KafkaFault fault) {
    if (lastFault == null || !lastFault.replace(fault)) {
      lastFault = new QueuedFault(fault);
      worker.submit(lastFault);
    }
  }

  /** Returns whether the feed was called and did not throw. */
  private boolean call(int generation, Consumer<PartitionFeed> call) {
    if (isRemovedOrStopped() || generation <= skippedGeneration) {
      return false;
    }
    try {
      call.accept(feed);
      return true;
    } catch (WhenceException e) {
      skipRestOfGeneration(generation, e); // The feed has already recorded this fault.
    } catch (RuntimeException e) {
      skipRestOfGeneration(generation, e);
      report(fault(e));
    } catch (LinkageError e) {
      skipRestOfGeneration(
          generation, new IllegalStateException("cannot load a class or native library: " + e, e));
      report(fault(e));
    }
    return false;
  }

  private void skipRestOfGeneration(int generation, RuntimeException failure) {
    skippedGeneration = generation;
    consecutiveFailures++;
    listener.failed(this, generation, consecutiveFailures, failure);
  }

  private static KafkaFault fault(Throwable failure) {
    ErrorReason reason = ErrorReason.INTERNAL;
    return new KafkaFault(reason, "cannot store fetched records: " + failure);
  }

  private void report(KafkaFault fault) {
    if (isRemovedOrStopped()) {
      return;
    }
    try {
      feed.failed(fault);
    } catch (RuntimeException e) {
      listener.failed(this, NO_GENERATION, consecutiveFailures, e);
    }
  }

  private boolean isRemovedOrStopped() {
    return removed || worker.isStopped();
  }

  /** A queued fault report. A newer fault can replace it until it runs. */
  private final class QueuedFault implements FeedWorker.Task {
    private final AtomicReference<@Nullable KafkaFault> fault;

    QueuedFault(KafkaFault fault) {
      this.fault = new AtomicReference<>(fault);
    }

    /** Returns false if the fault was already reported. */
    boolean replace(KafkaFault next) {
      return fault.getAndUpdate(queued -> queued == null ? null : next) != null;
    }

    @Override
    public void run() {
      KafkaFault pending = fault.getAndSet(null);
      if (pending != null) {
        report(pending);
      }
    }
  }
}
