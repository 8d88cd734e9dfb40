package io.whence.service.topic;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.cluster.Member;
import io.whence.lookup.PartitionLookups;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallScope;
import io.whence.service.peer.PeerMethod;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import io.whence.source.OnDemandIndex;
import io.whence.v1.DropIndexRequest;
import io.whence.v1.DropIndexResponse;
import io.whence.v1.StartIndexRequest;
import io.whence.v1.StartIndexResponse;
import io.whence.v1.TopicIndex;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Handles StartIndex and DropIndex, which create and delete a topic's timestamp index in a source
 * that indexes topics on demand. Each request is applied on this node and then on the other Whence
 * nodes. Both requests are idempotent.
 */
public final class IndexHandlers {
  public static final PeerMethod<StartIndexRequest, Empty> PEER_START =
      new PeerMethod<>(
          "PeerStartIndex", StartIndexRequest.getDefaultInstance(), Empty.getDefaultInstance());
  public static final PeerMethod<DropIndexRequest, Empty> PEER_DROP =
      new PeerMethod<>(
          "PeerDropIndex", DropIndexRequest.getDefaultInstance(), Empty.getDefaultInstance());

  private IndexHandlers() {}

  public static Uni<StartIndexResponse> start(StartIndexRequest request, CallScope scope) {
    requireTime(request.getFromMs(), "from_ms");
    LogSource source = scope.source(request.getSource());
    String topic = request.getTopic();
    return applyLocally(source, topic, scope, index -> index.start(topic, request.getFromMs()))
        .chain(() -> forwardToPeers(source, PEER_START, request, scope))
        .replaceWith(
            () ->
                StartIndexResponse.newBuilder()
                    .setTopic(TopicHandlers.summary(source, source.topic(topic)))
                    .setIndex(describe(index(source).state(topic)))
                    .build());
  }

  public static Uni<DropIndexResponse> drop(DropIndexRequest request, CallScope scope) {
    LogSource source = scope.source(request.getSource());
    String topic = request.getTopic();
    return applyLocally(source, topic, scope, index -> index.drop(topic))
        .chain(() -> forwardToPeers(source, PEER_DROP, request, scope))
        .replaceWith(
            () ->
                DropIndexResponse.newBuilder()
                    .setTopic(TopicHandlers.summary(source, source.topic(topic)))
                    .build());
  }

  /**
   * Handles {@link #PEER_START}. A call from a peer can access only one source, which the empty
   * source name selects.
   */
  public static Uni<Empty> startForPeer(StartIndexRequest request, CallScope scope) {
    String topic = request.getTopic();
    return applyLocally(
            scope.source(""), topic, scope, index -> index.start(topic, request.getFromMs()))
        .replaceWith(Empty.getDefaultInstance());
  }

  /** Handles {@link #PEER_DROP}. */
  public static Uni<Empty> dropForPeer(DropIndexRequest request, CallScope scope) {
    String topic = request.getTopic();
    return applyLocally(scope.source(""), topic, scope, index -> index.drop(topic))
        .replaceWith(Empty.getDefaultInstance());
  }

  static void requireTime(long epochMs, String field) {
    if (epochMs < 0) {
      throw BadRequests.invalid(
          FieldPath.of(field),
          epochMs,
          "is negative; specify epoch milliseconds, or leave it unset");
    }
  }

  private static Uni<Void> applyLocally(
      LogSource source, String topic, CallScope scope, Consumer<OnDemandIndex> change) {
    if (topic.isEmpty()) {
      throw BadRequests.missing(FieldPath.of("topic"), "specify a topic name");
    }
    scope.access().require(Permission.ADMIN, Resource.topic(source.name(), topic));
    OnDemandIndex index = index(source);
    return PartitionLookups.checkTopics(
            source, MetadataCheck.IF_REACHABLE, List.of(topic), scope.brokerWait())
        .invoke(() -> change.accept(index));
  }

  private static OnDemandIndex index(LogSource source) {
    return source
        .indexing()
        .onDemandIndex()
        .orElseThrow(
            () ->
                WhenceException.of(
                    ErrorReason.UNSUPPORTED,
                    "source '"
                        + source.name()
                        + "' does not index on demand; use a server whose Kafka source has"
                        + " start=on-demand",
                    "source",
                    source.name()));
  }

  private static <Q extends Message> Uni<Void> forwardToPeers(
      LogSource source, PeerMethod<Q, Empty> method, Q request, CallScope scope) {
    Map<Member, Q> requests = new HashMap<>();
    scope
        .peers()
        .cluster(source)
        .ifPresent(
            cluster ->
                scope
                    .peers()
                    .remotePeers(source, cluster.members())
                    .forEach(peer -> requests.put(peer.member(), request)));
    return requests.isEmpty()
        ? Uni.createFrom().voidItem()
        : PeerReply.gather(scope, source, method, requests)
            .invoke(replies -> requireAllSucceeded(source, replies))
            .replaceWithVoid();
  }

  private static void requireAllSucceeded(LogSource source, Map<Member, PeerReply<Empty>> replies) {
    String problems =
        replies.entrySet().stream()
            .filter(reply -> !reply.getValue().problem().isEmpty())
            .map(reply -> reply.getKey().id() + ": " + reply.getValue().problem())
            .sorted()
            .collect(Collectors.joining("; "));
    if (!problems.isEmpty()) {
      throw WhenceException.of(
          ErrorReason.NOT_READY,
          "the index changed on this node, but other nodes did not acknowledge the change; retry once they are"
              + " reachable and upgraded ("
              + problems
              + ")",
          "source",
          source.name());
    }
  }

  static TopicIndex.Builder describe(OnDemandIndex.State state) {
    TopicIndex.Builder index =
        TopicIndex.newBuilder()
            .setStarted(state.started())
            .setPinned(state.pinned())
            .setMaxBackfillBytes(state.maxBackfillBytes());
    state.fromMs().ifPresent(index::setFromMs);
    state.expiresMs().ifPresent(index::setExpiresMs);
    return index;
  }
}
