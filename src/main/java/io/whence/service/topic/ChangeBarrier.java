package io.whence.service.topic;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.whence.model.KafkaWait;
import io.whence.model.TopicId;
import io.whence.model.TopicName;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallScope;
import io.whence.service.peer.PeerMethod;
import io.whence.source.LogSource;
import io.whence.source.TopicChange;
import io.whence.v1.TopicSummary;
import io.whence.v1.TrimLogResponse;
import io.whence.v1.TrimResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Delays the response to a topic change (topic creation, topic deletion or record deletion) until
 * every reachable Whence node has applied the change. The change is already durable, so a node that
 * does not respond cannot fail the call; that node discovers the change in its next metadata
 * refresh.
 *
 * @param <Q> the message that describes the change
 */
public record ChangeBarrier<Q extends Message>(
    PeerMethod<Q, Empty> method, Function<Q, TopicChange> decode) {
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  public static final ChangeBarrier<TopicSummary> CREATED =
      of("PeerTopicCreated", TopicSummary.getDefaultInstance(), ChangeBarrier::created);
  public static final ChangeBarrier<TopicSummary> DELETED =
      of("PeerTopicDeleted", TopicSummary.getDefaultInstance(), ChangeBarrier::deleted);
  public static final ChangeBarrier<TrimLogResponse> TRIMMED =
      of("PeerLogsTrimmed", TrimLogResponse.getDefaultInstance(), ChangeBarrier::trimmed);

  private static <Q extends Message> ChangeBarrier<Q> of(
      String name, Q prototype, Function<Q, TopicChange> decode) {
    return new ChangeBarrier<>(
        new PeerMethod<>(name, prototype, Empty.getDefaultInstance()), decode);
  }

  /** Handles the notification from the node that made the change. */
  public Empty receive(Q change, CallScope scope) {
    // The scope of a call from a peer contains only one source, which the empty name selects.
    await(change, scope.source(""), scope);
    return Empty.getDefaultInstance();
  }

  /**
   * Blocks until this node and its peers have applied the change. Peers are notified even if the
   * client has cancelled.
   */
  void await(Q change, LogSource source, CallScope scope) {
    if (!source.isFollower()) {
      return;
    }
    CompletableFuture<?>[] peerResponses =
        scope.peers().cluster(source).stream()
            .flatMap(
                cluster ->
                    cluster.members().stream()
                        .filter(member -> !member.id().equals(cluster.self().id())))
            .map(
                member ->
                    scope
                        .peers()
                        .peer(source, member)
                        .call(method, change, MAX_WAIT)
                        .handle((response, failure) -> true))
            .toArray(CompletableFuture<?>[]::new);
    try (KafkaWait unused = beginWait()) {
      source.replication().awaitChange(decode.apply(change), MAX_WAIT);
      CompletableFuture.allOf(peerResponses).join();
    }
  }

  /** Notifies the worker pool that this thread will block, so that it can run another task. */
  private static @Nullable KafkaWait beginWait() {
    try {
      return KafkaWait.begin();
    } catch (WhenceException overloaded) {
      // Too many workers are already waiting for Kafka. Wait anyway, without letting the worker
      // pool
      // run another task in the meantime, because a completed write must not be reported as
      // rejected.
      return null;
    }
  }

  private static TopicChange created(TopicSummary topic) {
    TopicName.requireValid(topic.getTopic());
    return new TopicChange.Created(
        topic.getTopic(), TopicId.parse(topic.getTopicId()), topic.getPartitionCount());
  }

  private static TopicChange deleted(TopicSummary topic) {
    return new TopicChange.Deleted(topic.getTopic(), TopicId.parse(topic.getTopicId()));
  }

  private static TopicChange trimmed(TrimLogResponse response) {
    return new TopicChange.Trimmed(
        response.getResultsList().stream()
            .filter(TrimResult::hasLogStartOffset)
            .collect(
                Collectors.toMap(
                    result -> new TopicPartition(result.getTopic(), result.getPartition()),
                    TrimResult::getLogStartOffset,
                    Math::max)));
  }
}
