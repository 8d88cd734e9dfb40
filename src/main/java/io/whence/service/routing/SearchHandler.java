package io.whence.service.routing;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.LookupResults;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PartitionReads;
import io.whence.lookup.PeerViews;
import io.whence.lookup.ReadAhead;
import io.whence.lookup.TopicReads;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ScanLimits;
import io.whence.resolve.CombinedView;
import io.whence.resolve.LogView;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallScope;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.Target;
import io.whence.service.request.TimePoints;
import io.whence.source.Replication.Demand;
import io.whence.v1.peer.LogSearch;
import io.whence.v1.peer.LogSearch.Kind;
import io.whence.v1.peer.PartitionResults;
import io.whence.v1.peer.PartitionSearches;
import io.whence.v1.peer.SearchRequest;
import io.whence.v1.peer.SearchResponse;
import io.whence.v1.peer.SearchResult;
import io.whence.v1.peer.TopicRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Handles search requests from other Whence nodes by searching this node's replicas. If a result
 * depends on the log end, the handler first waits for the replica to catch up with the partition
 * leader.
 *
 * <p>The requesting node can have the log snapshots <i>pinned</i> (retained for a limited time),
 * and then search the same snapshots again by sending their pin ID. A pin ID of 0 means that no
 * snapshot is pinned.
 *
 * <p>The handler never reads records from the brokers. Such reads count against a per-request byte
 * limit, which is tracked only by the node that received the client's request. Thread-safe.
 */
public final class SearchHandler {
  private final PartitionResolver resolver;
  private final PinnedSnapshots pins = new PinnedSnapshots();

  public SearchHandler(PartitionResolver resolver) {
    this.resolver = resolver;
  }

  public Uni<SearchResponse> handle(SearchRequest request, CallScope scope) {
    return new Call(request, scope).run();
  }

  private final class Call {
    private final SearchRequest request;
    private final CallScope scope;
    private final PartitionLookups lookups;
    private final PartitionReads reads;
    private final Map<TopicPartition, LogSnapshot> snapshots = new HashMap<>();

    /**
     * The errors for topics that are unknown on this node or have a different topic ID than on the
     * requesting node. The key is the topic's index in the request.
     */
    private final Map<Integer, WhenceException> topicErrors = new HashMap<>();

    /** The indexes of the request's partitions. */
    private final List<Integer> keys;

    private final ReadAhead<Integer, List<SearchResult>> readAhead;

    Call(SearchRequest request, CallScope scope) {
      this.request = request;
      this.scope = scope;
      LookupOptions options =
          new LookupOptions(
              IsolationLevel.READ_UNCOMMITTED,
              ScanLimits.DEFAULT,
              PeerViews.NONE,
              scope.brokerWait());
      lookups =
          PartitionLookups.openWithCachedMetadata(
              scope.source(""),
              options
                  .withLocalOnly(request.getLocalOnly())
                  .withAcceptStalenessMs(
                      QueryChecks.acceptStaleness(
                          request.hasAcceptStalenessMs(),
                          request.getAcceptStalenessMs(),
                          request.getLocalOnly()))
                  .withBackground(request.getBackground())
                  .withoutIndexRequests());
      reads = lookups.reads();
      keys = IntStream.range(0, request.getPartitionsCount()).boxed().toList();
      readAhead = new ReadAhead<>(scope.concurrentReads(), keys, this::localView, this::searchAll);
      checkTopics();
      for (TopicRef topic : request.getTopicsList()) {
        var unused = reads.topic(topic.getName());
        if (request.hasLimitsStaleness() ? request.getLimitsStaleness() : request.getLocalOnly()) {
          reads.source().replication().recordDemand(topic.getName(), Demand.FAILS_IF_STALE);
        }
      }
    }

    private void checkTopics() {
      for (int i = 0; i < request.getTopicsCount(); i++) {
        try {
          PeerProtos.requireSameTopics(reads.source(), List.of(request.getTopics(i)));
        } catch (WhenceException e) {
          topicErrors.put(i, e);
        }
      }
    }

    private TopicPartition toTopicPartition(PartitionSearches partition) {
      return new TopicPartition(
          request.getTopics(partition.getTopic()).getName(), partition.getPartition());
    }

    Uni<SearchResponse> run() {
      return lookups
          .run(
              keys,
              index -> toTopicPartition(request.getPartitions(index)),
              FreshnessRule.<Integer, PartitionResults.Builder>when(
                  this::dependsOnLogEnd, (index, result) -> false),
              this::results)
          .map(this::response);
    }

