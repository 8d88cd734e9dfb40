package io.whence.log.follower;

import io.whence.log.AbortedTransactions;
import io.whence.log.CommittedViews;
import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.TransactionTracker;
import io.whence.log.UnreplicatedPrefix;
import io.whence.log.file.CorruptFileException;
import io.whence.log.file.Damage;
import io.whence.log.file.SegmentNames;
import io.whence.log.follower.FollowedState.CorruptRange;
import io.whence.log.index.KafkaIndexFiles;
import io.whence.log.index.TimelineSlot;
import io.whence.log.index.TransactionEvent;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.model.OffsetRange;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The segments and transaction state of an open {@link FollowedLog}, the local replica of a Kafka
 * partition. State that cannot be derived from the segments is stored in the <i>state file</i>; see
 * {@link FollowedState}.
 *
 * <p>Replication can start in the middle of a transaction. READ_COMMITTED readers therefore see no
 * replicated records until the leader reports that every transaction that began before the first
 * fetched offset has completed. Not thread-safe; callers hold the log's lock.
 */
final class FollowedContents {
  private static final LeaderOffsets NO_LEADER_OFFSETS = new LeaderOffsets(0, 0, 0);

  private final LogContext context;
  private final FollowedSegments segments;
  private final TransactionTracker transactions;
  private final FollowedEpochs epochs;
  private final ReplicaAppender appender;
  private final ReadCommittedTimelines committedTimelines;
  private final UnreplicatedPrefixTracker prefixTracker;

  /** The first offset that was ever fetched. A transaction may have begun before it. */
  private final long firstFetchedOffset;

  /** Whether all transactions that began before the first fetched offset have completed. */
  private boolean earlierTransactionsComplete;

  /** The offset ranges of transactions that are not known to have committed or aborted. */
  private final List<Damage> unknownOutcomes;

  /** Whether the state file is outdated. */
  private boolean stateChanged;

  /**
   * Whether the state file must be rewritten before the next append, because recovery from the
   * outdated file would be incorrect.
   */
  private boolean mustWriteState;

  /** The leader's offsets from the last two Fetch responses. */
  private LeaderOffsets latestLeaderOffsets = NO_LEADER_OFFSETS;

  private LeaderOffsets previousLeaderOffsets = NO_LEADER_OFFSETS;
  private @Nullable LogSnapshot lastSnapshot;

  private FollowedContents(
      LogContext context, FollowedLoader.Loaded loaded, UnreplicatedPrefixTracker prefixTracker)
      throws IOException {
    this.prefixTracker = prefixTracker;
    this.context = context;
    this.committedTimelines = new ReadCommittedTimelines(context.environment().memory());
    this.segments = loaded.segments();
    this.firstFetchedOffset = loaded.state().firstFetchedOffset();
    this.earlierTransactionsComplete = loaded.state().earlierTransactionsComplete();
    this.unknownOutcomes = new ArrayList<>(loaded.state().unknownOutcomes());
    this.transactions =
        new TransactionTracker(
            Map.of(), segments.corruptRanges().stream().map(CorruptRange::damage).toList());
    for (LogSegment segment : segments.all()) {
      transactions.addSegment(segment.view().index());
    }
    transactions.addUnknownOutcomes(unknownOutcomes);
    this.epochs = readEpochs();
    this.appender = new ReplicaAppender(context, segments, transactions, epochs, readLastEpoch());
  }

  /** Opens a log as {@link FollowedLoader#load} does, rebuilding corrupt indexes. */
  static FollowedContents load(
      LogContext context,
      long startOffset,
      List<LogSegment> openSegments,
      UnreplicatedPrefixTracker prefixTracker)
      throws IOException {
    FollowedLoader.Loaded loaded = FollowedLoader.load(context, startOffset, openSegments);
    try {
      return new FollowedContents(context, loaded, prefixTracker);
    } catch (CorruptFileException | WhenceException e) {
      context.warn("rebuilding indexes from the log: " + e.getMessage());
      loaded.segments().closePermanently();
      for (LogSegment segment : loaded.segments().all()) {
        LogSegment.deleteIndexes(context.directory(), segment.baseOffset());
      }
      loaded = FollowedLoader.load(context, startOffset, List.of());
      return new FollowedContents(context, loaded, prefixTracker);
    }
  }

  private FollowedEpochs readEpochs() throws IOException {
    try {
      return FollowedEpochs.read(context.directory(), segments.endOffset());
    } catch (CorruptFileException e) {
      context.warn("ignoring the corrupt leader epoch checkpoint: " + e.getMessage());
      return FollowedEpochs.empty(context.directory());
    }
  }

