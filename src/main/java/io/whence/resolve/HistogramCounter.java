package io.whence.resolve;

import io.whence.log.UnfollowedHead;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.TimeBuckets;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import org.jspecify.annotations.Nullable;

/** Counts records per time bucket. Thread safety: one thread at a time. */
final class HistogramCounter implements RangeCounter {
  private final TimeBuckets buckets;
  private final long[] counts;
  private final TimelineHit first = new TimelineHit();

  HistogramCounter(TimeBuckets buckets) {
    this.buckets = buckets;
    this.counts = new long[buckets.count()];
  }

  /** Returns the counts, and marks the buckets that an unindexed head could add to. */
  Histogram result(@Nullable UnfollowedHead head, LogBounds bounds, Origin origin) {
    if (head == null
        || head.startOffset() >= bounds.endOffset()
        || !head.mayHave(Math.max(0, buckets.fromMs()))) {
      return new Histogram(counts, 0, null, bounds, origin);
    }
    return new Histogram(
        counts,
        buckets.indexOf(Math.min(head.belowMs(), buckets.toMs()) - 1) + 1,
        new OffsetRange(head.startOffset(), Math.min(head.endOffset(), bounds.endOffset())),
        bounds,
        origin);
  }

  @Override
  public boolean visitSummary(long records, long timed, long minMs, long maxMs) {
    if (timed == 0 || maxMs < buckets.fromMs() || minMs >= buckets.toMs()) {
      return true;
    }
    boolean inOneBucket =
        minMs >= buckets.fromMs() && maxMs < buckets.endMs(buckets.indexOf(minMs));
    if (inOneBucket) {
      counts[buckets.indexOf(minMs)] += timed;
    }
    return inOneBucket;
  }

  @Override
  public void visitOrdered(SegmentTimeline timeline, long startOffset, long endOffset) {
    if (!timeline.first(first) || first.timestampMs() >= buckets.toMs()) {
      return;
    }
    long fromMs = Math.max(first.timestampMs(), buckets.fromMs());
    long counted = Math.max(timeline.countBelow(startOffset), timeline.countBefore(fromMs));
    long end = timeline.countBelow(endOffset);
    for (int bucket = buckets.indexOf(fromMs); bucket < counts.length && counted < end; bucket++) {
      long upTo = Math.max(counted, Math.min(end, timeline.countBefore(buckets.endMs(bucket))));
      counts[bucket] += upTo - counted;
      counted = upTo;
    }
  }

  @Override
  public void visitRecord(RecordBatch batch, RecordCursor record) {
    long timestampMs = record.timestampMs();
    if (timestampMs >= 0 && buckets.contains(timestampMs)) {
      counts[buckets.indexOf(timestampMs)]++;
    }
  }
}
