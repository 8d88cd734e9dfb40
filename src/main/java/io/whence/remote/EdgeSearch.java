package io.whence.remote;

import io.whence.model.OffsetRange;
import io.whence.model.TimeBuckets;
import io.whence.remote.Brokers.ListedOffset;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Estimates one partition's records per time bucket as the distance between the offsets that
 * ListOffsets returns for the bucket's edges. A result also serves every later edge up to its own
 * timestamp, so quiet periods and the time after the last record cost little. A round therefore
 * looks up more edges only as their predecessors keep needing lookups. Not thread-safe.
 */
public final class EdgeSearch {
  /** The clock difference between a producer and this server that is still normal. */
  private static final long CLOCK_SKEW_MS = 60_000;

  /** Fewer misplaced offsets than this are normal, for example one batch with one timestamp. */
  private static final long MIN_MISPLACED_OFFSETS = 100;

  private static final ListedOffset LOG_END = new ListedOffset(Long.MAX_VALUE, Long.MAX_VALUE);

  private final Options options;
  private final OffsetRange range;
  private final ListedOffset[] edges;
  private final boolean checksTimestamps;
  private int foundEdges;
  private int lookupCount;

  /** The edges below this one have been requested or skipped. */
  private int requestedEdges;

  /**
   * The settings that the partitions of one request share.
   *
   * @param avoidsTieredStorage whether to leave out the edges before the first local record
   */
  public record Options(
      TimeBuckets buckets, long nowMs, boolean avoidsTieredStorage, EdgeCache cache) {}

  /**
   * The estimate for one partition.
   *
   * @param counts the offsets in each estimated bucket
   * @param firstTimestampMs the timestamp of the first of {@code offsets}, if there is one
   * @param tieredBuckets the number of leading buckets that omit offsets in tiered storage
   * @param hasEarlyRecord whether a record is so far ahead that it hides its successors
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record Result(
      long[] counts,
      OffsetRange offsets,
      OptionalLong firstTimestampMs,
      int tieredBuckets,
      boolean hasEarlyRecord,
      int lookupCount) {}

  /**
   * Creates a search.
   *
   * @param range the offsets to distribute
   * @param bucketCount the number of leading buckets into which those offsets can fall
   * @param checksTimestamps whether to spend up to four more lookups on finding early records
   */
  public EdgeSearch(Options options, OffsetRange range, int bucketCount, boolean checksTimestamps) {
    this.checksTimestamps = checksTimestamps;
    this.options = options;
    this.range = range;
    edges = new ListedOffset[bucketCount + 1];
  }

  /** Continues the search. Throws {@link ResponsePending} until it is complete. */
  public Result resume(RemoteSearch leader) {
    ListedOffset floor = firstLocalRecord(leader);
    for (; foundEdges < edges.length; foundEdges++) {
      ListedOffset previous = foundEdges == 0 ? floor : edges[foundEdges - 1];
      edges[foundEdges] = findEdge(leader.log(), foundEdges, previous);
    }
    boolean hasEarlyRecord =
        hasFutureEdge() || (checksTimestamps && findsEarlyRecord(leader.log(), floor));
    long[] counts = new long[edges.length - 1];
    int tieredBuckets = 0;
    for (int bucket = 0; bucket < counts.length; bucket++) {
      counts[bucket] = count(bucket);
      tieredBuckets += floor.offset() >= 0 && edgeMs(bucket) <= floor.timestampMs() ? 1 : 0;
    }
    OffsetRange offsets = new OffsetRange(offset(0), offset(counts.length));
    return new Result(
        counts,
        offsets,
        offsets.startOffset() < offsets.endOffset()
            ? OptionalLong.of(edges[0].timestampMs())
            : OptionalLong.empty(),
        tieredBuckets,
        hasEarlyRecord,
        lookupCount);
  }

  /**
   * Returns the oldest record that a lookup may reach without tiered storage, or {@link
   * ListedOffset#NONE} if there is no such limit. ListOffsets omits its timestamp, so it is
   * fetched.
   */
  private ListedOffset firstLocalRecord(RemoteSearch leader) {
    RemoteLog log = leader.log();
    long start =
        options.avoidsTieredStorage() ? log.listOffset(Brokers.EARLIEST_LOCAL).offset() : -1;
    if (start <= range.startOffset()) {
      return ListedOffset.NONE;
    }
    EdgeCache.Key key = key(log, Brokers.EARLIEST_LOCAL);
    ListedOffset first = options.cache().get(key);
    if (first == null || first.offset() != start) {
      first =
          leader
              .firstFrom(start)
              .filter(record -> record.timestampMs() >= 0)
              .map(record -> new ListedOffset(start, record.timestampMs()))
              .orElse(LOG_END);
      options.cache().put(key, first);
    }
    return first;
  }

