package io.whence.cli.export;

import com.google.common.math.LongMath;
import io.whence.cli.options.Client;
import io.whence.cli.options.ScanBudgetOption;
import io.whence.cli.output.BadInputException;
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
  private final Map<String, TopicSummary> topics = new HashMap<>();

  /**
   * The ResolveWindow result of each partition. Each key is an ExportRange that has only its topic
   * and partition set.
   */
  private final Map<ExportRange, WindowAnswer> answers = new LinkedHashMap<>();

  ExportPlanner(Client client, ResolveWindowRequest request, SearchOptions search) {
    this.client = client;
    this.search = search;
    this.request = request;
  }

  ExportPlan plan() throws InterruptedException {
    // Read the topic IDs first. If a topic is recreated afterwards, ExportRecords rejects the stale
    // ID.
    request
        .getQueriesList()
        .forEach(query -> topics.computeIfAbsent(query.getTopic(), this::describe));
    ExportPlan plan = locate();
    answers.forEach(
        (partition, answer) -> {
          if (answer.hasError()) {
            plan.tally.failed(partition.getTopic(), partition.getPartition(), answer.getError());
          }
        });
    answers.values().removeIf(WindowAnswer::hasError);
    if (request.getIsolationLevel() == IsolationLevel.ISOLATION_LEVEL_READ_COMMITTED) {
      // Read the last stable offsets after the window is resolved. Otherwise, newly produced
      // records could appear to belong to an open transaction.
      bounds(select(answer -> true), request.getIsolationLevel(), plan)
          .forEach(
              (partition, bounds) ->
                  plan.add(
                      partition,
                      Objects.requireNonNull(answers.get(partition)),
                      bounds.getEndOffset()));
    } else {
      answers.forEach((partition, answer) -> plan.add(partition, answer, Long.MAX_VALUE));
    }
    return plan;
  }

  /**
   * Resolves the window, widened as {@code --max-lateness} and {@code --event-time} require.
   * Returns a plan that has no ranges yet.
   */
  private ExportPlan locate() throws InterruptedException {
    OptionalLong latenessMs = search.lateness.millis();
    boolean unindexedEventTime = selectsByUnindexedTime();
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
        .forEach(plan.eventTimes::add);
    collect(results, plan);
    retry(widenedWindow, plan);
    fallBackToFullScans(
        ExportPlan.isUnbounded(widenedWindow.getFromMs(), widenedWindow.getToMs()), plan);
    return plan;
  }

  /**
   * Has the server validate the window's start and end and convert them to epoch milliseconds. The
   * query names a partition that cannot exist, so that the server fetches nothing from Kafka. A
   * {@code local_only} query would also fetch nothing, but it can cause the server to start
   * indexing the topic.
   */
  private WindowQueryResult resolveTimes() {
    WindowQuery.Builder query =
        request.getQueries(0).toBuilder().clearPartitions().addPartitions(Integer.MAX_VALUE);
    return resolve(request.toBuilder().clearMaxStalenessMs().clearQueries().addQueries(query))
        .get(0);
  }

  /** Returns whether {@code --event-time} names a field that the source does not index. */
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
    window.setAllowUnusualTime(true);
    for (WindowQuery.Builder query : window.getQueriesBuilderList()) {
      query
          .setFrom(TimePoint.newBuilder().setEpochMs(fromMs))
          .setTo(TimePoint.newBuilder().setEpochMs(toMs));
    }
  }

  private List<WindowQueryResult> resolve(ResolveWindowRequest.Builder window) {
    // Disable the server's scan. The export reads the records itself, so a scan would download them
    // twice.
    window
        .setScan(ScanOptions.newBuilder().setAllowBounded(true).setMaxBytes(0))
        .setIsolationLevel(IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED);
    return client.resolver(stub -> stub.resolveWindow(window.build())).getResultsList();
  }

  private void collect(List<WindowQueryResult> results, ExportPlan plan) {
    for (WindowQueryResult result : results) {
      if (result.hasError()) {
        plan.tally.failed(result.getTopic(), result.getError());
      }
      result
          .getAnswersList()
          .forEach(answer -> answers.put(key(result.getTopic(), answer.getPartition()), answer));
    }
  }

  /** Retries failed partitions for as long as each attempt resolves some of them. */
  private void retry(WindowQueryResult widenedWindow, ExportPlan plan) throws InterruptedException {
    int previousCount = Integer.MAX_VALUE;
    while (true) {
      Map<String, List<Integer>> pending =
          select(answer -> answer.getError().getRetriable() && !needsScan(answer));
      int count = pending.values().stream().mapToInt(List::size).sum();
      if (count == 0 || count >= previousCount) {
        return;
      }
      previousCount = count;
      Thread.sleep(BACKOFF_MS);
      ResolveWindowRequest.Builder next = request.toBuilder().clearQueries();
      pending.forEach(
          (topic, partitions) ->
              next.addQueriesBuilder().setTopic(topic).addAllPartitions(partitions));
      setTimes(next, widenedWindow.getFromMs(), widenedWindow.getToMs());
      collect(resolve(next), plan);
    }
  }

  private void fallBackToFullScans(boolean unbounded, ExportPlan plan) {
    // An export without time limits must include records that have no timestamp. No window matches
    // those records, so it reads the whole log.
    Predicate<WindowAnswer> needsWholeLog =
        answer -> needsScan(answer) || (unbounded && !answer.hasError());
    Map<String, List<Integer>> unresolved = select(needsWholeLog);
    answers.values().removeIf(needsWholeLog);
    bounds(unresolved, IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED, plan)
        .forEach(
            (partition, bounds) -> {
              if (!unbounded) {
                plan.fullScanPartitions.add(partition.getTopic(), partition.getPartition());
              }
              answers.put(partition, fullScanResult(bounds));
            });
  }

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

  private static boolean needsScan(WindowAnswer answer) {
    return ScanBudgetOption.wasExceeded(answer.getError());
  }

  /** Returns the current bounds of the partitions, and adds failures to the plan. */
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
        plan.tally.failed(result.getTopic(), result.getError());
      }
      for (TimestampAnswer answer : result.getAnswersList()) {
        if (answer.hasError()) {
          plan.tally.failed(result.getTopic(), answer.getPartition(), answer.getError());
        } else {
          bounds.put(key(result.getTopic(), answer.getPartition()), answer.getBounds());
        }
      }
    }
    return bounds;
  }

  private Map<String, List<Integer>> select(Predicate<WindowAnswer> filter) {
    Map<String, List<Integer>> selected = new LinkedHashMap<>();
    answers.forEach(
        (partition, answer) -> {
          if (filter.test(answer)) {
            selected
                .computeIfAbsent(partition.getTopic(), topic -> new ArrayList<>())
                .add(partition.getPartition());
          }
        });
    return selected;
  }

  private ExportRange key(String topic, int partition) {
    return ExportRange.newBuilder()
        .setTopic(topic)
        .setTopicId(topics.getOrDefault(topic, TopicSummary.getDefaultInstance()).getTopicId())
        .setPartition(partition)
        .build();
  }

  private TopicSummary describe(String topic) {
    return TopicSummaries.of(client, request.getSource(), topic);
  }
}
