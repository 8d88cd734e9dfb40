package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.ReadAhead;
import io.whence.lookup.TopicReads;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetRange;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.remote.ScanLimits;
import io.whence.resolve.CombinedView;
import io.whence.resolve.Histogram;
import io.whence.resolve.LogView;
import io.whence.service.call.CallScope;
import io.whence.service.request.EventTimeFields;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.service.request.ResultTally;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.MetadataCheck;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GetHistogramResponse;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionHistogram;
import io.whence.v1.PositionKind;
import java.util.List;
import java.util.function.Function;

/**
 * Handles one GetHistogram call, which counts a topic's records per partition and time bucket. Not
 * thread-safe.
 */
public final class HistogramHandler {
  private final CallScope scope;
  private final PartitionLookups lookups;
  private final TimeBuckets buckets;
  private final IsolationLevel isolation;
  private final boolean allowsStale;
  private final ReadAhead<TopicPartition, Histogram> readAhead;

  private HistogramHandler(
      GetHistogramRequest request,
      CallScope scope,
      PartitionLookups lookups,
      List<TopicPartition> partitions,
      TimeBuckets buckets) {
    this.isolation = isolation(request);
    this.allowsStale = request.getAllowStale() && request.getLocalOnly();
    this.scope = scope;
    this.lookups = lookups;
    this.buckets = buckets;
    // A histogram of a partial replica records its index miss in the view.
    this.readAhead =
        new ReadAhead<>(
            scope.concurrentReads(),
            partitions,
            lookups::sharedLocalView,
            (partition, view) -> view.histogram(buckets));
  }

  public static Uni<GetHistogramResponse> handle(GetHistogramRequest request, CallScope scope) {
    PartitionBudget budget = PartitionBudget.forResults(scope);
    budget.add(request.getPartitionsCount(), FieldPath.of("partitions"));
    HistogramRequests.validateTopicAndPartitions(request);
    HistogramRequests.validateEstimate(request);
    IsolationLevel isolation = isolation(request);
    TimeWindow window = HistogramRequests.window(request, scope.serverTimeMs());
    LookupOptions options =
        PeerReplicas.options(scope, isolation, ScanLimits.DEFAULT)
            .withLocalOnly(request.getLocalOnly());
    // Whence can index a topic on demand when it is queried, and deletes the index when it is idle.
    // A local-only request uses only the local replicas, without checking the leaders for newer
    // records. Like an estimate, it keeps an existing index from expiring, but never creates one.
    if (request.getLocalOnly() || request.getEstimate()) {
      options = options.withoutIndexRequests();
      scope.source(request.getSource()).indexing().recordQuery(request.getTopic(), false);
    }
    return PartitionLookups.open(
            scope.source(request.getSource()),
            options,
            MetadataCheck.RECENT,
            List.of(request.getTopic()))
        .chain(lookups -> count(request, window, lookups, budget, scope));
  }

  private static IsolationLevel isolation(GetHistogramRequest request) {
    return Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
  }

  private static Uni<GetHistogramResponse> count(
      GetHistogramRequest request,
      TimeWindow window,
      PartitionLookups lookups,
      PartitionBudget budget,
      CallScope scope) {
    TopicReads topic = lookups.topic(request.getTopic());
    int partitionCount = topic.validateQuery(0, false, 0).orElseThrow();
    if (request.getPartitionsCount() == 0) {
      budget.add(partitionCount, FieldPath.of("partitions"));
    }
    List<TopicPartition> partitions = topic.select(request.getPartitionsList());
    TimeBuckets buckets = HistogramRequests.buckets(request, window, partitions.size());
    // Each count exists in the histogram, the response and its serialized form.
    scope.memory().reserve(3L * Long.BYTES * buckets.count() * partitions.size());
    HistogramHandler call = new HistogramHandler(request, scope, lookups, partitions, buckets);
    // Wait for every replica to reach its leader's log end, because a record that has not been
    // replicated yet could fall into any bucket.
    return lookups
        .run(partitions, FreshnessRule.always(), call::count)
        .map(results -> partitions.stream().map(p -> call.resultOrError(p, results::of)).toList())
        .chain(
            indexed ->
                request.getEstimate()
                    ? new HistogramEstimator(request, scope, lookups)
                        .addTo(indexed, buckets)
                        .map(call::estimatedResponse)
                    : Uni.createFrom().item(call.response(indexed, buckets)))
        .invoke(
            response -> Protos.setAge(topic.partitionListAgeMs(), response::setPartitionListAgeMs))
        .map(response -> response.setTopic(request.getTopic()).setPartitionCount(partitionCount))
        .map(
            response ->
                response.setEventTime(
                    EventTimeFields.of(lookups.reads().source(), request.getTopic())))
        .map(GetHistogramResponse.Builder::build);
  }

