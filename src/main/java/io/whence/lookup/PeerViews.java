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
 * One request's access to the replicas on other nodes. The defaults describe a node without peers.
 * Thread safety: one thread at a time.
 */
public interface PeerViews {
  PeerViews NONE = new PeerViews() {};

  /**
   * Returns a view whose lookups suspend until {@link #exchange}. The peer confirms the log end.
   * Returns empty once it is known that no peer can serve the partition.
   */
  default Optional<LogView> view(
      PartitionReads reads, TopicPartition partition, IsolationLevel isolation) {
    return Optional.empty();
  }

  /** Returns the {@link PartitionLogs#compactionCheckAgeMs} that a partition's peer reported. */
  default long compactionCheckAgeMs(PartitionReads reads, TopicPartition partition) {
    return PartitionLogs.NO_AGE;
  }

  /** Returns the round trip that suspended lookups need, if any. */
  default Optional<Uni<Void>> exchange(BrokerWait wait) {
    return Optional.empty();
  }

  /**
   * Returns whether a peer lost a pinned snapshot that this request had already read. If so, all
   * views are discarded, and the caller can repeat its work on new ones.
   */
  default boolean restartIfLost() {
    return false;
  }

  /** Passes {@link LogSource#requestIndex} to every node. */
  default void requestIndex(LogSource source, String topic, long fromMs) {
    source.requestIndex(topic, fromMs);
  }
}
