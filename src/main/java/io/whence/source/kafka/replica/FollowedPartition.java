package io.whence.source.kafka.replica;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchPosition;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.kafka.protocol.fetch.PartitionFeed;
import io.whence.kafka.protocol.fetch.SessionClock;
import io.whence.log.LogSnapshot;
import io.whence.log.file.StorageFailures;
import io.whence.log.follower.FollowPosition;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.LeaderOffsets;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.kafka.replica.StartOffsets.StartPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The local replica of a Kafka partition that this server follows (replicates). The replica serves
 * lookups only if a recent response from the leader confirmed that the replica had reached the log
 * end. Any thread may read the replica, but only the partition's fetcher thread writes to it.
 */
public final class FollowedPartition implements PartitionFeed {

  private static final long REAPPLY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final KafkaPartition id;
  private final ReplicaOptions options;
  private final FollowedLog log;
  private final ResetOffsetLookup resetOffsetLookup;
  private final ReplicaState state;
  private final ReplicaFaults faults;
  private final OffsetWaiters waiters;
  private final TruncationReporter truncations;
  private final CompactionStatus compaction;
  private final Runnable recoveryListener;

  /**
   * A truncation or reset of the log, which any thread may schedule. The fetcher applies it before
   * it next reads the fetch position.
   */
  private final AtomicReference<@Nullable LogChange> pendingChange = new AtomicReference<>();

  // Written by the thread that assigns the replica to a fetcher.
  private volatile Runnable fetcherWakeup = () -> {};
  private volatile Runnable unsettle = () -> {};

  // Written by the fetcher's worker thread.
  private volatile long initialHighWatermark = Long.MAX_VALUE;
  private volatile FetchProgress fetchProgress = new FetchProgress(0, 0);

  public FollowedPartition(
      String source,
      TopicId topicId,
      FollowedLog log,
      ResetOffsetLookup resetOffsetLookup,
      ReplicaOptions options) {
    this.id = new KafkaPartition(source, topicId, log.partition());
    this.options = options;
    this.log = log;
    this.recoveryListener = log::notifyWatchers;
    this.resetOffsetLookup = resetOffsetLookup;
    this.state = new ReplicaState(log.snapshot(), options.maxStaleness());
    this.faults = new ReplicaFaults(id, state, options);
    this.waiters = new OffsetWaiters(state);
    this.truncations = new TruncationReporter(options.truncationListener());
    this.compaction = new CompactionStatus(log, state);
    log.publishTo(state::publish);
  }

  @Override
  public TopicPartition partition() {
    return log.partition();
  }

  @Override
  public TopicId topicId() {
    return id.topicId();
  }

  KafkaPartition id() {
    return id;
  }

  @Override
  public Bandwidth bandwidth() {
    return isCaughtUp() || (options.backlogOnly() && endOffset() >= initialHighWatermark)
        ? Bandwidth.UNLIMITED
        : options.catchUpLimit();
  }

  public FollowedLog log() {
    return log;
  }

  /**
   * Returns whether the log stores Kafka's record timestamps rather than event times. Only record
   * timestamps can be compared with the leader's.
   */
  public boolean hasRecordTimestamps() {
    return options.eventTimes() == null;
  }

  /**
   * Converts the timestamps of fetched batches to event times if this replica stores event times.
   * Otherwise returns the batches unchanged.
   */
  public ByteBuffer withStoredTimestamps(ByteBuffer batches) {
    EventTimeBatches converter = options.eventTimes();
    return converter == null ? batches : converter.convert(batches);
  }

  /** Returns whether the replica has reached the leader's log end since startup. */
  public boolean isCaughtUp() {
    return state.isCaughtUp();
  }

  /** Returns why replication is failing, if it is. */
  public Optional<KafkaFault> fault() {
    return Optional.ofNullable(state.fault);
  }

  /**
   * Returns the {@link System#nanoTime} at which the current fault began. The result is undefined
   * if there is no fault.
   */
  public long failingSinceNanos() {
    return faults.failingSinceNanos();
  }

  /**
   * Returns for how long the leader has been unavailable, given that a caller has waited {@code
   * waitedMs} for it in vain. Throttling is not an outage.
   */
  public long outageMs(long waitedMs) {
    return faults.outageMs(waitedMs);
  }

  ReplicaFaults faults() {
    return faults;
  }

  /**
   * Returns the leader's bounds (log start offset, high watermark and last stable offset) from the
   * last Fetch response, or empty if there has been no response since startup.
   */
  public Optional<FetchedBounds> bounds() {
    return Optional.ofNullable(state.bounds());
  }

  public CompactionStatus compaction() {
    return compaction;
  }

  public FetchProgress fetchProgress() {
    return fetchProgress;
  }

  /** Returns the time since the replica was last known to be in sync with the leader. */
  public long stalenessMs() {
    return state.stalenessMs(options.nanoTime().getAsLong());
  }

  ReplicaState state() {
    return state;
  }

  /**
   * Returns the current snapshot.
   *
   * @throws WhenceException if the replica has not caught up or is too stale. The error reason
   *     comes from the current replication failure, except that a retriable failure during the
   *     initial catch-up is reported as {@code NOT_READY}
   */
  LogSnapshot snapshot() {
    return snapshot(options.nanoTime().getAsLong());
  }

