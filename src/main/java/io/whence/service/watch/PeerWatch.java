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

/** The part of a WatchTimestamp call that is forwarded to one other Whence node. Thread-safe. */
final class PeerWatch {
  /** A partition's result, as reported by a peer. */
  record Event(PeerWatch origin, WatchTarget target, TimestampAnswer answer) {}

  private record Key(int queryIndex, int partition) {}

  private final Peer peer;
  private final Map<Key, List<WatchTarget>> targets = new HashMap<>();
  private final CompletableFuture<?> stream;

  /** Starts the stream. {@code events} is called on a network thread. */
  PeerWatch(
      Peer peer,
      List<WatchTarget> watched,
      WatchTimestampRequest original,
      Consumer<Event> events) {
    this.peer = peer;
    WatchTimestampRequest.Builder request =
        WatchTimestampRequest.newBuilder()
            .setIsolationLevel(original.getIsolationLevel())
            .setAllowUnusualTime(true);
    Set<TopicRef> topics = new HashSet<>();
    for (List<WatchTarget> queryTargets :
        watched.stream().collect(Collectors.groupingBy(WatchTarget::queryIndex)).values()) {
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
          .setTime(PeerProtos.time(first.target().timestampMs()))
          .addAllPartitions(byPartition.keySet());
    }
    stream =
        peer.stream(
            PeerMethod.WATCH,
            ForwardedWatch.newBuilder().addAllTopics(topics).setRequest(request).build(),
            response -> onResponse(response, events));
    var unused = stream.whenComplete((ignored, failure) -> onStreamClosed(failure, events));
  }

  private void onStreamClosed(@Nullable Throwable failure, Consumer<Event> events) {
    if (failure instanceof WhenceException known) {
      PartitionError error = CallErrors.partitionError(known);
      targets.forEach(
          (key, partitionTargets) ->
              partitionTargets.forEach(
                  target ->
                      events.accept(
                          new Event(
                              this, target, TimestampProtos.failed(key.partition(), error)))));
    }
  }

  private void onResponse(WatchTimestampResponse response, Consumer<Event> events) {
    if (response.hasPartition()) {
      TimestampAnswer answer = response.getPartition().getAnswer();
      Key key = new Key(response.getPartition().getQueryIndex(), answer.getPartition());
      targets
          .getOrDefault(key, List.of())
          .forEach(target -> events.accept(new Event(this, target, answer)));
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
