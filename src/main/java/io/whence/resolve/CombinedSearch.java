package io.whence.resolve;

import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import io.whence.model.TimeWindow;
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
  private final @Nullable IndexSearch replica;
  private Bounded.@Nullable ScanRemainder remainder;

  CombinedSearch(RemoteSearch prefixSearch, @Nullable IndexSearch replica) {
    this.prefixSearch = prefixSearch;
    this.replica = replica;
  }

  /** Wraps a result together with the <i>scan remainder</i>, which describes the offsets that a broker scan left unread because it stopped early. Without a remainder, the result is exact. */
  <T> Bounded<T> withScanRemainder(T result) {
    return new Bounded<>(result, remainder);
  }

  private <T> T unwrap(Bounded<T> result) {
    remainder = result.remainder();
    return result.value();
  }

  private Optional<RecordStamp> inReplica(Function<IndexSearch, Optional<RecordStamp>> search) {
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
    // An open transaction can keep the last stable offset within the unindexed prefix. In that case, consumers cannot read any record in the replica, so the replica is not checked.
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
        .or(() -> inReplica(log -> log.firstFrom(startOffset)));
  }

  @Override
  public boolean isFirst(long offset) {
    return inReplica(log -> log.firstFrom(prefixEndOffset()))
            .filter(first -> first.offset() < offset)
            .isEmpty()
        && prefixSearch.lastBefore(offset, TimeFilter.ANY).isEmpty();
  }

  @Override
  public Optional<RecordStamp> firstAtOrAfter(long startOffset, long timestampMs) {
    return prefixSearch
        .firstAtOrAfter(startOffset, timestampMs)
        .or(() -> inReplica(log -> log.firstAtOrAfter(startOffset, timestampMs)));
  }

  @Override
  public Optional<RecordStamp> lastAtOrBefore(long timestampMs) {
    return inReplica(log -> log.lastAtOrBefore(timestampMs))
        .or(() -> unwrap(prefixSearch.lastAtOrBefore(timestampMs)));
  }

  @Override
  public Optional<RecordStamp> firstWithMaxTimestamp() {
    long maxTimestampMs =
        prefixSearch.largestTimestampMs(
            inReplica(IndexSearch::firstWithMaxTimestamp)
                .map(RecordStamp::timestampMs)
                .orElse(-1L));
    return maxTimestampMs < 0 ? Optional.empty() : firstAtOrAfter(0, maxTimestampMs);
  }

  @Override
  public boolean hasRecords(boolean timestampedOnly) {
    // Check the newest records first, because they are the cheapest to read.
    return (replica != null && replica.hasRecords(timestampedOnly))
        || prefixSearch
            .lastBefore(prefixEndOffset(), timestampedOnly ? TimeFilter.TIMED : TimeFilter.ANY)
            .isPresent();
  }

  private RemoteWindow windowInPrefix(TimeWindow window) {
    return unwrap(prefixSearch.window(window, inReplica(log -> log.lastIn(window)).isPresent()));
  }

  @Override
  public Optional<RecordStamp> firstIn(TimeWindow window) {
    return windowInPrefix(window).first().or(() -> inReplica(log -> log.firstIn(window)));
  }

  @Override
  public Optional<RecordStamp> lastIn(TimeWindow window) {
    return inReplica(log -> log.lastIn(window)).or(() -> windowInPrefix(window).last());
  }

  @Override
  public WindowCounter count(OffsetRange range, TimeWindow window) {
    RemoteWindow prefixWindow = windowInPrefix(window);
    if (remainder != null && remainder.countsUnknown()) {
      return new WindowCounter(window);
    }
    WindowCounter counts =
        replica == null ? new WindowCounter(window) : replica.count(range, window);
    counts.add(prefixWindow.recordCount(), prefixWindow.recordCount() - prefixWindow.insideCount());
    return counts;
  }

  @Override
  public boolean hasRecordBefore(TimeWindow window) {
    RemoteWindow prefixWindow = windowInPrefix(window);
    RecordTimes lateRecords = prefixWindow.lateTimes();
    return (replica != null && replica.hasRecordBefore(window))
        || (lateRecords.timedCount() > 0 && lateRecords.minTimestampMs() < window.toMs())
        || prefixSearch.lastBefore(prefixWindow.scanStart(), TimeFilter.TIMED).isPresent();
  }
}
