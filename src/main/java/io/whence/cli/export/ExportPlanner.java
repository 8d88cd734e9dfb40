package io.whence.cli.export;

import com.google.common.math.LongMath;
import io.whence.cli.options.Client;
import io.whence.cli.options.ScanBudgetOption;
import io.whence.cli.output.BadInputException;
import io.whence.time.ClockSkew;
import io.whence.v1.ExportRange;
import io.whence.v1.IsolationLevel;
import io.whence.v1.LatestPosition;
import io.whence.v1.LogBounds;
import io.whence.v1.OffsetRange;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ScanOptions;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQueryResult;
import io.whence.v1.TopicSummary;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQuery;
import io.whence.v1.WindowQueryResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Resolves one time window to an {@link ExportPlan}. The window is always resolved at the
 * read_uncommitted isolation level, so that the plan also covers matching records above the last
 * stable offset. Not thread-safe.
 */
final class ExportPlanner {
  private static final long BACKOFF_MS = 500;

  private final Client client;
  private final ResolveWindowRequest request;
  private final SearchOptions search;
  private final Consumer<String> warnings;
  private final Map<String, TopicSummary> topics = new HashMap<>();

  /**
   * The ResolveWindow result of each partition. Each key is an ExportRange that has only its topic
   * and partition set.
   */
  private final Map<ExportRange, WindowAnswer> partitionResults = new LinkedHashMap<>();

  ExportPlanner(
      Client client,
      ResolveWindowRequest request,
      SearchOptions search,
      Consumer<String> warnings) {
    this.warnings = warnings;
    this.client = client;
    this.search = search;
    this.request = request;
  }

  ExportPlan plan() throws InterruptedException {
    // Read the topic IDs first. If a topic is recreated afterwards, ExportRecords rejects the stale
    // ID.
    topics.putAll(
        TopicSummaries.of(
            client,
            request.getSource(),
            request.getQueriesList().stream().map(WindowQuery::getTopic).toList()));
    ExportPlan plan = resolveWidenedWindow();
    partitionResults.forEach(
        (partition, answer) -> {
          if (answer.hasError()) {
            plan.tally.addFailure(
                partition.getTopic(), partition.getPartition(), answer.getError());
          }
        });
    partitionResults.values().removeIf(WindowAnswer::hasError);
    if (request.getIsolationLevel() == IsolationLevel.ISOLATION_LEVEL_READ_COMMITTED) {
      // Read the last stable offsets after the window is resolved. Otherwise, newly produced
      // records could appear to belong to an open transaction.
      bounds(partitionsMatching(answer -> true), request.getIsolationLevel(), plan)
          .forEach(
              (partition, bounds) ->
                  plan.add(
                      partition,
                      Objects.requireNonNull(partitionResults.get(partition)),
                      bounds.getEndOffset()));
    } else {
      partitionResults.forEach((partition, answer) -> plan.add(partition, answer, Long.MAX_VALUE));
    }
    return plan;
  }

  /**
   * Resolves the window and stores the result of each partition. The window is first widened to
   * include records whose timestamps are out of order ({@code --max-lateness}) or differ from their
   * event time ({@code --event-time}). Returns a plan that has no ranges yet.
   */
  private ExportPlan resolveWidenedWindow() throws InterruptedException {
    OptionalLong latenessMs = search.lateness.millis();
    boolean unindexedEventTime = selectsByUnindexedTime();
    if (search.allowBounded && latenessMs.isEmpty() && !unindexedEventTime) {
      latenessMs = OptionalLong.of(ClockSkew.ORDINARY_MS);
    }
    ResolveWindowRequest.Builder widened = request.toBuilder();
    WindowQueryResult window = null;
    if (unindexedEventTime || latenessMs.isPresent()) {
      window = resolveTimes();
      long fromMs = window.getFromMs();
      long marginMs = latenessMs.orElse(Long.MAX_VALUE);
      setTimes(
          widened,
          Math.max(0, unindexedEventTime ? LongMath.saturatedSubtract(fromMs, marginMs) : fromMs),
          LongMath.saturatedAdd(Math.max(0, window.getToMs()), marginMs));
    }
    List<WindowQueryResult> results = resolve(widened);
    WindowQueryResult widenedWindow = results.get(0);
    window = Objects.requireNonNullElse(window, widenedWindow);
    ExportPlan plan =
        new ExportPlan(
            window.getFromMs(), window.getToMs(), search.allowBounded || latenessMs.isPresent());
    plan.unindexedEventTime = unindexedEventTime;
    topics.values().stream()
        .map(topic -> unindexedEventTime ? search.eventTime() : topic.getEventTime())
        .filter(field -> !field.isEmpty())
        .forEach(plan.eventTimeFields::add);
    storeResults(results, plan);
    retry(widenedWindow, plan);
    fallBackToFullScans(
        ExportPlan.hasNoTimeLimits(widenedWindow.getFromMs(), widenedWindow.getToMs()), plan);
    return plan;
  }