    private boolean dependsOnLogEnd(int index, Supplier<LogSnapshot> log) {
      PartitionSearches partition = request.getPartitions(index);
      return partition.getPinId() == 0
          && (request.getPin()
              || partition.getSearchesCount() == 0
              || partition.getSearchesList().stream()
                  .anyMatch(search -> search.getKind() != Kind.KIND_OFFSET)
              || !readAhead.get(index, view(log.get(), false)).stream()
                  .allMatch(SearchResult::hasFirst));
    }

    private @Nullable LogView localView(int index) {
      PartitionSearches partition = request.getPartitions(index);
      requireSameTopic(partition);
      return partition.getPinId() == 0
          ? lookups.localView(toTopicPartition(partition))
          : view(pinnedSnapshot(partition), false);
    }

    private LogSnapshot pinnedSnapshot(PartitionSearches partition) {
      return pins.get(reads.source().name(), partition.getPinId(), toTopicPartition(partition));
    }

    private SearchResponse response(
        LookupResults<Integer, PartitionResults.Builder> lookupResults) {
      checkTopics();
      List<PartitionResults.Builder> results = new ArrayList<>();
      for (PartitionSearches partition : request.getPartitionsList()) {
        TopicPartition topicPartition = toTopicPartition(partition);
        results.add(
            PartitionGuard.isolate(
                scope,
                topicPartition.topic(),
                topicPartition.partition(),
                () -> {
                  requireSameTopic(partition);
                  return lookupResults.at(results.size());
                },
                error -> PartitionResults.newBuilder().setError(error)));
      }
      long pinId = request.getPin() ? pins.pin(reads.source().name(), snapshots) : 0;
      SearchResponse.Builder response = SearchResponse.newBuilder();
      results.forEach(partition -> response.addPartitions(partition.setPinId(pinId)));
      return response.build();
    }

    private void requireSameTopic(PartitionSearches partition) {
      WhenceException mismatch = topicErrors.get(partition.getTopic());
      if (mismatch != null) {
        throw mismatch;
      }
    }

    private PartitionResults.Builder results(int index, PartitionAccess access) {
      PartitionSearches partition = request.getPartitions(index);
      requireSameTopic(partition);
      TopicPartition topicPartition = toTopicPartition(partition);
      TopicReads topic = reads.topic(topicPartition.topic());
      long stalenessMs = topic.stalenessMs(topicPartition.partition());
      LogSnapshot log =
          partition.getPinId() == 0
              ? snapshots.computeIfAbsent(topicPartition, key -> access.replica())
              : pinnedSnapshot(partition);
      PartitionResults.Builder results =
          PartitionResults.newBuilder()
              .setUncommitted(Protos.bounds(log.bounds(IsolationLevel.READ_UNCOMMITTED)))
              .setCommitted(Protos.bounds(log.bounds(IsolationLevel.READ_COMMITTED)))
              .setUntimedCount(log.untimedCount())
              .setStalenessMs(stalenessMs);
      Protos.setAge(
          topic.compactionCheckAgeMs(topicPartition.partition()), results::setCompactionCheckAgeMs);
      return results.addAllResults(readAhead.get(index, view(log, false)));
    }

    /** Runs a partition's searches, each at its own isolation level. Runs on any thread. */
    private List<SearchResult> searchAll(int index, LogView replica) {
      PartitionSearches partition = request.getPartitions(index);
      LogSnapshot log = replica.snapshot().orElseThrow();
      List<SearchResult> results = new ArrayList<>(partition.getSearchesCount());
      for (LogSearch search : partition.getSearchesList()) {
        results.add(
            PartitionGuard.isolate(
                scope,
                request.getTopics(partition.getTopic()).getName(),
                partition.getPartition(),
                () -> run(view(log, search.getReadCommitted()), search),
                error -> SearchResult.newBuilder().setError(error).build()));
      }
      return results;
    }

    private LogView view(LogSnapshot log, boolean readCommitted) {
      IsolationLevel isolation =
          readCommitted ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
      return new CombinedView(log, null, isolation, scope.cancellation());
    }

    private SearchResult run(LogView log, LogSearch search) {
      long from = search.getFrom();
      long to = search.getTo();
      return switch (search.getKind()) {
        case KIND_POSITION -> SearchResults.of(log.resolve(position(search)).value());
        case KIND_WINDOW ->
            SearchResults.of(log.resolveWindow(resolver, new TimeWindow(from, to)).value());
        case KIND_OFFSET -> SearchResults.of(log.resolveOffset(resolver, from));
        case KIND_COUNT ->
            SearchResult.newBuilder()
                .setRecordCount(log.countRecords(from, to).orElseThrow())
                .build();
        case KIND_TIMES -> SearchResults.of(log.summarizeTimestamps(from, to));
        case KIND_UNREAD -> SearchResults.of(log.summarizeUnread(from));
        case KIND_EPOCH_END -> SearchResults.ofOffset(log.epochEndOffset(Math.toIntExact(from)));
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
