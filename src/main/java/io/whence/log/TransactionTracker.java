package io.whence.log;

import io.whence.log.file.Damage;
import io.whence.log.index.AbortedSpans;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TransactionEvent;
import io.whence.model.OffsetRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the transactions of a growing log. {@link #transactions} returns a cached result if
 * nothing has changed. Otherwise its cost is proportional to the number of open transactions, not
 * to the size of the log. Not thread-safe.
 */
public final class TransactionTracker {
  private AbortedSpans aborted = new AbortedSpans();
  private StoredAborts storedAborts = StoredAborts.NONE;

  /** The memory of the ranges that sealing segments cannot release, because they span several. */
  private long crossingBytes;

  /** The first offset of each producer's open transaction, lowest first. */
  private final Map<Long, Long> open = new LinkedHashMap<>();

  /** The corrupt offset ranges, which may have contained commit or abort markers. */
  private final List<Damage> corruptRanges = new ArrayList<>();

  private final UnknownOutcomes outcomes = new UnknownOutcomes(corruptRanges);

  /** The offset ranges of completed transactions whose commit or abort marker is missing. */
  private final List<Damage> missingMarkers = new ArrayList<>();

  /** The cached state; null after a change. */
  private @Nullable AbortedTransactions cachedState;

  /**
   * Creates a tracker positioned at the beginning of a log.
   *
   * @param openBefore the first offset of each producer's transaction that was already open
   * @param corruptRanges the corrupt ranges, in offset order
   */
  public TransactionTracker(Map<Long, Long> openBefore, List<Damage> corruptRanges) {
    openBefore.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .forEach(entry -> open.put(entry.getKey(), entry.getValue()));
    this.corruptRanges.addAll(corruptRanges);
  }

  /** Adds a corrupt range, which must follow all earlier ranges and events. */
  public void addCorruptRange(Damage damage) {
    corruptRanges.add(damage);
  }

  /** Applies an event. Events must arrive in offset order. */
  public void add(TransactionEvent event) {
    outcomes.advanceTo(event, open);
    switch (event.kind()) {
      case NONE -> {}
      case DATA -> {
        if (open.putIfAbsent(event.producerId(), event.offset()) == null) {
          cachedState = null;
        }
      }
      case COMMIT -> end(event);
      case ABORT -> {
        Long start = end(event);
        if (start != null) {
          aborted.add(event.producerId(), start, event.offset());
        }
      }
    }
  }

  private @Nullable Long end(TransactionEvent event) {
    cachedState = null;
    return open.remove(event.producerId());
  }

  /** Applies the events of the next segment, which may have to be read from a file. */
  public void addSegment(SegmentIndex segment) {
    List<TransactionEvent> events = segment.readTransactions();
    events.forEach(this::add);
    if (segment.files().isPresent()) {
      onStored(segment, events);
    }
  }

  /**
   * Releases the ranges of the aborted transactions within a segment whose index files have been
   * written. Earlier snapshots keep them.
   *
   * @param events the segment's events, which have already been applied
   */
  public void onStored(SegmentIndex segment, List<TransactionEvent> events) {
    long base = segment.baseOffset();
    long end = segment.nextOffset();
    if (aborted.overlaps(base, end) || storedAborts.overlaps(base, end)) {
      AbortedSpans crossing =
          aborted.filter((producerId, start, marker) -> start < base || marker >= end);
      AbortedSpans within =
          AbortedSpans.of(events)
              .filter((producerId, start, marker) -> !crossing.contains(producerId, start));
      aborted = crossing;
      crossingBytes = crossing.filter((producerId, start, marker) -> start < end).sizeInBytes();
      storedAborts =
          within.isEmpty()
              ? storedAborts.without(base, end)
              : storedAborts.with(base, end, within.hashOfRange(base, end));
      cachedState = null;
    }
  }

  /** Estimates the memory that storing all segments would release. */
  public long unstoredBytes() {
    return aborted.sizeInBytes() - crossingBytes;
  }

  /** Forgets the aborted transactions that ended below an offset. Earlier snapshots keep them. */
  public void forgetAbortedBelow(long offset) {
    aborted = aborted.filter((producerId, start, marker) -> marker > offset);
    storedAborts = storedAborts.endingAfter(offset);
    crossingBytes = Math.min(crossingBytes, aborted.sizeInBytes());
    cachedState = null;
  }

  /** Returns the first offset of the earliest open transaction. */
  public OptionalLong firstOpenOffset() {
    return open.isEmpty() ? OptionalLong.empty() : OptionalLong.of(open.values().iterator().next());
  }

  /**
   * Ends the transactions that are known to have completed, but whose commit or abort marker was
   * removed by compaction or is corrupt.
   *
   * @param completedBelowOffset transactions that began below this offset have completed
   * @param endOffset the end of the fetched offsets, exclusive
   * @param logName the name of the log in error messages
   * @return the offset ranges of those transactions, whose outcome is unknown
   */
  public List<Damage> endTransactionsWithoutMarker(
      long completedBelowOffset, long endOffset, String logName) {
    List<Damage> unknownRanges = new ArrayList<>();
    while (!open.isEmpty()) {
      Map.Entry<Long, Long> first = open.entrySet().iterator().next();
      if (first.getValue() >= completedBelowOffset) {
        break;
      }
      OffsetRange range = new OffsetRange(first.getValue(), endOffset);
      String expected = "a transaction marker for producer " + first.getKey();
      unknownRanges.add(
          new Damage(range, logName, 0, expected, "none up to offset " + (endOffset - 1)));
      open.remove(first.getKey());
    }
    addUnknownOutcomes(unknownRanges);
    return unknownRanges;
  }

  /** Adds offset ranges whose transaction outcome is unknown. */
  public void addUnknownOutcomes(List<Damage> unknown) {
    if (!unknown.isEmpty()) {
      missingMarkers.addAll(unknown);
      cachedState = null;
    }
  }

  public AbortedTransactions transactions() {
    AbortedTransactions state = cachedState;
    if (state == null) {
      state = transactions(firstOpenOffset());
      cachedState = state;
    }
    return state;
  }

  /** Returns the transaction state, using the given offset as the first unstable offset. */
  public AbortedTransactions transactions(OptionalLong firstOpenOffset) {
    List<Damage> unknown = new ArrayList<>(outcomes.unknownRanges());
    unknown.addAll(missingMarkers);
    boolean hasAborts = !aborted.isEmpty() || !storedAborts.isEmpty();
    return open.isEmpty() && !hasAborts && unknown.isEmpty() && firstOpenOffset.isEmpty()
        ? AbortedTransactions.NONE
        : new AbortedTransactions(
            aborted, storedAborts, crossingBytes, open, firstOpenOffset, unknown);
  }
}
