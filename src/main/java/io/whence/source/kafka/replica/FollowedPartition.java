package io.whence.source.kafka.replica;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchPosition;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.kafka.protocol.fetch.PartitionFeed;
import io.whence.log.LogSnapshot;
import io.whence.log.file.StorageFailures;
import io.whence.log.follower.FollowPosition;
import io.whence.log.follower.FollowedEnds;
import io.whence.log.follower.FollowedLog;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.kafka.replica.StartOffsets.Begin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a cluster and the log that follows it. Answers only while the cluster has lately
 * confirmed that nothing is missing. Thread safety: thread-safe for readers; its lane, one thread
 * at a time, writes.
 */
public final class FollowedPartition implements PartitionFeed {

  private static final long REAPPLY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final KafkaPartition id;
  private final Bandwidth catchUpLimit;
  private final boolean backlogOnly;
  private final FollowedLog log;
  private final ResetOffsetLookup start;
  private final ReplicaState state;
  private final CompactionStatus compaction;

  private final Map<CompletableFuture<Void>, LeaderOffset> awaitedEnds = new ConcurrentHashMap<>();

  /** What the lane does to the log before it asks where to go on. */
  private final AtomicReference<@Nullable LogChange> due = new AtomicReference<>();

  private volatile long failingSinceNanos;
  private volatile boolean throttled;

  /** The first high watermark seen since startup. */
  private volatile long backlogEnd = Long.MAX_VALUE;

  private volatile Fetched fetchedSoFar = new Fetched(0, 0);

  /**
   * Makes a partition that is not followed yet.
   *
   * @param source the name of the source
   * @param maxStaleness how old an answer may be
   */
  public FollowedPartition(
      String source,
      TopicId topicId,
      FollowedLog log,
      ResetOffsetLookup start,
      Duration maxStaleness) {
    this(source, topicId, log, start, maxStaleness, Bandwidth.UNLIMITED, false);
  }

  /**
   * Creates a partition whose fetches are limited until it has caught up.
   *
   * @param backlogOnly exempts records written since startup, so that any write rate lets it catch
   *     up
   */
  public FollowedPartition(
      String source,
      TopicId topicId,
      FollowedLog log,
      ResetOffsetLookup start,
      Duration maxStaleness,
      Bandwidth catchUpLimit,
      boolean backlogOnly) {
    this.id = new KafkaPartition(source, topicId, log.partition());
    this.catchUpLimit = catchUpLimit;
    this.backlogOnly = backlogOnly;
    this.log = log;
    this.start = start;
    this.state = new ReplicaState(log.snapshot(), maxStaleness);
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
    return isCaughtUp() || (backlogOnly && endOffset() >= backlogEnd)
        ? Bandwidth.UNLIMITED
        : catchUpLimit;
  }

  public FollowedLog log() {
    return log;
  }

  /** Returns whether it has had all that the cluster had, at some moment since the start. */
  public boolean isCaughtUp() {
    return state.isCaughtUp();
  }

  /** Returns why it can't be followed now, if that is so. */
  public Optional<KafkaFault> fault() {
    return Optional.ofNullable(state.fault);
  }

  /** Returns since when it fails, by {@link System#nanoTime}; says nothing while it doesn't. */
  public long failingSinceNanos() {
    return failingSinceNanos;
  }

  /** Returns what its leader has told last; empty if it has told nothing since the start. */
  public Optional<FetchedBounds> bounds() {
    return Optional.ofNullable(state.bounds());
  }

  public CompactionStatus compaction() {
    return compaction;
  }

  public Fetched fetchedSoFar() {
    return fetchedSoFar;
  }

  /** Returns for how long the cluster may have gone on without this being seen. */
  public long stalenessMs() {
    return state.stalenessMs(System.nanoTime());
  }

  ReplicaState state() {
    return state;
  }

