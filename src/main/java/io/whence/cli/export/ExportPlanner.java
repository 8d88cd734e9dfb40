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
 * Resolves one window to an {@link ExportPlan}. It always resolves as read uncommitted, so that the
 * plan covers the records that an open transaction holds back. Thread safety: single-writer.
 */
final class ExportPlanner {
  private static final long BACKOFF_MS = 500;

  private final Client client;
  private final ResolveWindowRequest request;
  private final SearchOptions search;
  private final Map<String, TopicSummary> topics = new HashMap<>();

  /** The keys identify partitions and have no offsets. */
  private final Map<ExportRange, WindowAnswer> answers = new LinkedHashMap<>();

  ExportPlanner(Client client, ResolveWindowRequest request, SearchOptions search) {
    this.client = client;
    this.search = search;
    this.request = request;
  }

  ExportPlan plan() throws InterruptedException {
    // Read the IDs first, so that the offsets cannot belong to an earlier topic of the same name.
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
      // Read after the window, so that newly produced records cannot appear to be held back.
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

  /** Resolves the times at which the window's records can be stored, and creates an empty plan. */
  private ExportPlan locate() throws InterruptedException {
    OptionalLong latenessMs = search.lateness.millis();
    boolean otherClock = selectsByOtherClock();
    ResolveWindowRequest.Builder located = request.toBuilder();
    WindowQueryResult window = null;
    if (otherClock || latenessMs.isPresent()) {
      window = resolveTimes();
      long fromMs = window.getFromMs();
      long marginMs = latenessMs.orElse(Long.MAX_VALUE);
      setTimes(
          located,
          Math.max(0, otherClock ? LongMath.saturatedSubtract(fromMs, marginMs) : fromMs),
          LongMath.saturatedAdd(Math.max(0, window.getToMs()), marginMs));
    }
    List<WindowQueryResult> results = resolve(located);
    WindowQueryResult searched = results.get(0);
    window = Objects.requireNonNullElse(window, searched);
    ExportPlan plan =
        new ExportPlan(
            window.getFromMs(), window.getToMs(), search.allowBounded || latenessMs.isPresent());
    plan.otherClock = otherClock;
    topics.values().stream()
        .map(topic -> otherClock ? search.eventTime() : topic.getEventTime())
        .filter(field -> !field.isEmpty())
        .forEach(plan.eventTimes::add);
    collect(results, plan);
    retry(searched, plan);
    useWholeLogs(ExportPlan.isUnbounded(searched.getFromMs(), searched.getToMs()), plan);
    return plan;
  }

  /**
   * Has the server validate the window's times and convert them to epoch milliseconds. The query
   * names a partition that cannot exist, so that it downloads nothing. A {@code local_only} query
   * would do the same, but it can start an on-demand index.
   */
  private WindowQueryResult resolveTimes() {
    WindowQuery.Builder query =
        request.getQueries(0).toBuilder().clearPartitions().addPartitions(Integer.MAX_VALUE);
    return resolve(request.toBuilder().clearMaxStalenessMs().clearQueries().addQueries(query))
        .get(0);
  }

  /** Returns whether --event-time names a field that the source's lookups do not use. */
  private boolean selectsByOtherClock() {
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
    // The export reads the records itself, so a scan would download them twice.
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
  private void retry(WindowQueryResult searched, ExportPlan plan) throws InterruptedException {
    int previous = Integer.MAX_VALUE;
    while (true) {
      Map<String, List<Integer>> pending =
          select(answer -> answer.getError().getRetriable() && !needsScan(answer));
      int count = pending.values().stream().mapToInt(List::size).sum();
      if (count == 0 || count >= previous) {
        return;
      }
      previous = count;
      Thread.sleep(BACKOFF_MS);
      ResolveWindowRequest.Builder next = request.toBuilder().clearQueries();
      pending.forEach(
          (topic, partitions) ->
              next.addQueriesBuilder().setTopic(topic).addAllPartitions(partitions));
      setTimes(next, searched.getFromMs(), searched.getToMs());
      collect(resolve(next), plan);
    }
  }

  private void useWholeLogs(boolean unbounded, ExportPlan plan) {
    // An unbounded export includes records without a timestamp, which are in no window.
    Predicate<WindowAnswer> whole =
        answer -> needsScan(answer) || (unbounded && !answer.hasError());
    Map<String, List<Integer>> unresolved = select(whole);
    answers.values().removeIf(whole);
    bounds(unresolved, IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED, plan)
        .forEach(
            (partition, bounds) -> {
              if (!unbounded) {
                plan.wholeLogs.add(partition.getTopic(), partition.getPartition());
              }
              answers.put(partition, wholeLog(bounds));
            });
  }

  private static WindowAnswer wholeLog(LogBounds bounds) {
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
