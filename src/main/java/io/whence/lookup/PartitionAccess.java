package io.whence.lookup;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.remote.RemoteSearch;
import io.whence.resolve.LogView;

/**
 * Gives a {@link Search} access to its partition. Only {@link PartitionLookups} creates instances,
 * so no search can bypass the check that the replica has reached the leader's log end. Not
 * thread-safe.
 */
public final class PartitionAccess {
  private final LogViews views;
  private final TopicPartition partition;
  private final IsolationLevel isolation;
  private final boolean needsLogEnd;

  PartitionAccess(
      LogViews views, TopicPartition partition, IsolationLevel isolation, boolean needsLogEnd) {
    this.views = views;
    this.partition = partition;
    this.isolation = isolation;
    this.needsLogEnd = needsLogEnd;
  }

  /**
   * Returns a view of the log at the request's isolation level, backed by the local replica,
   * another Whence node or the brokers.
   */
  public LogView view() {
    return view(isolation);
  }

  public LogView view(IsolationLevel level) {
    if (needsLogEnd) {
      views.requireConfirmed(partition);
    }
    return views.view(partition, level);
  }

  /**
   * Returns a snapshot of the local replica, for a search that must not query other Whence nodes or
   * the brokers.
   */
  public LogSnapshot replica() {
    views.reads().requireNoFailure(partition);
    return views.reads().snapshot(partition);
  }

  /**
   * Returns an object that searches the whole log on the partition leader. It is used for positions
   * that only a broker can resolve, such as tiered storage offsets.
   */
  public RemoteSearch leader() {
    return views.leader(partition, isolation);
  }

  /**
   * Returns the time since the view was last known to be in sync with the leader, or 0 if it is
   * read entirely from the leader.
   */
  public long stalenessMs() {
    LogView view = view();
    return view.snapshot().isEmpty()
        ? view.remoteStalenessMs()
        : topic().stalenessMs(partition.partition());
  }

  /**
   * Returns the time since the replica was last checked for records removed by compaction. See
   * {@link io.whence.source.PartitionLogs#compactionCheckAgeMs}.
   */
  public long compactionCheckAgeMs() {
    return view().snapshot().isEmpty()
        ? views.peerCompactionCheckAgeMs(partition)
        : topic().compactionCheckAgeMs(partition.partition());
  }

  private TopicReads topic() {
    return views.reads().topic(partition.topic());
  }
}