  private int readLastEpoch() {
    List<LogSegment> all = segments.all();
    List<CorruptRange> corruptRanges = segments.corruptRanges();
    for (int i = all.size() - 1; i >= 0; i--) {
      LogSegment segment = all.get(i);
      if (!segment.isEmpty()) {
        return segment.nextOffset() == segments.endOffset() || corruptRanges.isEmpty()
            ? LogTruncator.lastEpoch(segment.view())
            : corruptRanges.get(corruptRanges.size() - 1).leaderEpoch();
      }
    }
    return corruptRanges.isEmpty()
        ? FollowPosition.NO_EPOCH
        : corruptRanges.get(corruptRanges.size() - 1).leaderEpoch();
  }

  FollowPosition position() {
    return new FollowPosition(segments.endOffset(), appender.lastEpoch());
  }

  /** See {@link FollowedLog#endOffset}. */
  long endOffset(int epoch) {
    return epochs.endOffset(epoch, segments.logStartOffset(), segments.endOffset());
  }

  /** Appends fetched batches and applies the leader's offsets. */
  void append(ByteBuffer batches, LeaderOffsets leaderOffsets) throws IOException {
    if (mustWriteState) {
      writeState();
    }
    try {
      if (appender.append(batches, leaderOffsets.highWatermark())) {
        // A batch was corrupt. Store its offset range in the state file, because recovery would
        // otherwise mistake the missing offsets for an ordinary offset gap.
        mustWriteState = true;
        writeState();
      }
    } finally {
      applyLeaderOffsets(leaderOffsets);
    }
  }

  /** Applies the leader's offsets; returns whether anything changed. */
  boolean applyLeaderOffsets(LeaderOffsets leaderOffsets) {
    boolean changed = false;
    if (!earlierTransactionsComplete
        && leaderOffsets.areTransactionsCompleteBelow(leaderOffsets.lastStableOffset())
        && leaderOffsets.lastStableOffset() >= firstFetchedOffset) {
      earlierTransactionsComplete = true;
      stateChanged = true;
      changed = true;
    }
    changed |= earlierTransactionsComplete && endTransactionsWithoutMarker(leaderOffsets);
    changed |= prefixTracker.setLeaderLogStartOffset(leaderOffsets.logStartOffset());
    previousLeaderOffsets = latestLeaderOffsets;
    latestLeaderOffsets = leaderOffsets;
    return changed;
  }

  /**
   * Ends open transactions whose markers will never arrive, for example after compaction, and marks
   * their outcome as unknown. The last three Fetch responses must agree, because up to two can be
   * misleading: one may come from a previous leader, and another may be inconsistent because the
   * leader reads its last stable offset after its high watermark.
   */
  private boolean endTransactionsWithoutMarker(LeaderOffsets leaderOffsets) {
    long highWatermark = leaderOffsets.highWatermark();
    long stableOffset = leaderOffsets.lastStableOffset();
    for (LeaderOffsets earlier : List.of(latestLeaderOffsets, previousLeaderOffsets)) {
      highWatermark = Math.max(highWatermark, earlier.highWatermark());
      stableOffset = Math.min(stableOffset, earlier.lastStableOffset());
    }
    long endOffset = segments.endOffset();
    if (endOffset < highWatermark || !leaderOffsets.areTransactionsCompleteBelow(stableOffset)) {
      return false;
    }
    List<Damage> newUnknownOutcomes =
        transactions.endTransactionsWithoutMarker(
            stableOffset, endOffset, FollowedLoader.fetchedDataName(context.partition()));
    unknownOutcomes.addAll(newUnknownOutcomes);
    stateChanged |= !newUnknownOutcomes.isEmpty();
    return !newUnknownOutcomes.isEmpty();
  }

  LogSnapshot snapshot() {
    UnreplicatedPrefix unreplicated = prefixTracker.prefixBefore(segments.logStartOffset());
    AbortedTransactions abortedTransactions =
        earlierTransactionsComplete
            ? transactions.transactions()
            : transactions.transactions(OptionalLong.of(firstUnstableOffset(unreplicated)));
    LogSnapshot snapshot = segments.snapshot(abortedTransactions, null, unreplicated, epochs.all());
    if (snapshot.hasTransactions()) {
      LogSnapshot previousSnapshot = lastSnapshot;
      if (previousSnapshot != null && !previousSnapshot.hasTransactions()) {
        committedTimelines.initialize(previousSnapshot);
      }
      snapshot =
          segments.snapshot(
              abortedTransactions,
              committedTimelines.advance(snapshot),
              unreplicated,
              epochs.all());
    } else {
      committedTimelines.clear();
    }
    lastSnapshot = snapshot;
    return snapshot;
  }