  /**
   * Returns the log as it is at this moment.
   *
   * @throws WhenceException before all was fetched once, and when it is not followed for too long:
   *     the reason of that; before it was fetched, {@code NOT_READY} where it may pass
   */
  LogSnapshot snapshot() {
    return snapshot(System.nanoTime());
  }

  LogSnapshot snapshot(long nowNanos) {
    while (true) {
      LogSnapshot usable = state.usableSnapshot(nowNanos);
      if (usable != null) {
        return usable;
      }
      requireComplete(nowNanos);
    }
  }

  private void requireComplete(long nowNanos) {
    KafkaFault now = state.fault;
    if (!state.isCaughtUp()) {
      throw failure(
          now == null || now.reason().isRetriable() ? ErrorReason.NOT_READY : now.reason(),
          "has not caught up with the leader since startup" + progress());
    }
    long stalenessMs = state.stalenessMs(nowNanos);
    if (stalenessMs > state.maxStalenessMs()) {
      throw failure(
          now == null ? ErrorReason.LEADER_UNAVAILABLE : now.reason(),
          "was last in sync with the leader "
              + stalenessMs
              + " ms ago, exceeding max-staleness ("
              + state.maxStalenessMs()
              + " ms)"
              + (now == null ? progress() : ": " + now.message()));
    }
  }

  /** Returns how often the log was begun anew or cut, or is about to be. */
  public int cuts() {
    return state.truncations();
  }

  private String progress() {
    FetchedBounds known = state.bounds();
    KafkaFault now = state.fault;
    if (now != null) {
      return ": " + now.message();
    }
    if (throttled) {
      return ": the broker is throttling fetches; raise this client's quota";
    }
    return known == null
        ? "; the leader has not responded yet"
        : ": at offset " + log.snapshot().highWatermark() + " of " + known.highWatermark();
  }

  /** Returns a failure of this partition. */
  public WhenceException failure(ErrorReason reason, String what) {
    return id.failure(reason, what);
  }

  /** Returns whether it has nothing yet and does not begin at the first record that there is. */
  boolean isToBePlaced() {
    return !start.rule().isEarliest() && log.firstOffset() == 0 && log.position().nextOffset() == 0;
  }

  /** Lets it begin somewhere, before it is fetched; returns whether that could be written. */
  boolean beginAt(Begin begin) {
    try {
      moveTo(begin);
      state.fault = null;
      return true;
    } catch (WhenceException e) {
      return false; // That is the fault now.
    }
  }

  private void moveTo(Begin begin) {
    if (begin.offset() != log.firstOffset() || begin.offset() != log.position().nextOffset()) {
      state.countTruncation();
      run(() -> log.restartAt(begin.offset()));
    }
    begin.provenMs().ifPresent(ms -> log.proveHead(begin.offset(), ms));
  }

  @Override
  public FetchPosition position() {
    LogChange change = due.getAndSet(null);
    if (change != null) {
      // What was confirmed since this was asked for says nothing of what is left.
      state.lost();
      state.countTruncation();
      run(change);
    }
    FollowPosition position = log.position();
    return new FetchPosition(position.nextOffset(), position.lastEpoch());
  }

  @Override
  public void fetched(ByteBuffer batches, FetchedBounds fetched) {
    run(
        () -> {
          log.raiseStart(Math.min(fetched.logStartOffset(), log.position().nextOffset()));
          log.append(batches, ends(fetched));
        });
    fetchedSoFar =
        new Fetched(log.position().nextOffset(), fetchedSoFar.bytes() + batches.remaining());
    confirmed(fetched);
  }

  @Override
  public void unchanged(FetchedBounds known) {
    if (isRecentlyApplied(known)) {
      if (state.reached(known.asOfNanos())) {
        log.tellWatchers();
      }
      return;
    }
    run(() -> log.raiseStart(Math.min(known.logStartOffset(), log.position().nextOffset())));
    log.confirm(ends(known));
    confirmed(known);
  }

