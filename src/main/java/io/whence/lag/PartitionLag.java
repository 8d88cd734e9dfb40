package io.whence.lag;

import io.whence.commit.CommittedOffset;
import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TopicId;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.remote.RemoteSearch;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A group's lag in one partition. No lag value is ever negative. Immutable.
 *
 * @param committed the offset of the next record to read; negative if there is no committed offset
 * @param logBounds the bounds that the lag was computed from; null if no log was read
 * @param unread a summary of the unread records; it describes no records if the lag is unknown
 * @param nowMs the time at which the age of the first unread record is measured, in epoch
 *     milliseconds
 * @param topicId the ID of the log's topic; null if unknown
 * @param fetchError the error that prevented fetching the first unread record; null if there was
 *     none
 * @param segmentAgeMs an upper bound on the age by which retention judges the first unread record,
 *     from its predecessor; empty if that was not read
 */
public record PartitionLag(
    LagStatus status,
    long committed,
    @Nullable LogBounds logBounds,
    UnreadRecords unread,
    long nowMs,
    @Nullable TopicId topicId,
    @Nullable WhenceException fetchError,
    OptionalLong segmentAgeMs) {

  /** A known lag requires a committed offset and log bounds. */
  public PartitionLag {
    if (status.isKnown() && (committed < 0 || logBounds == null)) {
      throw new IllegalArgumentException(status + " with offset " + committed + " in " + logBounds);
    }
  }

  public PartitionLag(
      LagStatus status,
      long committed,
      @Nullable LogBounds logBounds,
      UnreadRecords unread,
      long nowMs) {
    this(status, committed, logBounds, unread, nowMs, null, null);
  }

  public PartitionLag(
      LagStatus status,
      long committed,
      @Nullable LogBounds logBounds,
      UnreadRecords unread,
      long nowMs,
      @Nullable TopicId topicId,
      @Nullable WhenceException fetchError) {
    this(status, committed, logBounds, unread, nowMs, topicId, fetchError, none());
  }

  PartitionLag withSegmentAgeMs(long ageMs) {
    return new PartitionLag(
        status, committed, logBounds, unread, nowMs, topicId, fetchError, OptionalLong.of(ageMs));
  }

  /** Returns an unknown lag, with {@code status} as the reason. */
  public static PartitionLag none(LagStatus status, Optional<CommittedOffset> committed) {
    return new PartitionLag(
        status,
        committed.map(CommittedOffset::nextOffset).orElse(-1L),
        null,
        UnreadRecords.NONE,
        0);
  }

  public OptionalLong committedOffset() {
    return committed < 0 ? OptionalLong.empty() : OptionalLong.of(committed);
  }

  public Optional<LogBounds> bounds() {
    return Optional.ofNullable(logBounds);
  }

  /**
   * Returns the log end offset minus the committed offset. If the committed offset is below the log
   * start offset, the log start offset is used instead. The result includes offset gaps and
   * transaction markers. Empty if the lag is unknown.
   */
  public OptionalLong offsetLag() {
    return ifKnown(
        logBounds == null
            ? 0
            : Math.max(0, logBounds.endOffset() - Math.max(committed, logBounds.logStartOffset())));
  }

  /**
   * If the group has no committed offset, returns the number of offsets in the log; otherwise
   * empty.
   */
  public OptionalLong backlogOffsets() {
    return logBounds != null && status == LagStatus.NO_OFFSET
        ? OptionalLong.of(logBounds.endOffset() - logBounds.logStartOffset())
        : none();
  }

  /** Returns whether only the offset lag is known, because Kafka denied the Fetch request. */
  public boolean lacksReadAcl() {
    return fetchError != null && RemoteSearch.isReadDenied(fetchError);
  }

  /**
   * Returns the number of unread records; empty if the lag is unknown or the records were not
   * counted.
   */
  public OptionalLong recordLag() {
    return unread.recordCount() == UnreadRecords.UNCOUNTED ? none() : ifKnown(unread.recordCount());
  }

  /** Returns the first unread record; empty if there is none or the lag is unknown. */
  public Optional<RecordStamp> nextUnread() {
    return unread.firstRecord();
  }

  /**
   * Returns the time lag, which is the age of the first unread record. Returns 0 if there is no
   * unread record or its timestamp is in the future. Returns empty if the record has no timestamp
   * or the lag is unknown.
   */
  public OptionalLong timeLagMs() {
    RecordStamp next = unread.first();
    if (next == null) {
      return unread.recordCount() == 0 ? ifKnown(0) : none();
    }
    return next.hasTimestamp() ? ifKnown(Math.max(0, nowMs - next.timestampMs())) : none();
  }

  /** Returns whether the offset lag is known but the age of the first unread record is not. */
  boolean isTimeLagUnknown() {
    return status.isKnown() && timeLagMs().isEmpty();
  }

  /** Returns the greatest age by which retention may judge the first unread record. */
  OptionalLong retentionAgeMs() {
    OptionalLong ageMs = timeLagMs();
    return ageMs.isPresent() && segmentAgeMs.isPresent()
        ? OptionalLong.of(Math.min(ageMs.getAsLong(), segmentAgeMs.getAsLong()))
        : ageMs;
  }

  /**
   * Returns whether the only unread offset could not be fetched. Many consumers never commit past a
   * trailing transaction marker.
   */
  boolean mayBeMarker() {
    return fetchError != null && offsetLag().orElse(0) == 1;
  }

  /**
   * Returns the time span of the unread records: their largest timestamp minus the timestamp of the
   * first unread record. Returns 0 if there is no unread record. Returns empty if the first unread
   * record has no timestamp or the lag is unknown.
   */
  public OptionalLong spanMs() {
    RecordStamp next = unread.first();
    if (next == null) {
      return unread.recordCount() == 0 ? ifKnown(0) : none();
    }
    return next.hasTimestamp() && unread.maxTimestampMs() >= 0
        ? ifKnown(unread.maxTimestampMs() - next.timestampMs())
        : none();
  }

  /** Returns whether the first unread record's timestamp is after {@link #nowMs}. */
  public boolean isFutureTimestamp() {
    RecordStamp next = unread.first();
    return next != null && next.timestampMs() > nowMs;
  }

  /** Returns how far the committed offset is below the log start; empty if it is not. */
  public OptionalLong lostOffsets() {
    return logBounds != null && status == LagStatus.BELOW_START
        ? OptionalLong.of(logBounds.logStartOffset() - committed)
        : none();
  }

  /** Returns how far the committed offset is beyond the log end; empty if it is not. */
  public OptionalLong aheadBy() {
    return logBounds != null && status == LagStatus.AHEAD_OF_END
        ? OptionalLong.of(committed - logBounds.endOffset())
        : none();
  }

  private OptionalLong ifKnown(long value) {
    return status.isKnown() ? OptionalLong.of(value) : none();
  }

  private static OptionalLong none() {
    return OptionalLong.empty();
  }
}
