package io.whence.source.kafka.replica;

import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the responses of partition leaders after the caller has finished waiting for them. A
 * response that is still pending is treated as timed out.
 */
public final class LeaderResponses {
  private LeaderResponses() {}

  /** Returns the response to the Kafka request named {@code api}, or throws a partition error. */
  static <T> T get(KafkaPartition partition, String api, @Nullable CompletableFuture<T> response) {
    if (!Objects.requireNonNull(response, api).isDone()) {
      throw timedOut(partition, api);
    }
    try {
      return response.join();
    } catch (CompletionException e) {
      throw failed(partition, api, e);
    }
  }

  static WhenceException timedOut(KafkaPartition partition, String api) {
    return partition.failure(
        ErrorReason.LEADER_UNAVAILABLE,
        "received no " + api + " response in time; check the broker and retry");
  }

  static WhenceException failed(KafkaPartition partition, String api, Throwable cause) {
    if (cause instanceof TimeoutException || cause.getCause() instanceof TimeoutException) {
      return timedOut(partition, api);
    }
    KafkaFault fault = KafkaFault.of(cause);
    return partition.failure(
        fault.reason(), "could not be queried with " + api + ": " + fault.message());
  }

  /**
   * Throws {@code STALE_TOPIC} if the topic was recreated. The caller must request {@code ids}
   * after all of its requests that identify the topic by name. Topic IDs are never reused, so an
   * unchanged ID proves that those earlier requests were served by the expected topic.
   */
  public static void requireSameTopic(
      KafkaPartition partition, Map<String, CompletableFuture<TopicId>> ids) {
    String topic = partition.partition().topic();
    TopicId current = get(partition, "DescribeTopics", ids.get(topic));
    if (!current.equals(partition.topicId())) {
      throw WhenceException.of(
          ErrorReason.STALE_TOPIC,
          "topic '"
              + topic
              + "' was recreated and the new topic is not replicated yet; retry shortly",
          "topic",
          topic,
          "topic_id",
          current);
    }
  }
}
