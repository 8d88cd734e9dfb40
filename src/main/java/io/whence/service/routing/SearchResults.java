package io.whence.service.routing;

import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import io.whence.model.Resolution;
import io.whence.model.TimestampType;
import io.whence.model.UnreadRecords;
import io.whence.model.WindowResolution;
import io.whence.resolve.Histogram;
import io.whence.service.request.Protos;
import io.whence.v1.RecordInfo;
import io.whence.v1.peer.SearchResult;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts search results to and from the protobuf messages that Whence nodes exchange. The {@code
 * startCut} field indicates that deleted records could have changed the result.
 */
final class SearchResults {
  private static final Map<io.whence.v1.Outcome, Outcome> OUTCOMES =
      Stream.of(Outcome.values()).collect(Collectors.toMap(Protos::outcome, value -> value));
  private static final Map<io.whence.v1.TimestampType, TimestampType> TYPES =
      Stream.of(TimestampType.values())
          .collect(Collectors.toMap(Protos::timestampType, value -> value));

  private SearchResults() {}

  static SearchResult of(Resolution modelResult) {
    return builderWithFirstRecord(modelResult.record())
        .setOutcome(Protos.outcome(modelResult.outcome()))
        .setOffset(modelResult.offset())
        .setBoundaryOffset(modelResult.boundaryOffset())
        .setStartCut(modelResult.affectedByDeletion())
        .build();
  }

  static SearchResult of(WindowResolution modelResult) {
    SearchResult.Builder result =
        builderWithFirstRecord(modelResult.firstRecord())
            .setOutcome(Protos.outcome(modelResult.outcome()))
            .setRecordCount(modelResult.recordCount())
            .setOutsideCount(modelResult.outsideCount())
            .setStartCut(modelResult.affectedByDeletion());
    Optional.ofNullable(modelResult.lastRecord()).map(Protos::record).ifPresent(result::setLast);
    Optional.ofNullable(modelResult.range()).map(Protos::range).ifPresent(result::setRange);
    return result.build();
  }

  static SearchResult of(OffsetResolution modelResult) {
    return builderWithFirstRecord(modelResult.record())
        .setOutcome(Protos.outcome(modelResult.outcome()))
        .setExact(modelResult.exact())
        .setStartCut(modelResult.belowLogStart())
        .build();
  }

  static SearchResult of(RecordTimes modelResult) {
    return SearchResult.newBuilder()
        .setRecordCount(modelResult.recordCount())
        .setTimedCount(modelResult.timestampedCount())
        .setTimestampMs(modelResult.minTimestampMs())
        .build();
  }

  static SearchResult of(UnreadRecords modelResult) {
    return builderWithFirstRecord(modelResult.first())
        .setRecordCount(modelResult.recordCount())
        .setTimestampMs(modelResult.maxTimestampMs())
        .build();
  }

  static SearchResult of(Histogram modelResult) {
    SearchResult.Builder result =
        SearchResult.newBuilder()
            .setUnindexedBuckets(modelResult.unindexedBuckets())
            .setHistogramStartCut(modelResult.affectedByDeletion());
    Arrays.stream(modelResult.counts()).forEach(result::addCounts);
    Optional.ofNullable(modelResult.unindexedRange())
        .map(Protos::range)
        .ifPresent(result::setRange);
    return result.build();
  }

  static SearchResult ofOffset(OptionalLong offset) {
    SearchResult.Builder result = SearchResult.newBuilder();
    offset.ifPresent(result::setOffset);
    return result.build();
  }

  static Resolution position(SearchResult result, LogBounds bounds) {
    return new Resolution(
        outcome(result),
        result.getOffset(),
        firstRecord(result),
        result.getBoundaryOffset(),
        bounds,
        result.getStartCut(),
        Origin.PEER);
  }

  static WindowResolution window(SearchResult result, LogBounds bounds) {
    return new WindowResolution(
        outcome(result),
        range(result),
        result.getRecordCount(),
        result.getOutsideCount(),
        firstRecord(result),
        result.hasLast() ? stamp(result.getLast()) : null,
        bounds,
        result.getStartCut(),
        Origin.PEER);
  }

  static OffsetResolution offset(SearchResult result, LogBounds bounds) {
    return new OffsetResolution(
        outcome(result),
        result.getExact(),
        firstRecord(result),
        bounds,
        result.getStartCut(),
        Origin.PEER);
  }

  static RecordTimes times(SearchResult result) {
    return new RecordTimes(
        result.getRecordCount(), result.getTimedCount(), result.getTimestampMs());
  }

  static UnreadRecords unread(SearchResult result) {
    return new UnreadRecords(result.getRecordCount(), firstRecord(result), result.getTimestampMs());
  }

  static Histogram histogram(SearchResult result, LogBounds bounds) {
    long[] counts = new long[result.getCountsCount()];
    Arrays.setAll(counts, result::getCounts);
    // An older node does not set the flag, so an empty first bucket is the only hint.
    boolean affectedByDeletion =
        result.hasHistogramStartCut()
            ? result.getHistogramStartCut()
            : bounds.logStartOffset() > 0 && counts.length > 0 && counts[0] == 0;
    return new Histogram(
        counts,
        result.getUnindexedBuckets(),
        range(result),
        bounds,
        affectedByDeletion,
        Origin.PEER);
  }

  static @Nullable RecordStamp firstRecord(SearchResult result) {
    return result.hasFirst() ? stamp(result.getFirst()) : null;
  }

  private static SearchResult.Builder builderWithFirstRecord(@Nullable RecordStamp first) {
    SearchResult.Builder result = SearchResult.newBuilder();
    return first == null ? result : result.setFirst(Protos.record(first));
  }

  private static Outcome outcome(SearchResult result) {
    return Objects.requireNonNull(OUTCOMES.get(result.getOutcome()), "a known outcome");
  }

  private static @Nullable OffsetRange range(SearchResult result) {
    return result.hasRange()
        ? new OffsetRange(result.getRange().getStartOffset(), result.getRange().getEndOffset())
        : null;
  }

  private static RecordStamp stamp(RecordInfo record) {
    return new RecordStamp(
        record.getOffset(),
        record.hasTimestampMs() ? record.getTimestampMs() : -1,
        TYPES.getOrDefault(record.getTimestampType(), TimestampType.UNKNOWN),
        record.hasLeaderEpoch() ? record.getLeaderEpoch() : -1);
  }
}
