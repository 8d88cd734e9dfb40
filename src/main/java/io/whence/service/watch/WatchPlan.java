package io.whence.service.watch;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PartitionReads;
import io.whence.lookup.TopicReads;
import io.whence.model.IsolationLevel;
import io.whence.model.KafkaWait;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.Rounding;
import io.whence.service.request.Target;
import io.whence.service.request.TimePoints;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import io.whence.source.TopicInfo;
import io.whence.v1.PositionKind;
import io.whence.v1.WatchQuery;
import io.whence.v1.WatchTimestampRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A validated WatchTimestamp request. Immutable.
 *
 * @param timesMs each query's timestamp, in epoch milliseconds
 * @param targets the watched partitions, in query order
 * @param fullyWatchedTopics the topics for which all partitions are watched, because the query
 *     lists no partitions
 * @param progressNanos the interval between progress events, or 0 to disable them
 */
record WatchPlan(
    LogSource source,
    IsolationLevel isolation,
    List<Long> timesMs,
    List<WatchTarget> targets,
    List<TopicInfo> fullyWatchedTopics,
    long progressNanos) {
  private static final long MAX_PROGRESS_SECONDS = TimeUnit.DAYS.toSeconds(365);

  WatchPlan {
    timesMs = List.copyOf(timesMs);
    targets = List.copyOf(targets);
  }

  /**
   * Validates a request and selects its partitions. Throws if the request as a whole is invalid.
   */
  static WatchPlan of(WatchTimestampRequest request, CallScope scope) {
    QueryChecks.requireNonEmpty(request.getQueriesList(), "queries");
    IsolationLevel isolation =
        Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
    long progressNanos = progressNanos(request);
    List<Long> timesMs = timesMs(request, scope.serverTimeMs());
    LogSource source = scope.source(request.getSource());
    checkTopics(request, source, scope);
    PartitionReads reads = new PartitionReads(source);
    // Read topic IDs before partition counts, so that a topic recreated in between fails with
    // STALE_TOPIC.
    request.getQueriesList().forEach(query -> topic(query.getTopic(), reads));
    requireWithinLimit(request.getQueriesList(), reads, scope);
    List<WatchTarget> targets = new ArrayList<>();
    for (int i = 0; i < timesMs.size(); i++) {
      addTargets(request.getQueries(i), i, timesMs.get(i), reads, targets);
    }
    List<TopicInfo> wholeTopics =
        request.getQueriesList().stream()
            .filter(query -> query.getPartitionsCount() == 0)
            .flatMap(query -> topic(query.getTopic(), reads).stream())
            .distinct()
            .toList();
    return new WatchPlan(source, isolation, timesMs, targets, wholeTopics, progressNanos);
  }

  /**
   * If the source replicates a Kafka cluster, refreshes any outdated topic metadata from the
   * brokers. This blocks the worker thread only for a topic that has not been queried recently.
   */
  private static void checkTopics(
      WatchTimestampRequest request, LogSource source, CallScope scope) {
    if (source.isFollower()) {
      List<String> topics = request.getQueriesList().stream().map(WatchQuery::getTopic).toList();
      try (KafkaWait unused = KafkaWait.begin()) {
        BrokerWait.block(
            scope.cancellation(),
            wait -> PartitionLookups.checkTopics(source, MetadataCheck.RECENT, topics, wait));
      }
    }
  }

  /**
   * Returns the number of partitions that were added to {@link #fullyWatchedTopics} after the watch
   * started.
   */
  int addedPartitionCount() {
    int added = 0;
    for (TopicInfo topicAtStart : fullyWatchedTopics) {
      try {
        added +=
            Math.max(
                0,
                source.topic(topicAtStart.name()).partitionCount() - topicAtStart.partitionCount());
      } catch (WhenceException e) {
        // The topic was deleted. Each of its watched partitions reports that error.
      }
    }
    return added;
  }

  private static long progressNanos(WatchTimestampRequest request) {
    if (!request.hasProgressInterval()) {
      return 0;
    }
    Duration interval = request.getProgressInterval();
    if (!Durations.isValid(interval) || interval.getSeconds() < 1) {
      String intervalText = interval.getSeconds() + " s and " + interval.getNanos() + " ns";
      throw BadRequests.invalid(
          FieldPath.of("progress_interval"),
          intervalText,
          intervalText + " is invalid; specify at least 1 s, or omit it");
    }
    long seconds = Math.min(MAX_PROGRESS_SECONDS, interval.getSeconds());
    return TimeUnit.SECONDS.toNanos(seconds) + interval.getNanos();
  }

  private static List<Long> timesMs(WatchTimestampRequest request, long serverTimeMs) {
    TimePoints times = new TimePoints(serverTimeMs, request.getAllowUnusualTime());
    List<Long> timesMs = new ArrayList<>(request.getQueriesCount());
    for (int i = 0; i < request.getQueriesCount(); i++) {
      WatchQuery query = request.getQueries(i);
      FieldPath field = FieldPath.of("queries", i);
      QueryChecks.requireTopic(query.getTopic(), field);
      QueryChecks.requirePartitions(query.getPartitionsList(), field);
      timesMs.add(times.epochMs(query.getTime(), Rounding.UP, field.child("time")));
    }
    return timesMs;
  }

  /**
   * Enforces the limit on partitions per call. It runs before any lookup, so that a rejected call
   * is cheap.
   */
  private static void requireWithinLimit(
      List<WatchQuery> queries, PartitionReads reads, CallScope scope) {
    PartitionBudget budget = PartitionBudget.forResults(scope);
    for (int i = 0; i < queries.size(); i++) {
      WatchQuery query = queries.get(i);
      budget.add(
          reads.topic(query.getTopic()).queriedPartitionCount(query.getPartitionsCount()),
          FieldPath.of("queries", i));
    }
    scope.listener().onPartitions(scope.rpc(), budget.total());
  }

  private static void addTargets(
      WatchQuery query, int index, long timeMs, PartitionReads reads, List<WatchTarget> targets) {
    TopicReads topicReads = reads.topic(query.getTopic());
    topicReads.validateQuery(
        query.getPartitionsCount(),
        query.hasExpectPartitionCount(),
        query.getExpectPartitionCount());
    Optional<TopicInfo> topic = topic(query.getTopic(), reads);
    Target target =
        new Target(
            PositionKind.POSITION_KIND_AT_OR_AFTER, new Position.AtOrAfter(timeMs), timeMs, true);
    for (TopicPartition partition : topicReads.select(query.getPartitionsList())) {
      targets.add(new WatchTarget(targets.size(), index, partition, target, topic));
    }
  }

  private static Optional<TopicInfo> topic(String name, PartitionReads reads) {
    try {
      return Optional.of(reads.info(name));
    } catch (WhenceException e) {
      return Optional.empty(); // Each partition reports the error.
    }
  }
}
