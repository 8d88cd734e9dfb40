package io.whence.kafka.connection;

import com.google.common.cache.Cache;
import com.google.common.collect.Maps;
import io.whence.model.HeapShare;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.jspecify.annotations.Nullable;

/**
 * Describes topics in one round trip where it can. By name, the admin client needs DescribeCluster
 * and then a request per 2,000 partitions, but by ID only one Metadata request. This class
 * therefore tries the last known IDs first, and asks by name for those that fail. Thread-safe.
 */
public final class TopicDescriber {
  private final Supplier<Admin> admin;
  private final Cache<String, Uuid> lastIds =
      HeapShare.TOPIC_METADATA.<String, Uuid>cache(1, (name, id) -> 140 + name.length()).build();

  TopicDescriber(Supplier<Admin> admin) {
    this.admin = admin;
  }

  /** Records the ID that a topic probably has. */
  public void remember(String name, Uuid id) {
    if (!Uuid.ZERO_UUID.equals(id)) {
      lastIds.put(name, id);
    }
  }

  /** Returns what {@link Admin#describeTopics} returns for these names. Does not block. */
  public Map<String, KafkaFuture<TopicDescription>> describe(
      Collection<String> names, DescribeTopicsOptions options) {
    Admin client = admin.get();
    Map<String, KafkaFutureImpl<TopicDescription>> results =
        Maps.toMap(names, name -> new KafkaFutureImpl<>());
    Map<String, Uuid> ids = lastIds.getAllPresent(names);
    if (ids.isEmpty() || ids.size() < results.size()) {
      describeByName(client, results, options);
    } else {
      var responses =
          client.describeTopics(TopicCollection.ofTopicIds(ids.values()), options).topicIdValues();
      List<KafkaFuture<?>> attempts = new ArrayList<>();
      results.forEach(
          (name, result) ->
              attempts.add(
                  Objects.requireNonNull(responses.get(ids.get(name)))
                      .whenComplete(
                          (topic, failure) -> completeIfConclusive(name, result, topic, failure))));
      var unused =
          KafkaFuture.allOf(attempts.toArray(KafkaFuture<?>[]::new))
              .whenComplete(
                  (done, failure) ->
                      describeByName(
                          client,
                          Map.copyOf(Maps.filterValues(results, result -> !result.isDone())),
                          options));
    }
    return Map.copyOf(results);
  }

  /**
   * Other failures can mean that the topic was recreated, or that the broker predates Kafka 3.1.
   */
  private static void completeIfConclusive(
      String name,
      KafkaFutureImpl<TopicDescription> result,
      @Nullable TopicDescription topic,
      @Nullable Throwable failure) {
    if (topic != null && name.equals(topic.name())) {
      result.complete(topic);
    } else if (failure instanceof TimeoutException || failure instanceof AuthenticationException) {
      result.completeExceptionally(failure);
    }
  }

  private void describeByName(
      Admin client,
      Map<String, KafkaFutureImpl<TopicDescription>> results,
      DescribeTopicsOptions options) {
    if (results.isEmpty()) {
      return;
    }
    lastIds.invalidateAll(results.keySet());
    var responses = client.describeTopics(results.keySet(), options).topicNameValues();
    results.forEach(
        (name, result) -> {
          var unused =
              Objects.requireNonNull(responses.get(name))
                  .whenComplete(
                      (topic, failure) -> {
                        if (failure == null) {
                          remember(name, topic.topicId());
                          result.complete(topic);
                        } else {
                          result.completeExceptionally(failure);
                        }
                      });
        });
  }
}
