package io.whence.service.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.smallrye.mutiny.subscription.MultiEmitter;
import io.whence.service.request.EventTimeFields;
import io.whence.v1.Outcome;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WatchDone;
import io.whence.v1.WatchProgress;
import io.whence.v1.WatchStarted;
import io.whence.v1.WatchTimestampResponse;
import io.whence.v1.WatchedPartition;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The pending events of a WatchTimestamp call. This class stores the latest state instead of a
 * queue of events, so it buffers at most one result per partition even if the client is slow.
 * Events are emitted only when the subscriber has requested them. Thread-safe.
 */
final class WatchEvents {
  /** Returned by {@link #sentCountIfBlocked} when no event is waiting for subscriber demand. */
  static final long NOT_BLOCKED = -1;

  private final Object lock = new Object();
  private final MultiEmitter<? super WatchTimestampResponse> emitter;
  private final InstantSource clock;

  @GuardedBy("lock")
  private @Nullable WatchStarted pendingStartedEvent;

  @GuardedBy("lock")
  private List<WatchTarget> targets = List.of();

  @GuardedBy("lock")
  private @Nullable TimestampAnswer[] answers = {};

  @GuardedBy("lock")
  private final BitSet unsentResults = new BitSet();

  /** Counts the partitions that were added after the watch started, and so are not watched. */
  @GuardedBy("lock")
  private IntSupplier unwatchedCount = () -> 0;

  @GuardedBy("lock")
  private boolean initialized;

  @GuardedBy("lock")
  private boolean progressDue;

  @GuardedBy("lock")
  private boolean isDone;

  @GuardedBy("lock")
  private boolean isClosed;

  @GuardedBy("lock")
  private int reachedCount;

  @GuardedBy("lock")
  private int failedCount;

  @GuardedBy("lock")
  private long sentCount;

  WatchEvents(MultiEmitter<? super WatchTimestampResponse> emitter, InstantSource clock) {
    this.emitter = emitter;
    this.clock = clock;
  }

  /** Prepares the initial WatchStarted event. */
  void begin(WatchPlan plan) {
    synchronized (lock) {
      initialized = true;
      unwatchedCount = plan::addedPartitionCount;
      targets = plan.targets();
      answers = new TimestampAnswer[targets.size()];
      pendingStartedEvent =
          WatchStarted.newBuilder()
              .setSource(plan.source().name())
              .addAllTargetTimestampMs(plan.timesMs())
              .putAllEventTimes(
                  EventTimeFields.of(
                      plan.source(), targets.stream().map(target -> target.partition().topic())))
              .setPartitionCount(targets.size())
              .build();
    }
  }

  /** Stores a partition's result. Each partition has only one result. */
  void add(WatchTarget target, TimestampAnswer answer) {
    synchronized (lock) {
      answers[target.targetIndex()] = answer;
      unsentResults.set(target.targetIndex());
      if (answer.getOutcome() == Outcome.OUTCOME_FOUND) {
        reachedCount++;
      } else {
        failedCount++;
      }
    }
  }

  /** Requests a progress event. At most one progress event is pending at a time. */
  void addProgress() {
    synchronized (lock) {
      progressDue = true;
    }
  }

  /** Emits events while there is demand. Returns whether the stream has completed or failed. */
  boolean send() {
    synchronized (lock) {
      while (!isClosed && hasNext() && emitter.requested() > 0) {
        emitter.emit(next());
        sentCount++;
        if (isDone) {
          isClosed = true;
          emitter.complete();
        }
      }
      return isClosed;
    }
  }

  @GuardedBy("lock")
  private boolean hasNext() {
    if (pendingStartedEvent != null || !unsentResults.isEmpty()) {
      return true;
    }
    return initialized && (progressDue || waitingCount() == 0);
  }

  @GuardedBy("lock")
  private int waitingCount() {
    return targets.size() - reachedCount - failedCount;
  }

  @GuardedBy("lock")
  private WatchTimestampResponse next() {
    WatchStarted first = pendingStartedEvent;
    if (first != null) {
      pendingStartedEvent = null;
      return event().setStarted(first).build();
    }
    int targetIndex = unsentResults.nextSetBit(0);
    if (targetIndex >= 0) {
      return event().setPartition(partition(targetIndex)).build();
    }
    if (waitingCount() > 0) {
      progressDue = false;
      return event().setProgress(progress()).build();
    }
    isDone = true;
    return event().setDone(done()).build();
  }

  @GuardedBy("lock")
  private WatchedPartition partition(int targetIndex) {
    unsentResults.clear(targetIndex);
    WatchedPartition.Builder partition =
        WatchedPartition.newBuilder()
            .setQueryIndex(targets.get(targetIndex).queryIndex())
            .setTopic(targets.get(targetIndex).partition().topic());
    TimestampAnswer answer = answers[targetIndex];
    if (answer != null) {
      partition.setAnswer(answer);
      answers[targetIndex] = null;
    }
    return partition.build();
  }

  private WatchTimestampResponse.Builder event() {
    return WatchTimestampResponse.newBuilder().setServerTimeMs(clock.millis());
  }

  @GuardedBy("lock")
  private WatchProgress progress() {
    return WatchProgress.newBuilder()
        .setReachedCount(reachedCount)
        .setFailedCount(failedCount)
        .setWaitingCount(waitingCount())
        .build();
  }

  @GuardedBy("lock")
  private WatchDone done() {
    return WatchDone.newBuilder()
        .setReachedCount(reachedCount)
        .setFailedCount(failedCount)
        .setUnwatchedCount(unwatchedCount.getAsInt())
        .build();
  }

  /** Fails the call, unless the stream has already completed or failed. */
  void fail(Throwable failure) {
    synchronized (lock) {
      if (!isClosed) {
        isClosed = true;
        emitter.fail(failure);
      }
    }
  }

  /**
   * Returns the number of events sent so far if pending events are blocked by a lack of subscriber
   * demand, and {@link #NOT_BLOCKED} otherwise.
   */
  long sentCountIfBlocked() {
    synchronized (lock) {
      return !isClosed && hasNext() && emitter.requested() == 0 ? sentCount : NOT_BLOCKED;
    }
  }
}
