package io.whence.service.watch;

import io.whence.cluster.Member;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.lookup.TimestampProtos;
import io.whence.service.peer.Peer;
import io.whence.service.peer.PeerMethod;
import io.whence.service.routing.PeerProtos;
import io.whence.v1.PartitionError;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;
import io.whence.v1.peer.ForwardedWatch;
import io.whence.v1.peer.TopicRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The part of a WatchTimestamp call that is forwarded to a peer (another Whence node). Thread-safe.
 */
final class PeerWatch {
  /** A partition's result, as reported by a peer. */
  record Event(PeerWatch origin, WatchTarget target, TimestampAnswer answer) {}

  private record Key(int queryIndex, int partition) {}

  private final Peer peer;
  private final Map<Key, List<WatchTarget>> targets = new HashMap<>();
  private final CompletableFuture<?> stream;

  /** Starts the streaming call to the peer. {@code listener} is called on a network thread. */
  PeerWatch(
      Peer peer,
      List<WatchTarget> forwardedTargets,
      WatchTimestampRequest clientRequest,
      Consumer<Event> listener) {
    this.peer = peer;
    // allow_unusual_time stops the peer from rejecting timestamps that are negative or do not look
    // like epoch milliseconds.
    WatchTimestampRequest.Builder request =
        WatchTimestampRequest.newBuilder()
            .setIsolationLevel(clientRequest.getIsolationLevel())
            .setAllowUnusualTime(true);
    Set<TopicRef> topics = new HashSet<>();
    for (List<WatchTarget> queryTargets :
        forwardedTargets.stream()
            .collect(Collectors.groupingBy(WatchTarget::queryIndex))
            .values()) {
      WatchTarget first = queryTargets.get(0);
      topics.add(PeerProtos.topic(first.topic().orElseThrow()));
      Map<Integer, List<WatchTarget>> byPartition =
          queryTargets.stream()
              .collect(Collectors.groupingBy(target -> target.partition().partition()));
      byPartition.forEach(
          (partition, partitionTargets) ->
              targets.put(new Key(request.getQueriesCount(), partition), partitionTargets));
      request
          .addQueriesBuilder()
          .setTopic(first.partition().topic())
          .setTime(PeerProtos.time(first.lookup().timestampMs()))
          .addAllPartitions(byPartition.keySet());
    }
    stream =
        peer.stream(
            PeerMethod.WATCH,
            ForwardedWatch.newBuilder().addAllTopics(topics).setRequest(request).build(),
            response -> onResponse(response, listener));
    var unused = stream.whenComplete((ignored, failure) -> onStreamClosed(failure, listener));
  }

  private void onStreamClosed(@Nullable Throwable failure, Consumer<Event> listener) {
    if (failure instanceof WhenceException whenceError) {
      PartitionError error = CallErrors.partitionError(whenceError);
      targets.forEach(
          (key, partitionTargets) ->
              partitionTargets.forEach(
                  target ->
                      listener.accept(
                          new Event(
                              this, target, TimestampProtos.failed(key.partition(), error)))));
    }
  }

  private void onResponse(WatchTimestampResponse response, Consumer<Event> listener) {
    if (response.hasPartition()) {
      TimestampAnswer answer = response.getPartition().getAnswer();
      Key key = new Key(response.getPartition().getQueryIndex(), answer.getPartition());
      targets
          .getOrDefault(key, List.of())
          .forEach(target -> listener.accept(new Event(this, target, answer)));
    }
  }

  Member member() {
    return peer.member();
  }

  boolean hasEnded() {
    return stream.isDone();
  }

  void cancel() {
    stream.cancel(false);
  }
}