  private PartitionHistogram count(TopicPartition partition, PartitionAccess log) {
    TopicReads topic = lookups.topic(partition.topic());
    int partitionNumber = partition.partition();
    // Read the staleness (the time since the replica was last known to be up to date) before taking
    // the snapshot. Otherwise, if the replica catches up between the two
    // reads, an outdated snapshot would be reported as current.
    long stalenessMs = allowsStale ? topic.currentStalenessMs(partitionNumber) : 0;
    LogSnapshot staleSnapshot = allowsStale ? topic.snapshotIfTooStale(partitionNumber) : null;
    if (staleSnapshot == null) {
      return result(
          partitionNumber,
          readAhead.get(partition, log.view()),
          log.view(),
          log.stalenessMs(),
          log.compactionCheckAgeMs());
    }
    LogView staleView = new CombinedView(staleSnapshot, null, isolation, scope.cancellation());
    return result(
        partitionNumber,
        staleView.histogram(buckets),
        staleView,
        stalenessMs,
        topic.compactionCheckAgeMs(partitionNumber));
  }

  private static PartitionHistogram result(
      int partition,
      Histogram histogram,
      LogView log,
      long stalenessMs,
      long compactionCheckAgeMs) {
    PartitionHistogram.Builder result =
        PartitionHistogram.newBuilder()
            .setPartition(partition)
            .setUnindexedBuckets(histogram.unindexedBuckets())
            .setBounds(Protos.bounds(histogram.bounds()))
            .setStartCut(histogram.affectedByDeletion())
            .setUntimedCount(log.untimedCount())
            .setOrigin(Protos.origin(histogram.origin()))
            .setStalenessMs(stalenessMs);
    Protos.setAge(compactionCheckAgeMs, result::setCompactionCheckAgeMs);
    OffsetRange unindexed = histogram.unindexedRange();
    if (unindexed != null) {
      result.setUnindexed(Protos.range(unindexed));
    }
    for (long count : histogram.counts()) {
      result.addCounts(count);
    }
    return result.build();
  }

  private GetHistogramResponse.Builder estimatedResponse(HistogramEstimator.Counts counts) {
    int partialBuckets = 0;
    for (PartitionHistogram result : counts.partitions()) {
      int omitting =
          result.hasEstimate()
              ? result.getEstimate().getPartialBuckets()
              : result.getUnindexedBuckets();
      partialBuckets =
          Math.max(partialBuckets, result.hasError() ? counts.buckets().count() : omitting);
    }
    return response(counts.partitions(), counts.buckets())
        .setEstimate(counts.estimate().toBuilder().setPartialBuckets(partialBuckets));
  }

  private GetHistogramResponse.Builder response(
      List<PartitionHistogram> partitions, TimeBuckets buckets) {
    GetHistogramResponse.Builder response =
        GetHistogramResponse.newBuilder()
            .setSource(lookups.reads().source().name())
            .setServerTimeMs(scope.serverTimeMs())
            .setFromMs(buckets.fromMs())
            .setToMs(buckets.toMs())
            .setBucketMs(buckets.widthMs());
    ResultTally tally = new ResultTally();
    long[] totals = new long[buckets.count()];
    int incompleteBuckets = 0;
    for (PartitionHistogram result : partitions) {
      for (int bucket = 0; bucket < result.getCountsCount(); bucket++) {
        totals[bucket] += result.getCounts(bucket);
      }
      incompleteBuckets =
          Math.max(
              incompleteBuckets, result.hasError() ? totals.length : result.getUnindexedBuckets());
      tally.count(
          PositionKind.POSITION_KIND_UNSPECIFIED,
          result.hasError() ? Outcome.OUTCOME_FAILED : Outcome.OUTCOME_FOUND,
          result.getOrigin());
      response.addPartitions(result);
    }
    for (long total : totals) {
      response.addTotals(total);
    }
    tally.report(scope, partitions.size());
    return response.setIncompleteBuckets(incompleteBuckets);
  }

  private PartitionHistogram resultOrError(
      TopicPartition partition, Function<TopicPartition, PartitionHistogram> results) {
    return PartitionGuard.isolate(
        scope,
        partition.topic(),
        partition.partition(),
        () -> results.apply(partition),
        error ->
            PartitionHistogram.newBuilder()
                .setPartition(partition.partition())
                .setError(error)
                .build());
  }
}