  /**
   * Returns the last stable offset to use while transactions that began before the replica's first
   * offset may still be open. No replicated record is stable during that time. The older,
   * unreplicated offsets are stable up to the leader's last stable offset.
   */
  private long firstUnstableOffset(@Nullable UnreplicatedPrefix unreplicated) {
    return unreplicated == null
        ? 0
        : Math.min(latestLeaderOffsets.lastStableOffset(), unreplicated.endOffset());
  }

  /** Raises the log start offset, at most to the log end. */
  void advanceLogStartOffset(long newLogStartOffset) throws IOException {
    long firstBase = segments.firstBaseOffset(newLogStartOffset);
    if (firstBase == segments.firstBaseOffset(segments.logStartOffset())) {
      stateChanged = true;
    } else {
      state(newLogStartOffset, firstBase).write(context.directory());
    }
    List<LogSegment> removedSegments = segments.raiseLogStartOffset(newLogStartOffset);
    if (!removedSegments.isEmpty()) {
      transactions.forgetAbortedBelow(firstBase);
    }
    for (LogSegment segment : removedSegments) {
      try {
        context.deleteLater(segment);
      } catch (IOException e) {
        // Recovery deletes the segment later, because it is below the log start.
        context.warn("could not delete a segment: " + e);
      }
    }
  }

  /** Returns whether the leader has older records whose offsets are not in any local segment. */
  boolean canPrepend() {
    long start = segments.logStartOffset();
    return prefixTracker.prefixBefore(start) != null && segments.all().get(0).baseOffset() == start;
  }

