package io.whence.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.PartitionLogs;
import java.util.Optional;

/**
 * Gives one request access to the replicas on peers (the other nodes of a Whence cluster). The
 * default methods implement a node without peers. Not thread-safe.
 */
public interface PeerViews {
  PeerViews NONE = new PeerViews() {};

  /**
   * Returns a view whose lookups are suspended until {@link #exchange} has fetched their results.
   * The peer checks that its replica has reached the leader's log end. Returns empty once it is
   * known that no peer can serve the partition.
   */
  default Optional<LogView> view(
      PartitionReads reads, TopicPartition partition, IsolationLevel isolation) {
    return Optional.empty();
  }

  /** Returns the {@link PartitionLogs#compactionCheckAgeMs} that a partition's peer reported. */
  default long compactionCheckAgeMs(PartitionReads reads, TopicPartition partition) {
    return PartitionLogs.NO_AGE;
  }

  /**
   * Returns an operation that sends the queued requests to the peers and awaits their responses;
   * empty if no request is queued.
   */
  default Optional<Uni<Void>> exchange(BrokerWait wait) {
    return Optional.empty();
  }

  /**
   * Returns whether a peer no longer has a snapshot that it was holding for this request and that
   * the request had already read. If so, all views are discarded, and the caller can repeat its
   * work on new ones.
   */
  default boolean restartIfLost() {
    return false;
  }

  /** Passes {@link LogSource#requestIndex} to every node. */
  default void requestIndex(LogSource source, String topic, long fromMs) {
    source.requestIndex(topic, fromMs);
  }
}
