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
 * default methods provide the behavior of a node that has no peers. Not thread-safe.
 */
public interface PeerViews {
  PeerViews NONE = new PeerViews() {};

  /**
   * Returns a view of a peer's replica. A lookup in the view queues a request, and throws {@link
   * io.whence.remote.ResponsePending} until {@link #exchange} has fetched the result. The peer
   * checks that its replica has reached the leader's log end. Returns empty once it is known that
   * no peer can serve the partition.
   */
  default Optional<LogView> view(
      PartitionReads reads, TopicPartition partition, IsolationLevel isolation) {
    return Optional.empty();
  }

  /**
   * Returns the time since the peer's replica was last checked for records removed by compaction,
   * as reported by the peer. See {@link PartitionLogs#compactionCheckAgeMs}.
   */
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
   * Checks whether a peer has lost a snapshot that this request has already read from. Peers retain
   * these snapshots so that the request's results are consistent. If a snapshot was lost, discards
   * all views and returns true, so that the caller can repeat its lookups with new views.
   */
  default boolean discardViewsIfSnapshotLost() {
    return false;
  }

  /**
   * Requests that every node index a topic from the given time. See {@link LogSource#requestIndex}.
   */
  default void requestIndex(LogSource source, String topic, long fromMs) {
    source.indexing().requestIndex(topic, fromMs);
  }
}
