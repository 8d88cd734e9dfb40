package io.whence.source.kafka.index;

import io.whence.log.LogWatch;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.KafkaPartition;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Holds the watches of an on-demand topic until its replicas exist. Thread-safe. */
final class PendingWatches {
  private static final LogWatch CLOSED = () -> {};

  private final Set<Pending> pending = ConcurrentHashMap.newKeySet();

  private record Pending(
      KafkaPartition id,
      long targetMs,
      Runnable listener,
      AtomicReference<@Nullable LogWatch> attached) {}

  LogWatch add(KafkaPartition partition, long targetMs, Runnable listener) {
    Pending watch = new Pending(partition, targetMs, listener, new AtomicReference<>());
    pending.add(watch);
    return () -> {
      pending.remove(watch);
      LogWatch attached = watch.attached().getAndSet(CLOSED);
      if (attached != null) {
        attached.close();
      }
    };
  }

  /**
   * Moves watches to their new replicas, and notifies those whose partition was deleted or moved.
   */
  void attach(Indexer.Topics topics) {
    for (Pending watch : pending) {
      TopicPartition name = watch.id().partition();
      Optional<FollowedTopic> topic =
          topics.find(name.topic()).filter(found -> found.id().equals(watch.id().topicId()));
      if (topic.isPresent() && topic.get().hosts(name.partition())) {
        LogWatch attached =
            topic.get().partition(name.partition()).log().watch(watch.targetMs(), watch.listener());
        if (!watch.attached().compareAndSet(null, attached)) {
          attached.close();
        }
      } else if (topic.isPresent() && topics.owns(topic.get().id(), name.partition())) {
        continue;
      }
      pending.remove(watch);
      watch.listener().run();
    }
  }
}