  /**
   * On a busy broker, every Fetch response confirms the bounds of all idle partitions. Applying
   * them to each log would cost more than storing the records, so that happens only a few times a
   * second. It cannot stop altogether, because the log counts responses before it gives up on a
   * missing transaction marker.
   */
  private boolean isRecentlyApplied(FetchedBounds known) {
    FetchedBounds applied = state.bounds();
    return applied != null
        && known.asOfNanos() - applied.asOfNanos() < REAPPLY_NANOS
        && known.isSameAs(applied)
        && state.fault == null
        && !throttled
        && state.isCaughtUp()
        && state.hasReached(known.highWatermark(), known.leaderEpoch());
  }

  /** Completes when the log reaches a leader's end. The caller completes it to stop waiting. */
  CompletableFuture<Void> whenReached(LeaderOffset end) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    awaitedEnds.put(reached, end);
    var unused = reached.thenRun(() -> awaitedEnds.remove(reached));
    completeIfReached(reached, end);
    return reached;
  }

  private void completeIfReached(CompletableFuture<Void> reached, LeaderOffset end) {
    if (state.hasReached(end.offset(), end.leaderEpoch())) {
      reached.complete(null);
    }
  }

  /** Returns up to where all is in the log; waits for no disk. */
  private long endOffset() {
    return log.snapshot().highWatermark();
  }

  private void confirmed(FetchedBounds seen) {
    state.setBounds(seen);
    backlogEnd = Math.min(backlogEnd, seen.highWatermark());
    throttled = false;
    state.fault = null;
    if (endOffset() >= seen.highWatermark() && state.reached(seen.asOfNanos())) {
      log.tellWatchers(); // They were told of records when nothing was answered.
    }
    awaitedEnds.forEach(this::completeIfReached);
  }

  /** Lets those who watch look, if it fails for a reason that doesn't pass: they may give up. */
  public void tellOfLastingFault() {
    KafkaFault now = state.fault;
    if (now != null && !now.reason().isRetriable()) {
      log.tellWatchers();
    }
  }

  private static FollowedEnds ends(FetchedBounds bounds) {
    return new FollowedEnds(
        bounds.logStartOffset(), bounds.highWatermark(), bounds.lastStableOffset());
  }

  @Override
  public void throttled() {
    throttled = true;
  }

  @Override
  public void diverged(int leaderEpoch, long endOffset) {
    state.countTruncation();
    run(() -> log.truncateTo(Math.min(endOffset, log.endOffset(leaderEpoch))));
  }

  /** The cluster's log begins above, or ends below: it is followed from where it begins now. */
  @Override
  public void outOfRange() {
    state.lost();
    start.ask(this, begin -> due.set(() -> moveTo(begin)));
  }

  /** Lets the lane cut the log and fetch the rest again; returns false while it is busy. */
  public boolean refetchFrom(long offset) {
    return due.compareAndSet(null, () -> log.truncateTo(Math.max(offset, log.firstOffset())));
  }

  @Override
  public void failed(KafkaFault newFault) {
    if (state.bounds() == null && newFault.reason() == ErrorReason.UNKNOWN_PARTITION) {
      return; // The partition is newer than the fetcher's metadata, so it is merely not ready.
    }
    if (state.fault == null) {
      failingSinceNanos = System.nanoTime();
    }
    state.fault = newFault;
  }

  /** A log that can't be written is why nothing is followed; the lane tries again after a while. */
  private void run(LogChange change) {
    try {
      change.apply();
    } catch (IOException e) {
      throw failed(StorageFailures.of(e, "follow " + partition(), log.directory()));
    } catch (WhenceException e) {
      throw failed(e);
    }
  }

  private WhenceException failed(WhenceException failure) {
    failed(new KafkaFault(failure.reason(), String.valueOf(failure.getMessage())));
    awaitedEnds.keySet().forEach(waiting -> waiting.complete(null)); // The log cannot reach them.
    return failure;
  }

  /** A change that touches files. */
  @FunctionalInterface
  private interface LogChange {
    void apply() throws IOException;
  }
}
