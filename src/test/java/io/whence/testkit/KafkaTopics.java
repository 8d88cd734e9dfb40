package io.whence.testkit;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Creates topics and waits until every partition's leader responds. A topic appears in metadata
 * before its leaders are ready. A leader can then reject a producer's first batch and accept its
 * second, after which the first never succeeds (KAFKA-15591).
 */
public final class KafkaTopics {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private KafkaTopics() {}

  /** Creates a topic whose partitions have one replica each, and returns its id. */
  public static Uuid create(Admin admin, String name, int partitions) {
    return create(admin, new NewTopic(name, partitions, (short) 1)).get(name);
  }

  /**
   * Creates topics.
   *
   * @return their IDs by name
   * @throws IllegalStateException if creation fails or a partition has no leader in time
   */
  public static Map<String, Uuid> create(Admin admin, NewTopic... topics) {
    return create(admin, Arrays.asList(topics));
  }

  /** Like {@link #create(Admin, NewTopic...)}. */
  public static Map<String, Uuid> create(Admin admin, Collection<NewTopic> topics) {
    CreateTopicsResult created = admin.createTopics(topics);
    get(created.all());
    Map<String, Uuid> ids = new HashMap<>();
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (String name : created.values().keySet()) {
      ids.put(name, get(created.topicId(name)));
      for (int i = 0; i < get(created.numPartitions(name)); i++) {
        ends.put(new TopicPartition(name, i), OffsetSpec.latest());
      }
    }
    await().atMost(LIMIT).until(() -> hasLeaders(admin, ends));
    return Map.copyOf(ids);
  }

  /** Raises a topic's partition count, and waits until every partition has a leader. */
  public static void grow(Admin admin, String topic, int partitions) {
    get(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all());
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      ends.put(new TopicPartition(topic, i), OffsetSpec.latest());
    }
    await().atMost(LIMIT).ignoreExceptions().until(() -> hasLeaders(admin, ends));
  }

  private static boolean hasLeaders(Admin admin, Map<TopicPartition, OffsetSpec> ends)
      throws InterruptedException {
    try {
      admin.listOffsets(ends).all().get();
      return true;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return false; // The admin client retries all other errors itself.
      }
      throw new IllegalStateException("ListOffsets failed for the new topics", e);
    }
  }

  private static <T> T get(KafkaFuture<T> future) {
    try {
      return future.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while creating topics", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("could not create topics", e);
    }
  }
}