  LogSnapshot snapshot(long nowNanos) {
    while (true) {
      LogSnapshot usable = state.usableSnapshot(nowNanos);
      if (usable != null) {
        return usable;
      }
      faults.requireUpToDate(nowNanos);
    }
  }

  /** Counts the truncations and resets of the log, including one that is about to happen. */
  public int truncationCount() {
    return state.truncations();
  }

  /**
   * Returns whether the leader lacks a feature that replication needs, such as Fetch v12, so that
   * lookups must query the brokers instead. Returns false for an event-time replica, because
   * brokers cannot search by event time. Also returns false if the failure is local, such as a
   * batch that is too large for the heap.
   */
  public boolean isUnsupported() {
    return faults.isUnsupported();
  }

  /**
   * Returns whether the brokers serve the lookups that this replica cannot. They do if it cannot be
   * written, or if it is failing or too stale although its leader responds.
   */
  public boolean isBypassed() {
    return faults.isBypassed();
  }

  /** Returns whether the replica is too stale although no fetch has failed. */
  public boolean isStalled() {
    return state.fault == null && faults.isTooStale();
  }

  /**
   * Returns whether a call should use the brokers rather than keep waiting for this replica. They
   * serve less than an index, so a call waits for half of its time unless the replica is already
   * too stale. A quota would delay the brokers' responses too.
   */
  public boolean prefersBrokers(boolean isPastHalfTime) {
    return isPastHalfTime
        ? isBypassed() || (state.fault == null && faults.isBehind())
        : isBypassed() && faults.isTooStale() && !faults.isThrottled();
  }

  /**
   * Creates an error for this partition. If the leader does not support replication by this server,
   * {@code UNSUPPORTED} is replaced by {@code NOT_FOLLOWED}, which makes lookups query the brokers
   * instead.
   */
  public WhenceException failure(ErrorReason reason, String problem) {
    return faults.error(reason, problem);
  }

  /**
   * Returns whether the start offset must be looked up, because the replica is empty and is not
   * configured to start at the earliest offset.
   */
  boolean needsStartOffset() {
    return !resetOffsetLookup.startOffsets().isEarliest()
        && log.firstOffset() == 0
        && log.position().nextOffset() == 0;
  }

  /** Sets the start offset before the first fetch, and returns whether it could be stored. */
  boolean beginAt(StartPosition startPosition) {
    try {
      moveTo(startPosition);
      faults.clear();
      return true;
    } catch (WhenceException e) {
      return false; // The error is already available from fault().
    }
  }

  private void moveTo(StartPosition startPosition) {
    if (startPosition.offset() != log.firstOffset()
        || startPosition.offset() != log.position().nextOffset()) {
      state.countTruncation();
      applyChange(() -> log.restartAt(startPosition.offset()));
    }
    startPosition
        .timestampBoundMs()
        .ifPresent(ms -> log.setPrefixTimestampBound(startPosition.offset(), ms));
  }

  @Override
  public FetchPosition position() {
    LogChange change = pendingChange.getAndSet(null);
    if (change != null) {
      // The replica may have been marked as caught up since the change was scheduled. Clear that
      // flag, because the truncated log has to catch up again.
      state.markNotCaughtUp();
      state.countTruncation();
      applyChange(change);
    }
    FollowPosition position = log.position();
    return new FetchPosition(position.nextOffset(), position.lastEpoch());
  }

  @Override
  public void fetched(ByteBuffer batches, FetchedBounds bounds) {
    truncations.onPositionAccepted(endOffset(), bounds.highWatermark());
    applyChange(
        () -> {
          log.advanceLogStartOffset(Math.min(bounds.logStartOffset(), log.position().nextOffset()));
          log.append(withStoredTimestamps(batches), toLeaderOffsets(bounds));
        });
    fetchProgress =
        new FetchProgress(log.position().nextOffset(), fetchProgress.bytes() + batches.remaining());
    applyBounds(bounds);
  }

  @Override
  public void unchanged(FetchedBounds lastBounds) {
    truncations.onPositionAccepted(endOffset(), lastBounds.highWatermark());
    if (isRecentlyApplied(lastBounds)) {
      if (state.markCaughtUp(lastBounds.asOfNanos())) {
        log.notifyWatchers();
      }
      return;
    }
    applyChange(
        () ->
            log.advanceLogStartOffset(
                Math.min(lastBounds.logStartOffset(), log.position().nextOffset())));
    log.applyLeaderOffsets(toLeaderOffsets(lastBounds));
    applyBounds(lastBounds);
  }

  /**
   * Returns whether the same bounds were applied recently and can be skipped, which spares idle
   * partitions that cannot settle. They cannot be skipped entirely, because the log counts these
   * updates to decide when to stop waiting for a missing transaction marker.
   */
  private boolean isRecentlyApplied(FetchedBounds lastBounds) {
    FetchedBounds applied = state.bounds();
    return applied != null
        && lastBounds.asOfNanos() - applied.asOfNanos() < REAPPLY_NANOS
        && lastBounds.isSameAs(applied)
        && isInSyncWith(lastBounds);
  }

