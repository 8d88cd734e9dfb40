package io.whence.service.lookup;

import com.google.common.math.IntMath;
import com.google.common.math.LongMath;
import io.smallrye.mutiny.Uni;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupResults;
import io.whence.lookup.PartitionLookups;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.TimeBuckets;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.EdgeSearch;
import io.whence.service.call.CallScope;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Protos;
import io.whence.source.KafkaStatistics;
import io.whence.source.LogSource;
import io.whence.source.TopicTraits;
import io.whence.v1.EstimateWarning;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.HistogramEstimate;
import io.whence.v1.PartitionEstimate;
import io.whence.v1.PartitionHistogram;
import java.math.RoundingMode;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Adds estimates of the unindexed records to the counts of one GetHistogram call. It needs only
 * each partition's unindexed offsets, so it works the same whether a local replica, a peer or no
 * index provided the counts. Not thread-safe.
 */
final class HistogramEstimator {
  /** Each lookup by time reads the broker's disk. */
  private static final int MAX_LOOKUPS = 10_000;

  /** Each edge takes a round trip to the leader. */
  private static final int MAX_BUCKETS = 250;

  /** The partitions that are checked for early records, at up to four lookups each. */
  private static final int MAX_CHECKED_PARTITIONS = 250;

  private final GetHistogramRequest request;
  private final CallScope scope;
  private final PartitionLookups lookups;
  private final Set<EstimateWarning> warnings = EnumSet.noneOf(EstimateWarning.class);
  private int lookupCount;

  /** The counts of all partitions. {@code estimate} lacks partial_buckets. */
  record Counts(
      TimeBuckets buckets, List<PartitionHistogram> partitions, HistogramEstimate estimate) {}

  HistogramEstimator(GetHistogramRequest request, CallScope scope, PartitionLookups lookups) {
    this.request = request;
    this.scope = scope;
    this.lookups = lookups;
  }

  Uni<Counts> addTo(List<PartitionHistogram> indexed, TimeBuckets buckets) {
    LogSource source = lookups.reads().source();
    Optional<KafkaStatistics> statistics = source.replication().statistics();
    if (source.eventTime().isPresent()
        && indexed.stream().anyMatch(HistogramEstimator::lacksIndex)) {
      warnings.add(EstimateWarning.ESTIMATE_WARNING_EVENT_TIME);
    }
    if (statistics.isEmpty()
        || request.getLocalOnly()
        || source.eventTime().isPresent()
        || indexed.stream().allMatch(each -> each.getUnindexedBuckets() == 0)) {
      return Uni.createFrom().item(counts(buckets, indexed, 1));
    }
    int factor = wideningFactor(indexed, buckets.count());
    TimeBuckets wide =
        new TimeBuckets(
            buckets.fromMs(),
            buckets.toMs(),
            LongMath.saturatedMultiply(buckets.widthMs(), factor));
    List<PartitionHistogram> merged = indexed.stream().map(each -> widen(each, factor)).toList();
    return statistics
        .get()
        .traits(request.getTopic(), scope.brokerWait())
        .invoke(this::warnAbout)
        .map(traits -> traits.mayBeTiered() && !request.getEstimateTiered())
        .map(
            avoidsTiered ->
                new EdgeSearch.Options(
                    wide, scope.serverTimeMs(), avoidsTiered, statistics.get().edgeCache()))
        .chain(options -> search(merged, options))
        .map(partitions -> counts(wide, partitions, factor));
  }

  private static boolean lacksIndex(PartitionHistogram partition) {
    return switch (partition.getError().getReason()) {
      case ERROR_REASON_NOT_READY, ERROR_REASON_NOT_FOLLOWED -> true;
      default -> partition.getUnindexedBuckets() > 0;
    };
  }

  private Counts counts(TimeBuckets buckets, List<PartitionHistogram> partitions, int factor) {
    return new Counts(
        buckets,
        partitions,
        HistogramEstimate.newBuilder()
            .addAllWarnings(warnings)
            .setWidened(factor > 1)
            .setLookupCount(lookupCount)
            .build());
  }

  /** Returns how many buckets to merge into one. The cache is ignored, to keep the width stable. */
  private static int wideningFactor(List<PartitionHistogram> partitions, int bucketCount) {
    int[] unindexed =
        partitions.stream()
            .mapToInt(PartitionHistogram::getUnindexedBuckets)
            .filter(count -> count > 0)
            .toArray();
    for (int factor = 1; factor <= bucketCount; factor++) {
      long edges = 0;
      int widest = 0;
      for (int count : unindexed) {
        widest = Math.max(widest, ceilDiv(count, factor));
        edges += ceilDiv(count, factor) + 1;
      }
      if (edges <= MAX_LOOKUPS && widest <= MAX_BUCKETS) {
        return factor;
      }
    }
    throw WhenceException.of(
        ErrorReason.LIMIT_EXCEEDED,
        "an estimate covers at most %s unindexed partitions, not %s; select fewer partitions"
            .formatted(MAX_LOOKUPS / 2, unindexed.length),
        "field",
        "partitions",
        "value",
        unindexed.length,
        "limit",
        MAX_LOOKUPS / 2);
  }