  /**
   * Returns new contents with older segments prepended, or empty if their leader epochs show that
   * the leader's log has diverged. Transactions are replayed from all segment indexes, which
   * resolves the transactions that span the old and new segments. The change takes effect when the
   * state file is written. If a failure occurs before that, this object remains valid.
   */
  Optional<FollowedContents> prepend(BackfillLog.Prefix prefix) throws IOException {
    long first = segments.logStartOffset();
    if (!epochs.prepend(prefix.epochs(), first)) {
      return Optional.empty();
    }
    FollowedState older = prefix.state();
    long start = Math.max(older.logStartOffset(), latestLeaderOffsets.logStartOffset());
    FollowedState state =
        new FollowedState(
            start,
            older.firstFetchedOffset(),
            segments.endOffset(),
            state(first, first).earlierTransactionsComplete(),
            concat(older.corruptRanges(), segments.corruptRanges()),
            concat(older.unknownOutcomes(), unknownOutcomes));
    FollowedSegments combined =
        new FollowedSegments(
            context,
            concat(prefix.segments(), segments.all()),
            state.corruptRanges(),
            older.logStartOffset());
    FollowedContents merged =
        new FollowedContents(context, new FollowedLoader.Loaded(combined, state), prefixTracker);
    merged.applyLeaderOffsets(latestLeaderOffsets);
    merged.advanceLogStartOffset(start);
    merged.writeState();
    prefixTracker.shrinkTo(start);
    return Optional.of(merged);
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /** Rolls the active segment unless it is empty. */
  void roll() throws IOException {
    if (!segments.active().isEmpty()) {
      segments.roll(segments.endOffset());
    }
  }

  FollowedSegments segments() {
    return segments;
  }

  /**
   * Installs a compacted or trimmed segment. {@code committedView} is its READ_COMMITTED view, if
   * that differs from its READ_UNCOMMITTED view.
   */
  void replace(List<LogSegment> old, LogSegment replacement, Optional<SegmentView> committedView) {

    segments.replace(old, replacement);
    if (replacement.baseOffset() > old.get(0).baseOffset()) {
      transactions.forgetAbortedBelow(replacement.baseOffset());
    }
    committedTimelines.replace(
        old.stream().map(LogSegment::baseOffset).toList(), replacement.view(), committedView);
  }

  /**
   * Called when the indexes of a sealed segment have been stored.
   *
   * @param events the segment's transaction events, which its index no longer holds
   */
  void onStored(LogSegment segment, List<TransactionEvent> events) {
    transactions.onStored(segment.view().index(), events);
    committedTimelines.onStored(
        new CommittedViews(transactions.transactions(), segments.logStartOffset()), segment.view());
  }

  /** Evicts both timelines of a stored segment. */
  void evictTimelines(LogSegment segment) {
    if (segment.view().isStored()) {
      segment.view().slot().evict();
      committedTimelines
          .slot(segment.baseOffset())
          .filter(slot -> slot.stored() != null)
          .ifPresent(TimelineSlot::evict);
    }
  }

  /** Estimates the index memory that cannot be evicted. */
  long pinnedBytes() {
    long bytes =
        segments.pinnedBytes() + committedTimelines.growingBytes() + transactions.unstoredBytes();
    for (LogSegment segment : segments.unstored()) {
      bytes +=
          committedTimelines.slot(segment.baseOffset()).map(TimelineSlot::sizeInBytes).orElse(0L);
    }
    return bytes;
  }

  /** Estimates the memory that sealing the active segment would release or make evictable. */
  long sealableBytes() {
    return segments.active().isEmpty()
        ? 0
        : segments.sealableBytes() + transactions.unstoredBytes();
  }

  boolean isCaughtUp() {
    return segments.endOffset() >= latestLeaderOffsets.highWatermark();
  }

  void writeStateIfChanged() throws IOException {
    if (stateChanged || mustWriteState) {
      writeState();
    }
  }

  /** Stores the state for a log whose first segment is about to start at {@code firstBase}. */
  void writeStateFrom(long firstBase) throws IOException {
    state(segments.logStartOffset(), firstBase).write(context.directory());
  }

  private void writeState() throws IOException {
    long start = segments.logStartOffset();
    state(start, segments.firstBaseOffset(start)).write(context.directory());
    stateChanged = false;
    mustWriteState = false;
  }

  /**
   * Returns the state to store. Recovery cannot detect a transaction that began below {@code
   * firstBase}, the base offset of the first segment. If such a transaction is still open, the
   * state records that earlier transactions are unresolved.
   */
  private FollowedState state(long logStartOffset, long firstBase) {
    FollowedState state =
        new FollowedState(
            logStartOffset,
            firstFetchedOffset,
            segments.endOffset(),
            earlierTransactionsComplete,
            segments.corruptRanges(),
            unknownOutcomes);
    boolean openTransactionsRecoverable =
        transactions.firstOpenOffset().orElse(firstBase) >= firstBase;
    return openTransactionsRecoverable ? state : state.withEarlierTransactionsUnresolved(firstBase);
  }

  /**
   * Returns the start of the corrupt range that contains an offset, or the offset itself if no
   * corrupt range contains it.
   */
  private long truncationOffset(long offset) {
    for (CorruptRange corrupt : segments.corruptRanges()) {
      OffsetRange range = corrupt.damage().range();
      if (range.startOffset() < offset && offset < range.endOffset()) {
        return range.startOffset();
      }
    }
    return offset;
  }

  /**
   * Truncates the files at the start of the batch or corrupt range that contains an offset. This
   * object must not be used afterwards.
   */
  void truncateFiles(long offset) throws IOException {
    long end = truncationOffset(offset);
    List<CorruptRange> retainedRanges =
        segments.corruptRanges().stream()
            .filter(corrupt -> corrupt.damage().range().endOffset() <= end)
            .toList();
    List<Damage> stillUnknown =
        unknownOutcomes.stream().filter(damage -> damage.range().startOffset() < end).toList();
    long start = segments.logStartOffset();
    long firstBase = segments.firstBaseOffset(start);
    state(start, firstBase)
        .withRanges(retainedRanges, stillUnknown)
        .withEarlierTransactionsUnresolved(firstBase)
        .write(context.directory());
    new LogTruncator(context).truncate(segments.all(), end);
  }

  /**
   * Returns the segments whose files have not been renamed for deletion. Also valid after a failed
   * truncation.
   */
  List<LogSegment> segmentsOnDisk() {
    return segments.all().stream()
        .filter(segment -> segment.file().path().toString().endsWith(SegmentNames.LOG))
        .toList();
  }

  /** Deletes all segments. This object must not be used afterwards. */
  void deleteFiles() throws IOException {
    new LogTruncator(context).truncate(segments.all(), 0);
  }

  /** Writes the unsealed segments and the state file. See {@link FollowedLog#closeAtShutdown}. */
  void seal(int maxRescanBytes) throws IOException {
    if (segments.active().isEmpty() || segments.active().bytesSinceCheckpoint() < maxRescanBytes) {
      segments.active().flush();
    } else {
      segments.active().beginIndexWrite().run();
      KafkaIndexFiles.write(context.directory(), segments.active().view().index());
    }
    for (LogSegment segment : segments.awaitingSeal()) {
      segment.beginIndexWrite().run();
    }

    writeStateIfChanged();
  }
}