  /**
   * Asks the server to validate the window's start and end and to convert them to epoch
   * milliseconds. The query names a partition that cannot exist, so that the server fetches nothing
   * from Kafka. The {@code local_only} flag would also prevent fetching, but a query with that flag
   * can cause the server to start indexing the topic.
   */
  private WindowQueryResult resolveTimes() {
    WindowQuery.Builder query =
        request.getQueries(0).toBuilder().clearPartitions().addPartitions(Integer.MAX_VALUE);
    return resolve(request.toBuilder().clearMaxStalenessMs().clearQueries().addQueries(query))
        .get(0);
  }

  /**
   * Returns whether {@code --event-time} names a record field for which the server has no index.
   */
  private boolean selectsByUnindexedTime() {
    String field = search.eventTime();
    if (field.isEmpty()
        || topics.values().stream().allMatch(topic -> topic.getEventTime().equals(field))) {
      return false;
    }
    for (TopicSummary topic : topics.values()) {
      if (!topic.getEventTime().isEmpty() && search.lateness.millis().isPresent()) {
        throw new BadInputException(
            "--max-lateness",
            "--max-lateness with --event-time needs record timestamps, but source %s indexes %s by %s; remove one of the options, or use another source"
                .formatted(topic.getSource(), topic.getTopic(), topic.getEventTime()));
      }
    }
    return true;
  }

  private static void setTimes(ResolveWindowRequest.Builder window, long fromMs, long toMs) {
    // Turn off the server's check for times that are negative or do not look like milliseconds.
    window.setAllowUnusualTime(true);
    for (WindowQuery.Builder query : window.getQueriesBuilderList()) {
      query
          .setFrom(TimePoint.newBuilder().setEpochMs(fromMs))
          .setTo(TimePoint.newBuilder().setEpochMs(toMs));
    }
  }

  private List<WindowQueryResult> resolve(ResolveWindowRequest.Builder window) {
    // Do not let the server scan records in Kafka. The export reads the same records itself, so
    // they would be downloaded twice.
    window
        .setScan(ScanOptions.newBuilder().setAllowBounded(true).setMaxBytes(0))
        .setIsolationLevel(IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED);
    return client.resolver(stub -> stub.resolveWindow(window.build())).getResultsList();
  }

  private void storeResults(List<WindowQueryResult> results, ExportPlan plan) {
    for (WindowQueryResult result : results) {
      if (result.hasError()) {
        plan.tally.addFailure(result.getTopic(), result.getError());
      }
      result
          .getAnswersList()
          .forEach(
              answer ->
                  partitionResults.put(
                      partitionKey(result.getTopic(), answer.getPartition()), answer));
    }
  }

  /** Retries the partitions that had a retriable error, until an attempt makes no progress. */
  private void retry(WindowQueryResult widenedWindow, ExportPlan plan) throws InterruptedException {
    int previousCount = Integer.MAX_VALUE;
    while (true) {
      Map<String, List<Integer>> pending = partitionsMatching(ExportPlanner::mayRetry);
      int count = pending.values().stream().mapToInt(List::size).sum();
      if (count == 0 || count >= previousCount) {
        return;
      }
      if (previousCount == Integer.MAX_VALUE) {
        // Each attempt can last as long as the timeout, as under a quota.
        partitionResults.values().stream()
            .filter(ExportPlanner::mayRetry)
            .findFirst()
            .ifPresent(answer -> warnings.accept("retrying: " + answer.getError().getMessage()));
      }
      previousCount = count;
      Thread.sleep(BACKOFF_MS);
      ResolveWindowRequest.Builder next = request.toBuilder().clearQueries();
      pending.forEach(
          (topic, partitions) ->
              next.addQueriesBuilder().setTopic(topic).addAllPartitions(partitions));
      setTimes(next, widenedWindow.getFromMs(), widenedWindow.getToMs());
      storeResults(resolve(next), plan);
    }
  }