  private static PartitionHistogram widen(PartitionHistogram partition, int factor) {
    long[] counts = new long[ceilDiv(partition.getCountsCount(), factor)];
    for (int bucket = 0; bucket < partition.getCountsCount(); bucket++) {
      counts[bucket / factor] += partition.getCounts(bucket);
    }
    PartitionHistogram.Builder wide = partition.toBuilder().clearCounts();
    LongStream.of(counts).forEach(wide::addCounts);
    return wide.setUnindexedBuckets(ceilDiv(partition.getUnindexedBuckets(), factor)).build();
  }

  private static int ceilDiv(int dividend, int divisor) {
    return IntMath.divide(dividend, divisor, RoundingMode.CEILING);
  }

  private void warnAbout(TopicTraits traits) {
    warnIf(traits.compacted(), EstimateWarning.ESTIMATE_WARNING_COMPACTED);
    warnIf(traits.transactional(), EstimateWarning.ESTIMATE_WARNING_TRANSACTIONS);
    warnIf(!traits.complete(), EstimateWarning.ESTIMATE_WARNING_UNCHECKED);
  }

  private void warnIf(boolean condition, EstimateWarning warning) {
    if (condition) {
      warnings.add(warning);
    }
  }

  private Uni<List<PartitionHistogram>> search(
      List<PartitionHistogram> partitions, EdgeSearch.Options options) {
    Map<TopicPartition, EdgeSearch> searches = new LinkedHashMap<>();
    int checkStride = ceilDiv(partitions.size(), MAX_CHECKED_PARTITIONS);
    for (PartitionHistogram each : partitions) {
      if (each.getUnindexedBuckets() > 0) {
        OffsetRange range =
            new OffsetRange(
                each.getUnindexed().getStartOffset(), each.getUnindexed().getEndOffset());
        searches.put(
            key(each),
            new EdgeSearch(
                options, range, each.getUnindexedBuckets(), searches.size() % checkStride == 0));
      }
    }
    return lookups
        .run(
            List.copyOf(searches.keySet()),
            FreshnessRule.<TopicPartition, EdgeSearch.Result>always(),
            (partition, log) ->
                Objects.requireNonNull(searches.get(partition)).resume(log.leader()))
        .map(results -> partitions.stream().map(each -> addOrFail(each, results)).toList());
  }

  private TopicPartition key(PartitionHistogram partition) {
    return new TopicPartition(request.getTopic(), partition.getPartition());
  }

  private PartitionHistogram addOrFail(
      PartitionHistogram indexed, LookupResults<TopicPartition, EdgeSearch.Result> results) {
    if (indexed.getUnindexedBuckets() == 0) {
      return indexed;
    }
    return PartitionGuard.isolate(
        scope,
        request.getTopic(),
        indexed.getPartition(),
        () -> add(indexed, results.of(key(indexed))),
        error -> {
          if (indexed.getCountsList().stream().anyMatch(count -> count > 0)) {
            warnings.add(EstimateWarning.ESTIMATE_WARNING_LOOKUP_FAILED);
            return indexed;
          }
          return PartitionHistogram.newBuilder()
              .setPartition(indexed.getPartition())
              .setError(error)
              .build();
        });
  }

  private PartitionHistogram add(PartitionHistogram indexed, EdgeSearch.Result result) {
    lookupCount += result.lookupCount();
    warnIf(result.hasEarlyRecord(), EstimateWarning.ESTIMATE_WARNING_FUTURE_TIMESTAMPS);
    warnIf(result.tieredBuckets() > 0, EstimateWarning.ESTIMATE_WARNING_TIERED_STORAGE);
    PartitionHistogram.Builder sum = indexed.toBuilder();
    for (int bucket = 0; bucket < result.counts().length; bucket++) {
      sum.setCounts(bucket, indexed.getCounts(bucket) + result.counts()[bucket]);
    }
    long logStart = indexed.getBounds().getLogStartOffset();
    PartitionEstimate.Builder estimate =
        sum.getEstimateBuilder()
            .setOffsets(Protos.range(result.offsets()))
            .setStartCut(logStart > 0 && result.offsets().startOffset() == logStart)
            .setPartialBuckets(result.tieredBuckets());
    result.firstTimestampMs().ifPresent(estimate::setFirstTimestampMs);
    return sum.build();
  }
}