  private ListedOffset findEdge(RemoteLog log, int edge, ListedOffset previous) {
    if (previous.offset() >= 0 && edgeMs(edge) <= previous.timestampMs()) {
      return previous;
    }
    boolean rangeEndsHere = edge == edges.length - 1 && edge < options.buckets().count();
    if (rangeEndsHere || previous.offset() >= range.endOffset()) {
      return LOG_END;
    }
    if (edge >= requestedEdges && cached(log, edgeMs(edge)) == null) {
      requestFrom(log, edge);
    }
    ListedOffset found = lookUp(log, edgeMs(edge));
    // Only a truncation during the search can move an edge backwards.
    return found.offset() < previous.offset() ? previous : found;
  }

  /**
   * Requests an edge and its successors: one for each lookup so far, but only as many as the
   * remaining offsets would fill at the same rate.
   */
  private void requestFrom(RemoteLog log, int first) {
    long passed = first == 0 ? 0 : offset(first - 1) - offset(0);
    double share =
        passed == 0 ? 0 : Math.min(1, (double) (range.endOffset() - offset(first - 1)) / passed);
    requestedEdges =
        Math.max(first + 1, Math.min(edges.length - 1, first + (int) (share * (lookupCount - 1))));
    for (int edge = first; edge < requestedEdges; edge++) {
      if (cached(log, edgeMs(edge)) == null) {
        log.expect(edgeMs(edge));
        lookupCount++;
      }
    }
  }

  /** Ignores a cached record that was deleted, because another one is now the first. */
  private @Nullable ListedOffset cached(RemoteLog log, long timeMs) {
    ListedOffset found = options.cache().get(key(log, timeMs));
    return found != null && found.offset() >= range.startOffset() ? found : null;
  }

  private ListedOffset lookUp(RemoteLog log, long timeMs) {
    ListedOffset found = cached(log, timeMs);
    if (found != null) {
      return found;
    }
    found = log.listOffset(timeMs);
    if (found.offset() < 0) {
      return LOG_END; // Not cached, because the next append can change it.
    }
    options.cache().put(key(log, timeMs), found);
    return found;
  }

  private static EdgeCache.Key key(RemoteLog log, long timeMs) {
    int leaderEpoch = log.listOffset(Brokers.LATEST).leaderEpoch();
    return new EdgeCache.Key(log.target().partition(), log.target().topicId(), leaderEpoch, timeMs);
  }

  private boolean hasFutureEdge() {
    for (int edge = 0; edge < edges.length && edgeMs(edge) <= options.nowMs(); edge++) {
      if (edges[edge].offset() < range.endOffset()
          && edges[edge].timestampMs() > options.nowMs() + CLOCK_SKEW_MS) {
        return true;
      }
    }
    return false;
  }

  /**
   * Looks for records that shift the estimate without an edge in the future. A producer whose clock
   * is ahead shifts all buckets. A single record that was ahead when it was appended moves the
   * first or last edge, or looks like an outage followed by a burst.
   */
  private boolean findsEarlyRecord(RemoteLog log, ListedOffset floor) {
    if (floor.equals(LOG_END)) {
      return false;
    }
    int last = edges.length - 1;
    int gapEnd = 0;
    long largestCount = count(0);
    for (int bucket = 1; bucket < last; bucket++) {
      largestCount = Math.max(largestCount, count(bucket));
      if (count(bucket - 1) == 0
          && offset(bucket) > offset(0)
          && (gapEnd == 0 || count(bucket) > count(gapEnd))) {
        gapEnd = bucket;
      }
    }
    return log.listOffset(options.nowMs() + CLOCK_SKEW_MS).offset() >= 0
        || hidesRecords(log, 0, largestCount)
        || (gapEnd > 0 && hidesRecords(log, gapEnd, count(gapEnd)))
        || hidesRecords(log, last, largestCount);
  }

  /** Returns whether over a quarter of a bucket lies between an edge and the next newer record. */
  private boolean hidesRecords(RemoteLog log, int edge, long bucketCount) {
    long limit = Math.max(MIN_MISPLACED_OFFSETS, bucketCount / 4);
    return range.endOffset() - offset(edge) > limit
        && edges[edge].timestampMs() <= options.nowMs() + CLOCK_SKEW_MS
        && clamp(lookUp(log, edges[edge].timestampMs() + 1).offset()) - offset(edge) > limit;
  }

  /** Returns the time of an edge. ListOffsets reserves negative times, and no record has one. */
  private long edgeMs(int edge) {
    return Math.max(0, edge == 0 ? options.buckets().fromMs() : options.buckets().endMs(edge - 1));
  }

  private long count(int bucket) {
    return offset(bucket + 1) - offset(bucket);
  }

  private long offset(int edge) {
    return clamp(edges[edge].offset());
  }

  private long clamp(long offset) {
    return Math.max(range.startOffset(), Math.min(range.endOffset(), offset));
  }
}