  private static boolean mayRetry(WindowAnswer answer) {
    return answer.getError().getRetriable() && !needsScan(answer);
  }

  private void fallBackToFullScans(boolean hasNoTimeLimits, ExportPlan plan) {
    // An export without time limits must include records that have no timestamp. Such records match
    // no window, so the export reads the whole log.
    if (hasNoTimeLimits) {
      partitionResults.replaceAll(
          (partition, answer) -> answer.hasError() ? answer : fullScanResult(answer.getBounds()));
    }
    Map<String, List<Integer>> unresolved = partitionsMatching(ExportPlanner::needsScan);
    partitionResults.values().removeIf(ExportPlanner::needsScan);
    bounds(unresolved, IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED, plan)
        .forEach(
            (partition, bounds) -> {
              if (!hasNoTimeLimits) {
                plan.fullScanPartitions.add(partition.getTopic(), partition.getPartition());
              }
              partitionResults.put(partition, fullScanResult(bounds));
            });
  }

  /**
   * Returns a result whose range is the whole log. Its {@code start_cut} flag means that records
   * deleted from the start of the log could have been in the window.
   */
  private static WindowAnswer fullScanResult(LogBounds bounds) {
    return WindowAnswer.newBuilder()
        .setBounds(bounds)
        .setStartCut(bounds.getLogStartOffset() > 0)
        .setRange(
            OffsetRange.newBuilder()
                .setStartOffset(bounds.getLogStartOffset())
                .setEndOffset(bounds.getEndOffset()))
        .build();
  }

  /** Returns whether the partition failed because resolving it requires scanning its records. */
  private static boolean needsScan(WindowAnswer answer) {
    return ScanBudgetOption.wasExceeded(answer.getError());
  }

  /**
   * Returns the current log start and end offsets of the partitions, and records any errors in the
   * plan.
   */
  private Map<ExportRange, LogBounds> bounds(
      Map<String, List<Integer>> selected, IsolationLevel isolation, ExportPlan plan) {
    if (selected.isEmpty()) {
      return Map.of();
    }
    ResolveTimestampRequest.Builder latest =
        ResolveTimestampRequest.newBuilder()
            .setSource(request.getSource())
            .setIsolationLevel(isolation);
    selected.forEach(
        (topic, partitions) ->
            latest
                .addQueriesBuilder()
                .setTopic(topic)
                .addAllPartitions(partitions)
                .setPosition(Position.newBuilder().setLatest(LatestPosition.getDefaultInstance())));
    Map<ExportRange, LogBounds> bounds = new LinkedHashMap<>();
    for (TimestampQueryResult result :
        client.resolver(stub -> stub.resolveTimestamp(latest.build())).getResultsList()) {
      if (result.hasError()) {
        plan.tally.addFailure(result.getTopic(), result.getError());
      }
      for (TimestampAnswer answer : result.getAnswersList()) {
        if (answer.hasError()) {
          plan.tally.addFailure(result.getTopic(), answer.getPartition(), answer.getError());
        } else {
          bounds.put(partitionKey(result.getTopic(), answer.getPartition()), answer.getBounds());
        }
      }
    }
    return bounds;
  }

  /** Returns the partitions whose result matches the filter, grouped by topic. */
  private Map<String, List<Integer>> partitionsMatching(Predicate<WindowAnswer> filter) {
    Map<String, List<Integer>> selected = new LinkedHashMap<>();
    partitionResults.forEach(
        (partition, answer) -> {
          if (filter.test(answer)) {
            selected
                .computeIfAbsent(partition.getTopic(), topic -> new ArrayList<>())
                .add(partition.getPartition());
          }
        });
    return selected;
  }

  private ExportRange partitionKey(String topic, int partition) {
    return ExportRange.newBuilder()
        .setTopic(topic)
        .setTopicId(topics.getOrDefault(topic, TopicSummary.getDefaultInstance()).getTopicId())
        .setPartition(partition)
        .build();
  }
}
