package io.whence.lag;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.commit.FetchedGroups;
import io.whence.commit.GroupOffsets;
import io.whence.model.LogBounds;
import io.whence.model.ReadErrors;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.remote.RemoteSearch;
import io.whence.remote.UnreadCache;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Computes a group's lag in a partition from the committed offset and the records alone, without
 * sampling or interpolation. It reads files, so it must not run on an event loop. Thread-safe.
 */
public final class LagReader {
  private LagReader() {}

  /**
   * Computes the lag of one partition. For an exact result, the caller must read the committed
   * offset first, then the log, and then the topic ID. If the log were read first, a newer
   * committed offset could appear to be beyond the log end.
   *
   * @param topicId the ID of the log's topic, if known
   * @param nowMs the time at which the age of the next unread record is measured, in epoch
   *     milliseconds
   * @param cache for the records that must be fetched from the brokers
   * @throws WhenceException {@code DAMAGED_LOG} if a corrupt range could contain an unread record
   */
  static PartitionLag lag(
      Optional<CommittedOffset> committed,
      Optional<TopicId> topicId,
      LogView log,
      long nowMs,
      UnreadCache.@Nullable View cache) {
    if (committed.isEmpty()) {
      return new PartitionLag(LagStatus.NO_OFFSET, -1, log.bounds(), UnreadRecords.NONE, nowMs);
    }
    long offset = committed.get().nextOffset();
    // An offset committed before the topic was recreated may be within the range of the new log, so
    // only the topic ID shows that the offset is stale.
    if (committed.get().isStaleFor(topicId)) {
      return new PartitionLag(
          LagStatus.STALE_TOPIC, offset, log.bounds(), UnreadRecords.NONE, nowMs);
    }
    UnreadRecords unread = UnreadRecords.UNKNOWN;
    WhenceException recordsError = null;
    try {
      unread = log.summarizeUnread(offset, cache);
    } catch (WhenceException e) {
      if (ReadErrors.isDeletedDuringRequest(e)
          || (!RemoteSearch.isIncomplete(e) && !RemoteSearch.isReadDenied(e))) {
        throw e;
      }
      recordsError = e;
    }
    LogBounds bounds = log.bounds();
    return new PartitionLag(
        status(offset, bounds, unread),
        offset,
        bounds,
        unread,
        nowMs,
        topicId.orElse(null),
        recordsError);
  }

  /** Reads the groups that appear to have lost records again, for {@link #confirmLoss}. */
  public static Uni<FetchedGroups> readAgain(
      GroupOffsets offsets, List<String> groups, BrokerWait wait) {
    FetchedGroups none = name -> Optional.empty();
    return groups.isEmpty() ? Uni.createFrom().item(none) : offsets.fetch(groups, wait);
  }

  /**
   * A consumer that deletes the records it has committed, as Kafka Streams does, can move the log
   * start past an offset that was read earlier. It is then reported at the log start.
   *
   * @param later committed offsets that were read after the log
   */
  public static PartitionLag confirmLoss(
      PartitionLag lag, String group, TopicPartition partition, FetchedGroups later) {
    LogBounds bounds = lag.logBounds();
    if (bounds == null || lag.status() != LagStatus.BELOW_START) {
      return lag;
    }
    long start = bounds.logStartOffset();
    Optional<CommittedOffset> current = later.group(group).flatMap(each -> each.offset(partition));
    return current.isEmpty() || current.get().nextOffset() < start
        ? lag
        : new PartitionLag(
            status(start, bounds, lag.unread()),
            start,
            bounds,
            lag.unread(),
            lag.nowMs(),
            lag.topicId(),
            lag.fetchError());
  }

  private static LagStatus status(long offset, LogBounds bounds, UnreadRecords unread) {
    if (offset < bounds.logStartOffset()) {
      return LagStatus.BELOW_START;
    }
    if (offset > bounds.endOffset()) {
      return LagStatus.AHEAD_OF_END;
    }
    return unread.recordCount() == 0 ? LagStatus.CAUGHT_UP : LagStatus.BEHIND;
  }
}
