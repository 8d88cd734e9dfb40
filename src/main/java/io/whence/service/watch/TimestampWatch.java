package io.whence.service.watch;

import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.Outcome;
import io.whence.model.Resolution;
import io.whence.model.WhenceException;
import io.whence.resolve.PositionResult;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallScope;
import io.whence.service.call.Connection;
import io.whence.service.lookup.TimestampProtos;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.source.PartitionLogs;
import io.whence.v1.PartitionError;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WatchTimestampRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One WatchTimestamp call (a <i>watch</i>), which streams an event for each watched partition once
 * the partition has a record at or after the requested timestamp. Log listeners and other callbacks
 * only queue partitions for checking and schedule a task on a worker thread. That task runs the
 * lookups and emits the events.
 *
 * <p>A watch that has ended reads no more logs and releases its resources immediately. If the
 * client cancelled the watch, the resources are released on a worker thread, to keep that work off
 * the event loop. Thread-safe.
 */
final class TimestampWatch implements WatchRouter.Owner {
  /** The number of partitions to check before yielding the worker to other calls. */
  private static final int CHECKS_PER_RUN = 256;

  private static final long HEALTH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final WatchTimestampRequest request;
  private final WatchEvents events;
  private final Watches watches;
  private final CallScope scope;
  private final CoalescingTask task;
  private final Queue<WatchTarget> pendingChecks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger reservedPartitionCount = new AtomicInteger();
  private final AtomicBoolean ended = new AtomicBoolean();
  private final AtomicBoolean healthCheckDue = new AtomicBoolean();
  private final AtomicBoolean released = new AtomicBoolean();
  private final PositionResult inMemoryResult = new PositionResult();
  private volatile @Nullable WatchPlan plan;

  /** Routes partitions to Whence nodes. Null if the source is not shared by a Whence cluster. */
  private volatile @Nullable WatchRouter router;

  // Confined to the timer thread.
  private boolean progressTimerStarted;
  private OptionalLong lastHealthCheckNanos = OptionalLong.empty();
  private long nextProgressNanos;
  private long sentCountWhenBlocked = WatchEvents.NOT_BLOCKED;
  private long blockedSinceNanos;

  TimestampWatch(
      WatchTimestampRequest request, WatchEvents events, Watches watches, CallScope scope) {
    this.request = request;
    this.events = events;
    this.watches = watches;
    this.scope = scope;
    this.task = new CoalescingTask(watches.workers(), this::process);
  }

  /** Schedules the first run. Returns false if the worker queue is full. */
  boolean begin() {
    task.schedule();
    return !task.isRejected();
  }

  /**
   * Schedules a run, because the subscriber requested more events or the router has pending work.
   */
  @Override
  public void scheduleRun() {
    task.schedule();
  }

  /** Ends the watch because the client cancelled it or its deadline passed. */
  void onCancelled() {
    if (ended.compareAndSet(false, true)) {
      scope.listener().onAbandoned(scope.rpc());
      if (plan == null) {
        release();
      } else {
        task.schedule(); // If the executor rejects the run, tick() resubmits it.
      }
    }
  }

  /** Fails the whole call. */
  void fail(Throwable failure) {
    if (end()) {
      events.fail(failure);
    }
  }

  /** Releases all resources. Returns false if the watch had already ended. */
  private boolean end() {
    if (!ended.compareAndSet(false, true)) {
      return false;
    }
    release();
    return true;
  }

  private void release() {
    if (released.compareAndSet(false, true)) {
      WatchPlan watchPlan = plan;
      if (watchPlan != null) {
        watchPlan.targets().forEach(WatchTarget::close);
      }
      router().ifPresent(WatchRouter::close);
      watches.releasePartitions(reservedPartitionCount.getAndSet(0), connection());
      watches.remove(this, connection());
    }
  }

  private Optional<WatchRouter> router() {
    return Optional.ofNullable(router);
  }

  private Connection connection() {
    return scope.caller().connection();
  }

  /** Checks the queued partitions and emits events. Returns whether another run is needed. */
  private boolean process() {
    if (ended.get()) {
      release();
      return false;
    }
    try {
      scope.cancellation().check();
      WatchPlan watchPlan = Objects.requireNonNullElseGet(plan, this::plan);
      router().ifPresent(WatchRouter::run);
      runPendingChecks(watchPlan);
      if (pendingChecks.isEmpty() && healthCheckDue.getAndSet(false)) {
        failOutOfSyncTargets(watchPlan);
      }
      if (events.send()) {
        end();
      }
      return !ended.get() && !pendingChecks.isEmpty();
    } catch (RuntimeException e) {
      fail(e);
    } catch (Error e) {
      fail(e);
      throw e;
    }
    return false;
  }

  /**
   * Starts the watch: determines the partitions to watch (the <i>targets</i>) and counts them
   * against the watch limits. It then schedules their first checks or, in a Whence cluster, passes
   * them to the router.
   */
  private WatchPlan plan() {
    WatchPlan created = WatchPlan.of(request, scope);
    int count = created.targets().size();
    watches.reservePartitions(count, scope);
    reservedPartitionCount.set(count);
    plan = created;
    if (ended.get()) {
      watches.releasePartitions(reservedPartitionCount.getAndSet(0), connection());
    }
    events.begin(created);
    if (scope.peers().cluster(created.source()).isEmpty()) {
      created.targets().forEach(this::scheduleCheck);
    } else {
      WatchRouter watchRouter = new WatchRouter(request, created, scope.peers(), this);
      router = watchRouter;
      watchRouter.requestIndexes();
      if (ended.get()) {
        watchRouter.close();
      }
    }
    return created;
  }

