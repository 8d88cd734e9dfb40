package io.whence.source.kafka.replica;

import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Resolves a {@link StartPoint}, the configured position at which replication starts, to an offset
 * for each partition. Thread-safe.
 */
public final class StartOffsets {
  private final Leaders leaders;
  private final StartPoint point;
  private final InstantSource clock;
  private final Duration timeout;

  public StartOffsets(Leaders leaders, StartPoint point, InstantSource clock, Duration timeout) {
    this.leaders = leaders;
    this.point = point;
    this.clock = clock;
    this.timeout = timeout;
  }

  /**
   * The first offset of a replica.
   *
   * @param timestampBoundMs an exclusive upper bound on the timestamps of the records below {@code
   *     offset}, if known
   */
  record StartPosition(long offset, OptionalLong timestampBoundMs) {}

  boolean isEarliest() {
    return point instanceof StartPoint.Earliest;
  }

  /**
   * Looks up the start offsets of partitions. Partitions with the same leader share a ListOffsets
   * request.
   */
  Map<TopicPartition, CompletableFuture<StartPosition>> of(Collection<TopicPartition> partitions) {
    if (point instanceof StartPoint.Ago ago) {
      return startPositionsSince(
          partitions, Math.max(0, clock.instant().minus(ago.span()).toEpochMilli()));
    }
    Position position = isEarliest() ? new Position.Earliest() : new Position.Latest();
    Map<TopicPartition, CompletableFuture<StartPosition>> startPositions = new HashMap<>();
    listOffsets(partitions, position)
        .forEach(
            (partition, response) ->
                startPositions.put(
                    partition,
                    response.thenApply(
                        result -> new StartPosition(result.offset(), OptionalLong.empty()))));
    return startPositions;
  }

  /**
   * Finds the first record at or after a time, falling back to the log end. The log end offsets are
   * listed first, so that a record written between the two requests is not skipped.
   */
  private Map<TopicPartition, CompletableFuture<StartPosition>> startPositionsSince(
      Collection<TopicPartition> partitions, long sinceMs) {
    Map<TopicPartition, CompletableFuture<LeaderOffset>> ends =
        listOffsets(partitions, new Position.Latest());
    CompletionStage<Map<TopicPartition, CompletableFuture<LeaderOffset>>> timeOffsets =
        whenAllDone(ends.values())
            .thenApply(
                done ->
                    listOffsets(
                        partitions.stream()
                            .filter(partition -> !of(partition, ends).isCompletedExceptionally())
                            .toList(),
                        new Position.AtOrAfter(sinceMs)));
    Map<TopicPartition, CompletableFuture<StartPosition>> startPositions = new HashMap<>();
    ends.forEach(
        (partition, end) ->
            startPositions.put(
                partition,
                end.thenCompose(
                    logEnd ->
                        timeOffsets
                            .thenCompose(responses -> of(partition, responses))
                            .thenApply(timeOffset -> startPosition(timeOffset, logEnd, sinceMs)))));
    return startPositions;
  }

  private static StartPosition startPosition(
      LeaderOffset timeOffset, LeaderOffset end, long sinceMs) {
    return timeOffset.isFound()
        ? new StartPosition(timeOffset.offset(), OptionalLong.of(sinceMs))
        : new StartPosition(end.offset(), OptionalLong.empty());
  }

  private Map<TopicPartition, CompletableFuture<LeaderOffset>> listOffsets(
      Collection<TopicPartition> partitions, Position position) {
    return leaders.listOffsets(
        partitions.stream()
            .collect(Collectors.toMap(partition -> partition, partition -> position)),
        IsolationLevel.READ_UNCOMMITTED,
        timeout);
  }

  private static CompletableFuture<LeaderOffset> of(
      TopicPartition partition, Map<TopicPartition, CompletableFuture<LeaderOffset>> responses) {
    return Objects.requireNonNull(responses.get(partition));
  }

  /** Completes when all futures have succeeded or failed. */
  static CompletionStage<Void> whenAllDone(Collection<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(
        futures.stream()
            .map(each -> each.handle((value, failure) -> true))
            .toArray(CompletableFuture<?>[]::new));
  }
}
