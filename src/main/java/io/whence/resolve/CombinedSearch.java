package io.whence.resolve;

import io.whence.model.LogBounds;
import io.whence.model.LogStartSample;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import io.whence.model.TimeWindow;
import io.whence.model.WhenceException;
import io.whence.remote.Bounded;
import io.whence.remote.RemoteSearch;
import io.whence.remote.RemoteWindow;
import io.whence.remote.TimeFilter;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Searches a partition in two parts: the older offsets that are not indexed locally (the
 * <i>unindexed prefix</i>) are read from the partition's leader, and the remaining offsets from the
 * local replica, if there is one. Not thread-safe.
 */
final class CombinedSearch implements RecordSearch {
  private final RemoteSearch prefixSearch;
  private final @Nullable LocalSearch replica;
  private Bounded.@Nullable ScanRemainder scanRemainder;

  CombinedSearch(RemoteSearch prefixSearch, @Nullable LocalSearch replica) {
    this.prefixSearch = prefixSearch;
    this.replica = replica;
  }

  /**
   * Wraps a result together with the <i>scan remainder</i>, which describes the offsets that a
   * broker scan left unread because it stopped early. Without a remainder, the result is exact.
   */
  <T> Bounded<T> withScanRemainder(T result) {
    return new Bounded<>(result, scanRemainder);
  }

  private <T> T saveRemainderAndUnwrap(Bounded<T> result) {
    scanRemainder = result.remainder();
    return result.value();
  }

  private Optional<RecordStamp> searchReplica(Function<LocalSearch, Optional<RecordStamp>> search) {
    return replica == null ? Optional.empty() : search.apply(replica);
  }

  private long prefixEndOffset() {
    return prefixSearch.bounds().endOffset();
  }

  @Override
  public LogBounds bounds() {
    return replica == null ? prefixSearch.bounds() : replica.bounds();
  }

  @Override
  public Origin origin() {
    return Origin.BROKER;
  }

  @Override
  public void requireReadable(long startOffset, long endOffset, long fromMs) {
    // An open transaction can keep the last stable offset within the unindexed prefix. In that
    // case, consumers cannot read any record in the replica, so the replica is not checked.
    if (replica != null && Math.min(endOffset, bounds().endOffset()) > prefixEndOffset()) {
      replica.requireReadable(Math.max(startOffset, prefixEndOffset()), endOffset, fromMs);
    }
  }

  @Override
  public boolean isReadable(long startOffset, long endOffset) {
    return replica == null
        || endOffset <= prefixEndOffset()
        || replica.isReadable(Math.max(startOffset, prefixEndOffset()), endOffset);
  }

  @Override
  public Optional<RecordStamp> firstFrom(long startOffset) {
    return prefixSearch
        .firstFrom(startOffset)
        .or(() -> searchReplica(log -> log.firstFrom(startOffset)));
  }

  /**
   * Applies the estimate of a {@link LogStartSample}. The oldest records may be in slow tiered
   * storage, so they are fetched only if the first match is among them but not the first of them.
   */
  @Override
  public boolean mayHaveDeletedAtOrAfter(long timestampMs) {
    long start = bounds().logStartOffset();
    if (start == 0) {
      return false;
    }
    long fromMs = Math.max(timestampMs, 0);
    long match =
        firstAtOrAfter(start, fromMs).map(RecordStamp::offset).orElse(bounds().endOffset());
    if (!hasTimestampBelow(match)) {
      return true;
    }
    if (match - start >= LogStartSample.OFFSETS) {
      return false;
    }
    LogStartSample sample = prefixSearch.sampleLogStart();
    if (replica != null) {
      replica.sample(start + LogStartSample.OFFSETS, sample);
    }
    if (fromMs > sample.maxDeletedMs(bounds().endOffset() - start)) {
      return false;
    }
    try {
      sample.checkForPause(
          timeMs -> firstAtOrAfter(start, timeMs).map(RecordStamp::timestampMs).orElse(-1L));
    } catch (WhenceException e) {
      return true; // The check could only have cleared the warning.
    }
    return fromMs <= sample.maxDeletedMs(bounds().endOffset() - start);
  }

  private boolean hasTimestampBelow(long offset) {
    return searchReplica(log -> log.firstAtOrAfter(prefixEndOffset(), 0))
            .filter(first -> first.offset() < offset)
            .isPresent()
        || prefixSearch.lastBefore(offset, TimeFilter.HAS_TIMESTAMP).isPresent();
  }

  @Override
  public Optional<RecordStamp> firstAtOrAfter(long startOffset, long timestampMs) {
    return prefixSearch
        .firstAtOrAfter(startOffset, timestampMs)
        .or(() -> searchReplica(log -> log.firstAtOrAfter(startOffset, timestampMs)));
  }

  @Override
  public Optional<RecordStamp> lastAtOrBefore(long timestampMs) {
    return searchReplica(log -> log.lastAtOrBefore(timestampMs))
        .or(() -> saveRemainderAndUnwrap(prefixSearch.lastAtOrBefore(timestampMs)));
  }

  @Override
  public Optional<RecordStamp> firstWithMaxTimestamp() {
    long maxTimestampMs =
        prefixSearch.largestTimestampMs(
            searchReplica(LocalSearch::firstWithMaxTimestamp)
                .map(RecordStamp::timestampMs)
                .orElse(-1L));
    return maxTimestampMs < 0 ? Optional.empty() : firstAtOrAfter(0, maxTimestampMs);
  }

  @Override
  public boolean hasRecords(boolean timestampedOnly) {
    // Check the newest records first, because they are the cheapest to read.
    return (replica != null && replica.hasRecords(timestampedOnly))
        || prefixSearch
            .lastBefore(
                prefixEndOffset(), timestampedOnly ? TimeFilter.HAS_TIMESTAMP : TimeFilter.ANY)
            .isPresent();
  }

  private RemoteWindow searchWindowInPrefix(TimeWindow window) {
    return saveRemainderAndUnwrap(
        prefixSearch.window(window, searchReplica(log -> log.lastIn(window)).isPresent()));
  }

  @Override
  public Optional<RecordStamp> firstIn(TimeWindow window) {
    return searchWindowInPrefix(window).first().or(() -> searchReplica(log -> log.firstIn(window)));
  }

  @Override
  public Optional<RecordStamp> lastIn(TimeWindow window) {
    return searchReplica(log -> log.lastIn(window)).or(() -> searchWindowInPrefix(window).last());
  }

  @Override
  public WindowCounter count(OffsetRange range, TimeWindow window) {
    RemoteWindow prefixWindow = searchWindowInPrefix(window);
    if (scanRemainder != null && scanRemainder.countsUnknown()) {
      return new WindowCounter(window, bounds().logStartOffset());
    }
    WindowCounter counts =
        replica == null
            ? new WindowCounter(window, bounds().logStartOffset())
            : replica.count(range, window);
    counts.add(
        prefixWindow.recordCount(), prefixWindow.recordCount() - prefixWindow.inWindowCount());
    return counts;
  }

  @Override
  public boolean hasRecordBefore(TimeWindow window) {
    RemoteWindow prefixWindow = searchWindowInPrefix(window);
    RecordTimes lateRecords = prefixWindow.lateTimes();
    return (replica != null && replica.hasRecordBefore(window))
        || (lateRecords.timestampedCount() > 0 && lateRecords.minTimestampMs() < window.toMs())
        || prefixSearch.lastBefore(prefixWindow.scanStart(), TimeFilter.HAS_TIMESTAMP).isPresent();
  }
}