  /** Schedules a check of a partition. Threads that append records also call this method. */
  @Override
  public void scheduleCheck(WatchTarget target) {
    if (target.markCheckPending()) {
      pendingChecks.add(target);
      task.schedule();
    }
  }

  private void runPendingChecks(WatchPlan watchPlan) {
    for (int i = 0; i < CHECKS_PER_RUN && !ended.get(); i++) {
      WatchTarget target = pendingChecks.poll();
      if (target == null) {
        return;
      }
      if (!target.isClosed()) {
        check(target, watchPlan);
      }
    }
  }

  private void check(WatchTarget target, WatchPlan watchPlan) {
    int partition = target.partition().partition();
    Optional<TimestampAnswer> answer =
        PartitionGuard.isolate(
            scope,
            target.partition().topic(),
            partition,
            () ->
                target.check(
                    watchPlan.source(),
                    () -> scheduleCheck(target),
                    log -> findResult(target, log, watchPlan)),
            error -> Optional.of(TimestampProtos.failed(partition, error)));
    answer
        .filter(result -> !retryOnAnotherReplica(target, result))
        .ifPresent(result -> complete(target, result));
  }

  /**
   * Fails the partitions whose local replica is out of sync, so that the node that forwarded the
   * watch can try another replica.
   */
  private void failOutOfSyncTargets(WatchPlan watchPlan) {
    PartitionError outOfSyncError =
        CallErrors.partitionError(
            WhenceException.of(
                ErrorReason.NOT_READY, "the replica is not in sync with its leader"));
    for (WatchTarget target : watchPlan.targets()) {
      if (!target.isClosed() && !target.hasHealthyReplica(watchPlan.source())) {
        complete(target, TimestampProtos.failed(target.partition().partition(), outOfSyncError));
      }
    }
  }

  private boolean retryOnAnotherReplica(WatchTarget target, TimestampAnswer answer) {
    WatchRouter watchRouter = router;
    return watchRouter != null && answer.hasError() && watchRouter.retry(target, answer.getError());
  }

  @Override
  public void complete(WatchTarget target, TimestampAnswer answer) {
    target.close();
    events.add(target, answer);
    boolean found = answer.getOutcome() == io.whence.v1.Outcome.OUTCOME_FOUND;
    scope.listener().onResults(scope.rpc(), "at_or_after", found ? "found" : "failed", 1);
  }

  private Optional<TimestampAnswer> findResult(
      WatchTarget target, LogSnapshot log, WatchPlan watchPlan) {
    boolean resolvedInMemory =
        watches
            .resolver()
            .resolveFromMemory(
                log, target.lookup().position(), watchPlan.isolation(), inMemoryResult);
    if (resolvedInMemory && inMemoryResult.outcome() != Outcome.FOUND) {
      return Optional.empty();
    }
    Resolution resolution =
        resolvedInMemory
            ? inMemoryResult.toResolution()
            : watches
                .resolver()
                .resolveFromLog(
                    log, target.lookup().position(), watchPlan.isolation(), scope.cancellation());
    PartitionLogs logs = watchPlan.source().logs(target.partition().topic());
    int partition = target.partition().partition();
    long stalenessMs = logs.stalenessMs(partition, watchPlan.source().stalenessMs());
    TimestampProtos converter = new TimestampProtos(watches.clock().millis(), stalenessMs);
    if (resolution.outcome() != Outcome.FOUND) {
      return Optional.empty();
    }
    TimestampAnswer.Builder answer =
        converter.answer(partition, target.lookup(), resolution).toBuilder();
    answer.setUntimedCount(log.untimedCount());
    Protos.setAge(logs.asOfNow().compactionCheckAgeMs(partition), answer::setCompactionCheckAgeMs);
    return Optional.of(answer.build());
  }

  /** Retries a rejected run, schedules progress events and detects a stalled client. */
  void tick(long nowNanos) {
    task.retry();
    if (scope.caller().isPeer()) {
      tickHealth(nowNanos);
    }
    router().ifPresent(watchRouter -> watchRouter.tick(nowNanos));
    WatchPlan watchPlan = plan;
    if (watchPlan != null && watchPlan.progressNanos() > 0) {
      tickProgress(nowNanos, watchPlan.progressNanos());
    }
    long sent = events.sentCountIfBlocked();
    if (sent == WatchEvents.NOT_BLOCKED || sent != sentCountWhenBlocked) {
      sentCountWhenBlocked = sent;
      blockedSinceNanos = nowNanos;
    } else if (nowNanos - blockedSinceNanos >= watches.limits().stallTimeout().toNanos()) {
      fail(
          WhenceException.of(
              ErrorReason.OVERLOADED,
              "events were not read for "
                  + watches.limits().stallTimeout().toSeconds()
                  + " s; restart the watch and keep reading its events"));
    }
  }

  /** Periodically schedules a check that the watched replicas are in sync with their leaders. */
  private void tickHealth(long nowNanos) {
    if (lastHealthCheckNanos.isEmpty()) {
      lastHealthCheckNanos = OptionalLong.of(nowNanos);
    } else if (nowNanos - lastHealthCheckNanos.getAsLong() >= HEALTH_INTERVAL_NANOS) {
      lastHealthCheckNanos = OptionalLong.of(nowNanos);
      healthCheckDue.set(true);
      task.schedule();
    }
  }

  private void tickProgress(long nowNanos, long intervalNanos) {
    if (!progressTimerStarted || nowNanos - nextProgressNanos >= 0) {
      if (progressTimerStarted) {
        events.addProgress();
        task.schedule();
      }
      progressTimerStarted = true;
      nextProgressNanos = nowNanos + intervalNanos;
    }
  }
}
