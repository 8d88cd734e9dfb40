package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import io.whence.model.Resolution;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.model.WindowResolution;
import io.whence.remote.Bounded;
import io.whence.remote.RemoteSearch;
import io.whence.remote.UnreadCache;
import io.whence.remote.UnreadSearch;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log view that uses the local index if it covers the lookup, and otherwise fetches the unindexed
 * offsets from the partition leader. The amount of data fetched is limited by the request's <i>scan
 * budget</i>. Methods may read files, and they throw {@link io.whence.remote.ResponsePending} while
 * a broker request is in flight. If a scan stops early, its {@link Bounded} result may be inexact,
 * and includes a <i>scan remainder</i> that describes the unscanned offsets. Not thread-safe.
 */
public final class CombinedView implements LogView {
  private static final LogResolver RESOLVER = new LogResolver();

  private final @Nullable LogSnapshot local;
  private final @Nullable RemoteSearch remote;
  private final IsolationLevel isolation;
  private final Cancellation cancellation;
  private OptionalLong earliestIndexMissMs = OptionalLong.empty();
  private @Nullable UnreadSearch unreadSearch;
  private boolean wasLookupIncomplete;

  /**
   * Creates a view. At least one of {@code local} and {@code remote} must be non-null.
   *
   * @param local the local snapshot, or null if the partition has no usable replica
   * @param remote the search for offsets that are missing from {@code local}; if null, lookups that
   *     need those offsets fail
   */
  public CombinedView(
      @Nullable LogSnapshot local,
      @Nullable RemoteSearch remote,
      IsolationLevel isolation,
      Cancellation cancellation) {
    this.local = local;
    this.remote = remote;
    this.isolation = isolation;
    this.cancellation = cancellation;
  }

  @Override
  public Optional<LogSnapshot> snapshot() {
    return Optional.ofNullable(local);
  }

  /**
   * Returns the earliest target timestamp among the <i>index misses</i>, the lookups that the local
   * index did not cover. Returns {@link Long#MAX_VALUE} if none of the misses had a target
   * timestamp. Returns empty if there was no miss, or if no index can be built because the Read ACL
   * is missing.
   */
  public OptionalLong earliestIndexMissMs() {
    return remote != null && remote.lacksReadAcl() ? OptionalLong.empty() : earliestIndexMissMs;
  }

  /**
   * Returns whether a lookup was left incomplete because offsets were not indexed. This happens for
   * a histogram over unindexed offsets, and for a broker scan that exceeds the scan budget.
   */
  public boolean wasLookupIncomplete() {
    return wasLookupIncomplete;
  }

  @Override
  public LogBounds bounds() {
    return local == null ? remote().bounds() : local.bounds(isolation);
  }

  @Override
  public Bounded<Resolution> resolve(Position position) {
    if (local == null && position instanceof Position.AtOrAfter after) {
      remote().expect(after.targetTimestampMs());
    } else if (local == null && position instanceof Position.AtOrBefore before) {
      remote().expect(before.targetTimestampMs() + 1);
    }
    return lookup(
        log -> new Bounded<>(RESOLVER.resolve(log, position, isolation, cancellation), null),
        search -> {
          recordIndexMiss(targetMs(position));
          return search.withScanRemainder(resolveCombined(search, position));
        });
  }

  private static Resolution resolveCombined(CombinedSearch search, Position position) {
    LogBounds bounds = search.bounds();
    try {
      return new PositionResolver(search).resolve(position);
    } catch (WhenceException e) {
      if (!(position instanceof Position.Earliest)
          || (e.reason() != ErrorReason.LEADER_UNAVAILABLE && !RemoteSearch.isReadDenied(e))) {
        throw e;
      }
      // Fetching the oldest record can fail if it is in slow tiered storage or the Read ACL is
      // missing. The log start offset is still known, so return it without the record.
      return new Resolution(
          Outcome.FOUND, bounds.logStartOffset(), null, 0, bounds, false, Origin.BROKER);
    }
  }

  @Override
  public Bounded<WindowResolution> resolveWindow(PartitionResolver resolver, TimeWindow window) {
    if (local == null) {
      remote().expect(window);
    }
    return lookup(
        log -> new Bounded<>(resolver.resolveWindow(log, window, isolation, cancellation), null),
        search -> {
          recordIndexMiss(window.fromMs());
          return search.withScanRemainder(new WindowResolver(search, window).resolve());
        });
  }

  @Override
  public void prepareRecordCheck(TimeWindow window) {
    // Read the high watermark before the last stable offset, or new records would seem unstable.
    var unused = bounds();
  }

  @Override
  public boolean mayHaveRecordIn(TimeWindow window, long fromOffset) {
    if (remote != null && remote.mayHaveRecordIn(window, fromOffset)) {
      return true;
    }
    if (local == null) {
      return false;
    }
    long from = remote == null ? fromOffset : Math.max(fromOffset, local.firstOffset());
    return !local.isReadable(from, local.endOffset(isolation), isolation)
        || LocalSearch.run(local, isolation, cancellation, search -> search.lastIn(window))
            .filter(last -> last.offset() >= from)
            .isPresent();
  }

  @Override
  public Histogram histogram(TimeBuckets buckets) {
    Histogram result =
        local == null
            ? Histogram.withoutIndex(buckets, remote().bounds())
            : RESOLVER.histogram(local, buckets, isolation, cancellation);
    if (local == null || result.unindexedBuckets() > 0) {
      recordIndexMiss(buckets.fromMs());
      wasLookupIncomplete = true;
    }
    return result;
  }

  @Override
  public OffsetResolution resolveOffset(PartitionResolver resolver, long offset) {
    return lookup(
        log -> resolver.resolveOffset(log, offset, isolation, cancellation),
        search -> new OffsetResolver(search).resolve(offset));
  }

