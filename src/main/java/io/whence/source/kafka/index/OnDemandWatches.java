package io.whence.source.kafka.index;

import io.whence.log.LogWatch;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.KafkaPartition;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The open watches (subscriptions to new records) of a source that indexes topics on demand. Each
 * watch keeps its topic indexed, and is registered with its partition's replica while that replica
 * exists. Thread-safe; only the indexer calls {@link #update}.
 */
final class OnDemandWatches {
  private static final LogWatch DETACHED = () -> {};
  private static final LogWatch CLOSED = () -> {};

  private final Set<Watch> openWatches = ConcurrentHashMap.newKeySet();

  private static final class Watch {
    private final KafkaPartition id;
    private final long targetMs;
    private final Runnable listener;
    private final AtomicReference<LogWatch> registration = new AtomicReference<>(DETACHED);
    private @Nullable FollowedPartition replica;

    Watch(KafkaPartition id, long targetMs, Runnable listener) {
      this.id = id;
      this.targetMs = targetMs;
      this.listener = listener;
    }

    /**
     * Registers the watch with the partition's current replica, and returns whether it differs from
     * the replica that the watch was registered with before.
     */
    boolean attach(FollowedTopic topic) {
      int partitionNumber = id.partition().partition();
      if (!topic.hasReplica(partitionNumber) || topic.partition(partitionNumber).equals(replica)) {
        return false;
      }
      replica = topic.partition(partitionNumber);
      LogWatch added = replica.log().watch(targetMs, listener);
      LogWatch replaced = registration.getAndUpdate(old -> old == CLOSED ? CLOSED : added);
      (replaced == CLOSED ? added : replaced).close();
      return true;
    }
  }

  LogWatch add(FollowedTopic topic, int partition, long targetMs, Runnable listener) {
    Watch watch = new Watch(topic.partitionIdentifier(partition), targetMs, listener);
    watch.attach(topic);
    openWatches.add(watch);
    return () -> {
      openWatches.remove(watch);
      watch.registration.getAndSet(CLOSED).close();
    };
  }

  /**
   * Moves watches to their new replicas, and notifies the watches whose partition was deleted or
   * assigned to another node.
   */
  void update(Indexer.Topics topics, IndexDemand requestedIndexes, QueryTracker queries) {
    for (Watch watch : openWatches) {
      TopicPartition topicPartition = watch.id.partition();
      Optional<FollowedTopic> found =
          topics
              .find(topicPartition.topic())
              .filter(topic -> topic.id().equals(watch.id.topicId()));
      if (found.isEmpty()
          || !(found.get().hasReplica(topicPartition.partition())
              || topics.owns(watch.id.topicId(), topicPartition.partition()))) {
        openWatches.remove(watch);
        watch.listener.run();
        continue;
      }
      if (!requestedIndexes.covers(watch.id.topicId(), watch.targetMs)) {
        queries.request(found.get(), watch.targetMs); // The index was dropped, so request it again.
      }
      // An open watch counts as a query, which keeps the index from expiring.
      queries.recordQuery(found.get(), false);
      if (watch.attach(found.get())) {
        watch.listener.run();
      }
    }
  }
}