  private boolean isInSyncWith(FetchedBounds lastBounds) {
    return state.fault == null
        && !faults.isThrottled()
        && state.isCaughtUp()
        && state.hasReached(lastBounds.highWatermark(), lastBounds.leaderEpoch());
  }

  /** A log that lacks a transaction marker needs further responses to end that transaction. */
  @Override
  public boolean canSettle() {
    FetchedBounds applied = state.bounds();
    return applied != null
        && isInSyncWith(applied)
        && log.snapshot().lastStableOffset() >= applied.lastStableOffset()
        && waiters.isEmpty();
  }

  @Override
  public void settled(SessionClock clock) {
    // The I/O thread's check may have preceded the delivery of an earlier response.
    if (canSettle()) {
      clock.addRecoveryListener(recoveryListener, state.maxStalenessMs());
      state.attachClock(clock);
    } else {
      unsettle.run();
    }
  }

  @Override
  public void unsettled(SessionClock clock) {
    state.detachClock(clock);
    clock.removeRecoveryListener(recoveryListener);
  }

  @Override
  public long awaitedOffset() {
    return waiters.awaitedOffset();
  }

  @Override
  public void setFetcherCallbacks(Runnable unsettle, Runnable wakeup) {
    this.unsettle = unsettle;
    fetcherWakeup = wakeup;
  }

  /** Makes the fetcher immediately request the records that {@link #whenReached} is waiting for. */
  void wakeFetcher() {
    fetcherWakeup.run();
  }

  /** See {@link OffsetWaiters#add}. */
  CompletableFuture<Void> whenReached(LeaderOffset end) {
    CompletableFuture<Void> reached = waiters.add(end);
    unsettle.run();
    return reached;
  }

  /** Completes all present and future waits, because the replica is about to stop fetching. */
  public void endWaits() {
    waiters.close();
  }

  /** Reads the end offset from the snapshot, so it does not wait for a write in progress. */
  private long endOffset() {
    return log.snapshot().highWatermark();
  }

  private void applyBounds(FetchedBounds bounds) {
    state.setBounds(bounds);
    initialHighWatermark = Math.min(initialHighWatermark, bounds.highWatermark());
    faults.clear();
    if (endOffset() >= bounds.highWatermark() && state.markCaughtUp(bounds.asOfNanos())) {
      // The watchers' earlier lookups may have failed because the replica was stale.
      log.notifyWatchers();
    }
    waiters.completeReached();
  }

  /**
   * Notifies the log's watchers if replication has failed with a non-retriable error, so that they
   * can report the error to their clients.
   */
  public void notifyOfPermanentFault() {
    KafkaFault currentFault = state.fault;
    if (currentFault != null && !currentFault.reason().isRetriable()) {
      log.notifyWatchers();
    }
  }

  private static LeaderOffsets toLeaderOffsets(FetchedBounds bounds) {
    return new LeaderOffsets(
        bounds.logStartOffset(), bounds.highWatermark(), bounds.lastStableOffset());
  }

  @Override
  public void throttled() {
    faults.recordThrottling();
  }

  @Override
  public void diverged(int leaderEpoch, long endOffset) {
    truncations.beforeTruncation(endOffset());
    state.countTruncation();
    applyChange(() -> log.truncateTo(Math.min(endOffset, log.endOffset(leaderEpoch))));
  }

  /** Resets the replica because its fetch offset is outside the leader's log range. */
  @Override
  public void outOfRange() {
    truncations.beforeReset(endOffset());
    state.markNotCaughtUp();
    resetOffsetLookup.lookUp(this, startPosition -> pendingChange.set(() -> moveTo(startPosition)));
  }

  /** Schedules a truncation and refetch. Returns false if another change is pending. */
  public boolean refetchFrom(long offset) {
    return pendingChange.compareAndSet(
        null, () -> log.truncateTo(Math.max(offset, log.firstOffset())));
  }

  @Override
  public void failed(KafkaFault newFault) {
    if (state.bounds() == null && newFault.reason() == ErrorReason.UNKNOWN_PARTITION) {
      // The fetcher's metadata does not include this new partition yet, which is not a fault.
      return;
    }
    faults.recordFault(newFault);
    waiters.releaseAll();
    unsettle.run(); // The next successful Fetch must clear the fault.
  }

  /**
   * Applies a change to the log. If the change fails, the error is recorded as the replica's fault
   * and rethrown, so that the fetcher backs off.
   */
  private void applyChange(LogChange change) {
    try {
      change.apply();
    } catch (IOException e) {
      throw failed(StorageFailures.of(e, "follow " + partition(), log.directory()));
    } catch (WhenceException e) {
      throw failed(e);
    }
  }

  private WhenceException failed(WhenceException failure) {
    KafkaFault fault = new KafkaFault(failure.reason(), String.valueOf(failure.getMessage()));
    faults.markAsWriteFault(fault);
    failed(fault);

    return failure;
  }

  @FunctionalInterface
  private interface LogChange {
    void apply() throws IOException;
  }
}