  @Override
  public Optional<RecordStamp> recordAt(long offset) {
    return lookup(
        log ->
            Optional.ofNullable(
                RESOLVER.resolveOffset(log, offset, isolation, cancellation).record()),
        search -> {
          Optional<RecordStamp> first = search.firstFrom(offset);
          search.requireReadable(offset, first.map(RecordStamp::offset).orElse(Long.MAX_VALUE));
          return first;
        });
  }

  @Override
  public OptionalLong countRecords(long from, long to) {
    return lookup(
        log ->
            OptionalLong.of(RESOLVER.countRecords(log, range(from, to), isolation, cancellation)),
        search ->
            emptyIfBudgetExceeded(
                    () -> OptionalLong.of(summarizeCombinedTimestamps(from, to).recordCount()))
                .orElse(OptionalLong.empty()));
  }

  @Override
  public RecordTimes summarizeTimestamps(long from, long to) {
    return lookup(
        log -> RESOLVER.summarizeTimestamps(log, range(from, to), isolation, cancellation),
        search -> {
          if (from < to) {
            search.firstAtOrAfter(from, 0).ifPresent(first -> recordIndexMiss(first.timestampMs()));
          }
          return summarizeCombinedTimestamps(from, to);
        });
  }

  private RecordTimes summarizeCombinedTimestamps(long from, long to) {
    RecordTimes unindexedPart = remote().summarize(from, to).times();
    return local == null
        ? unindexedPart
        : unindexedPart.merge(
            RESOLVER.summarizeTimestamps(
                local, range(Math.max(from, local.firstOffset()), to), isolation, cancellation));
  }

  @Override
  public UnreadRecords summarizeUnread(long from) {
    return summarizeUnread(from, null);
  }

  @Override
  public UnreadRecords summarizeUnread(long from, UnreadCache.@Nullable View cache) {
    return lookup(
        log -> RESOLVER.summarizeUnread(log, from, isolation, cancellation),
        search -> summarizeCombinedUnread(search, from, cache));
  }

  private UnreadRecords summarizeCombinedUnread(
      CombinedSearch search, long from, UnreadCache.@Nullable View cache) {
    if (unreadSearch == null) {
      unreadSearch = new UnreadSearch(remote());
    }
    UnreadRecords unindexedPart = unreadSearch.unread(from, cache);
    UnreadRecords indexedPart =
        local == null
            ? UnreadRecords.NONE
            : RESOLVER.summarizeUnread(
                local, Math.max(from, local.firstOffset()), isolation, cancellation);
    RecordStamp first = unindexedPart.first() == null ? indexedPart.first() : unindexedPart.first();
    if (unindexedPart.recordCount() != UnreadRecords.UNCOUNTED) {
      return new UnreadRecords(
          unindexedPart.recordCount() + indexedPart.recordCount(),
          first,
          Math.max(unindexedPart.maxTimestampMs(), indexedPart.maxTimestampMs()));
    }
    return new UnreadRecords(
        UnreadRecords.UNCOUNTED,
        first,
        remote().allowsOptionalScans() ? maxUnreadTimestampMs(search, from) : -1);
  }

  /**
   * Finds the largest timestamp of the unread records without scanning them. The record with the
   * log's largest timestamp is usually unread, in which case its timestamp is returned. Otherwise,
   * returns -1.
   */
  private long maxUnreadTimestampMs(CombinedSearch search, long from) {
    try {
      return search
          .firstWithMaxTimestamp()
          .filter(record -> record.offset() >= from)
          .map(RecordStamp::timestampMs)
          .orElse(-1L);
    } catch (WhenceException e) {
      cancellation.check();
      return -1;
    }
  }

  @Override
  public OptionalLong epochEndOffset(int leaderEpoch) {
    return local == null ? OptionalLong.empty() : local.leaderEpochs().endOf(leaderEpoch);
  }

  private <T> T lookup(
      Function<LogSnapshot, T> localLookup, Function<CombinedSearch, T> combinedLookup) {
    if (local != null) {
      try {
        return localLookup.apply(local);
      } catch (WhenceException e) {
        // NOT_FOLLOWED means that the lookup needs offsets that the local replica does not have.
        if (remote == null || e.reason() != ErrorReason.NOT_FOLLOWED) {
          throw e;
        }
      }
    }
    recordIndexMiss(Long.MAX_VALUE);
    try {
      return local == null
          ? combinedLookup.apply(new CombinedSearch(remote(), null))
          : LocalSearch.run(
              local,
              isolation,
              cancellation,
              replica -> combinedLookup.apply(new CombinedSearch(remote(), replica)));
    } catch (WhenceException e) {
      wasLookupIncomplete |= RemoteSearch.isIncomplete(e);
      throw e;
    }
  }

  private static <T> Optional<T> emptyIfBudgetExceeded(Supplier<T> scan) {
    try {
      return Optional.of(scan.get());
    } catch (WhenceException e) {
      if (RemoteSearch.isIncomplete(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private void recordIndexMiss(long timestampMs) {
    earliestIndexMissMs =
        OptionalLong.of(Math.min(timestampMs, earliestIndexMissMs.orElse(Long.MAX_VALUE)));
  }

  private static long targetMs(Position position) {
    if (position instanceof Position.AtOrAfter p) {
      return p.targetTimestampMs();
    } else if (position instanceof Position.AtOrBefore p) {
      return p.targetTimestampMs();
    }
    return position instanceof Position.AllAfter p ? p.targetTimestampMs() : Long.MAX_VALUE;
  }

  private static OffsetRange range(long from, long to) {
    return new OffsetRange(from, Math.max(from, to));
  }

  private RemoteSearch remote() {
    return Objects.requireNonNull(remote, "a snapshot or a remote search");
  }
}
