package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.LogBounds;
import io.whence.model.OffsetResolution;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import io.whence.model.Resolution;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.UnreadRecords;
import io.whence.model.WindowResolution;
import io.whence.remote.Bounded;
import io.whence.remote.UnreadCache;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One request's view of a partition at one isolation level. A record is <i>visible</i> if a
 * consumer at that isolation level can read it. The <i>scan budget</i> limits how much data the
 * request may fetch from brokers for offsets that are not indexed locally. A {@link Bounded} result
 * may be inexact, because the scan can stop early, for example when it reaches that budget.
 *
 * <p>A method throws {@link io.whence.remote.ResponsePending} if it must wait for a broker or
 * another Whence node. Methods may read files. Not thread-safe.
 */
public interface LogView {
  /** Returns the local snapshot, if the view uses one. */
  Optional<LogSnapshot> snapshot();

  /**
   * For a view without a local snapshot, returns how long ago its data was last known to be up to
   * date with the partition leader.
   */
  default long remoteStalenessMs() {
    return 0;
  }

  LogBounds bounds();

  /** Counts the indexed records without a timestamp, at read_uncommitted. */
  default long untimedCount() {
    return snapshot().map(LogSnapshot::untimedCount).orElse(0L);
  }

  Bounded<Resolution> resolve(Position position);

  Bounded<WindowResolution> resolveWindow(PartitionResolver resolver, TimeWindow window);

  /** Requests what {@link #mayHaveRecordIn} needs. Call it before the partition's other lookups. */
  void prepareRecordCheck(TimeWindow window);

  /** Returns false if no record from this offset on is in the window. Uses no scan budget. */
  boolean mayHaveRecordIn(TimeWindow window, long fromOffset);

  OffsetResolution resolveOffset(PartitionResolver resolver, long offset);

  /**
   * Counts the indexed records in each time bucket. No records are fetched from the leader. If
   * there is no local replica, only the log bounds are requested from the leader.
   */
  Histogram histogram(TimeBuckets buckets);

  /** Returns the first visible record at or after an offset. */
  Optional<RecordStamp> recordAt(long offset);

  /**
   * Counts the visible records of {@code [from, to)}. Returns empty if counting would exceed the
   * scan budget.
   */
  OptionalLong countRecords(long from, long to);

  /**
   * Summarizes the timestamps of {@code [from, to)}. Throws if reading the records would exceed the
   * scan budget.
   */
  RecordTimes summarizeTimestamps(long from, long to);

  /**
   * Summarizes the records that a consumer positioned at offset {@code from} has not read yet. The
   * count is omitted if it would exceed the scan budget.
   */
  UnreadRecords summarizeUnread(long from);

  /**
   * Like {@link #summarizeUnread(long)}, but uses the given cache if the records must be fetched
   * from brokers.
   */
  default UnreadRecords summarizeUnread(long from, UnreadCache.@Nullable View cache) {
    return summarizeUnread(from);
  }

  /** Returns the end offset of a leader epoch, or empty if no replica has that information. */
  OptionalLong epochEndOffset(int leaderEpoch);
}
