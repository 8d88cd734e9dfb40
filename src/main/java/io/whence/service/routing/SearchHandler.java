package io.whence.service.routing;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.CombinedView;
import io.whence.resolve.LogView;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallScope;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.Target;
import io.whence.service.request.TimePoints;
import io.whence.source.PartitionReads;
import io.whence.v1.peer.LogSearch;
import io.whence.v1.peer.LogSearch.Kind;
import io.whence.v1.peer.PartitionResults;
import io.whence.v1.peer.PartitionSearches;
import io.whence.v1.peer.SearchRequest;
import io.whence.v1.peer.SearchResponse;
import io.whence.v1.peer.SearchResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs a peer's searches on this node's replicas, after confirming their log ends. It reads no
 * records from the brokers, because the entry node holds the request's scan budget. Thread-safe.
 */
public final class SearchHandler {
  private final PartitionResolver resolver;
  private final PinnedSnapshots pins = new PinnedSnapshots();

  public SearchHandler(PartitionResolver resolver) {
    this.resolver = resolver;
  }

  public Uni<SearchResponse> handle(SearchRequest request, CallScope scope) {
    Call call = new Call(request, scope);
    return call.reads
        .confirm(call::partitionsToConfirm, scope.brokerWait())
        .replaceWith(call::response);
  }

  private final class Call {
    private final SearchRequest request;
    private final CallScope scope;
    private final PartitionReads reads;
    private final Map<TopicPartition, LogSnapshot> taken = new HashMap<>();

    /** By topic index. */
    private final Map<Integer, WhenceException> mismatches = new HashMap<>();

    Call(SearchRequest request, CallScope scope) {
      this.request = request;
      this.scope = scope;
      reads =
          new PartitionReads(
              scope.source(""), request.getLocalOnly(), PartitionReads.ANY_STALENESS);
      checkTopics();
      request.getTopicsList().forEach(topic -> reads.topic(topic.getName()));
    }

    private void checkTopics() {
      for (int i = 0; i < request.getTopicsCount(); i++) {
        try {
          PeerProtos.requireSameTopics(reads.source(), List.of(request.getTopics(i)));
        } catch (WhenceException e) {
          mismatches.put(i, e);
        }
      }
    }

    private TopicPartition name(PartitionSearches partition) {
      return new TopicPartition(
          request.getTopics(partition.getTopic()).getName(), partition.getPartition());
    }

    List<TopicPartition> partitionsToConfirm() {
      return request.getPartitionsList().stream()
          .filter(partition -> partition.getPinId() == 0 && dependsOnEnd(partition))
          .map(this::name)
          .toList();
    }

    private boolean dependsOnEnd(PartitionSearches partition) {
      try {
        return request.getPin()
            || partition.getSearchesCount() == 0
            || partition.getSearchesList().stream()
                .anyMatch(
                    search ->
                        search.getKind() != Kind.KIND_OFFSET
                            || reads.needsConfirmation(
                                view(reads.snapshot(name(partition)), search)
                                    .offset(resolver, search.getFrom())));
      } catch (WhenceException e) {
        return true; // The partition's result reports the error.
      }
    }

    SearchResponse response() {
      checkTopics();
      List<PartitionResults.Builder> results = new ArrayList<>();
      for (PartitionSearches partition : request.getPartitionsList()) {
        scope.cancellation().check();
        TopicPartition name = name(partition);
        results.add(
            PartitionGuard.answer(
                scope,
                name.topic(),
                name.partition(),
                () -> results(name, partition),
                error -> PartitionResults.newBuilder().setError(error)));
      }
      long pinId = request.getPin() ? pins.pin(reads.source().name(), taken) : 0;
      SearchResponse.Builder response = SearchResponse.newBuilder();
      results.forEach(partition -> response.addPartitions(partition.setPinId(pinId)));
      return response.build();
    }

    private PartitionResults.Builder results(TopicPartition name, PartitionSearches partition) {
      WhenceException mismatch = mismatches.get(partition.getTopic());
      if (mismatch != null) {
        throw mismatch;
      }
      long stalenessMs = reads.topic(name.topic()).stalenessMs(name.partition());
      LogSnapshot log =
          partition.getPinId() == 0
              ? take(name)
              : pins.get(reads.source().name(), partition.getPinId(), name);
      PartitionResults.Builder results =
          PartitionResults.newBuilder()
              .setUncommitted(Protos.bounds(log.bounds(IsolationLevel.READ_UNCOMMITTED)))
              .setCommitted(Protos.bounds(log.bounds(IsolationLevel.READ_COMMITTED)))
              .setStalenessMs(stalenessMs);
      for (LogSearch search : partition.getSearchesList()) {
        SearchResult result =
            PartitionGuard.answer(
                scope,
                name.topic(),
                name.partition(),
                () -> run(view(log, search), search),
                error -> SearchResult.newBuilder().setError(error).build());
        results.addResults(result);
      }
      return results;
    }

    private LogSnapshot take(TopicPartition name) {
      reads.requireReplica(name);
      reads.requireConfirmed(name);
      return taken.computeIfAbsent(name, reads::snapshot);
    }

    private LogView view(LogSnapshot log, LogSearch search) {
      IsolationLevel isolation =
          search.getReadCommitted()
              ? IsolationLevel.READ_COMMITTED
              : IsolationLevel.READ_UNCOMMITTED;
      return new CombinedView(log, null, isolation, scope.cancellation());
    }

    private SearchResult run(LogView log, LogSearch search) {
      long from = search.getFrom();
      long to = search.getTo();
      return switch (search.getKind()) {
        case KIND_POSITION -> SearchResults.of(log.resolve(position(search)).value());
        case KIND_WINDOW ->
            SearchResults.of(log.window(resolver, new TimeWindow(from, to)).value());
        case KIND_OFFSET -> SearchResults.of(log.offset(resolver, from));
        case KIND_COUNT ->
            SearchResult.newBuilder().setRecordCount(log.count(from, to).orElseThrow()).build();
        case KIND_TIMES -> SearchResults.of(log.times(from, to));
        case KIND_UNREAD -> SearchResults.of(log.unread(from));
        case KIND_EPOCH_END -> SearchResults.ofOffset(log.epochEnd(Math.toIntExact(from)));
        case KIND_HISTOGRAM ->
            SearchResults.of(log.histogram(new TimeBuckets(from, to, search.getBucketMs())));
        case KIND_UNSPECIFIED, UNRECOGNIZED ->
            throw WhenceException.of(
                ErrorReason.UNSUPPORTED, "a peer does not support this lookup; upgrade all nodes");
      };
    }

    private Position position(LogSearch search) {
      TimePoints times = new TimePoints(scope.serverTimeMs(), true);
      return Target.of(search.getPosition(), times, FieldPath.of("position")).position();
    }
  }
}
