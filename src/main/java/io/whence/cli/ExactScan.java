package io.whence.cli;

import io.grpc.Status;
import io.whence.cli.options.Client;
import io.whence.cli.options.ScanBudgetOption;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.BoundedResult;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.ScanOptions;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import io.whence.v1.TimestampQueryResult;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQuery;
import io.whence.v1.WindowQueryResult;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Implements {@code --exact}. The server limits the bytes that one request may scan (the scan
 * budget). When it reaches the limit, it returns a partial ("bounded") result with a resume token.
 * This class resends the lookup with the resume tokens until every result is complete. Immutable.
 *
 * <p>The follow-up requests set {@code allow_unusual_time}, which disables the server's check for
 * timestamps in the wrong unit, because the server has already accepted their times.
 */
record ExactScan(Client client, OutputOptions output) {
  private static final int MAX_STALLED_REQUESTS = 5;
  private static final int BAR_WIDTH = 20;

  ResolveTimestampResponse complete(
      ResolveTimestampRequest request, ResolveTimestampResponse firstResponse) {
    ResolveTimestampResponse.Builder response = firstResponse.toBuilder();
    for (int i = 0; i < firstResponse.getResultsCount(); i++) {
      TimestampQueryResult.Builder result = response.getResultsBuilder(i);
      Position position =
          withAbsoluteTime(request.getQueries(i).getPosition(), result.getTargetTimestampMs());
      resumeUntilExact(
          result.getTopic(),
          () -> ResultView.of(result),
          request.getScan(),
          (partitions, scan) -> {
            ResolveTimestampRequest nextRequest =
                request.toBuilder()
                    .setAllowUnusualTime(true)
                    .setScan(scan)
                    .clearQueries()
                    .addQueries(
                        TimestampQuery.newBuilder()
                            .setTopic(result.getTopic())
                            .addAllPartitions(partitions)
                            .setPosition(position))
                    .build();
            TimestampQueryResult nextResult =
                client.resolver(resolver -> resolver.resolveTimestamp(nextRequest)).getResults(0);
            List<TimestampAnswer> answers =
                merge(
                    result.getAnswersList(),
                    nextResult.getAnswersList(),
                    TimestampAnswer::getPartition);
            result.clearAnswers();
            if (nextResult.hasError()) {
              result.setError(nextResult.getError());
            } else {
              result.addAllAnswers(answers);
            }
          });
    }
    return response.build();
  }

  ResolveWindowResponse complete(
      ResolveWindowRequest request, ResolveWindowResponse firstResponse) {
    ResolveWindowResponse.Builder response = firstResponse.toBuilder();
    for (WindowQueryResult.Builder result : response.getResultsBuilderList()) {
      resumeUntilExact(
          result.getTopic(),
          () -> ResultView.of(result),
          request.getScan(),
          (partitions, scan) -> {
            ResolveWindowRequest nextRequest =
                request.toBuilder()
                    .setAllowUnusualTime(true)
                    .setScan(scan)
                    .clearQueries()
                    .addQueries(
                        WindowQuery.newBuilder()
                            .setTopic(result.getTopic())
                            .addAllPartitions(partitions)
                            .setFrom(timePoint(result.getFromMs()))
                            .setTo(timePoint(result.getToMs())))
                    .build();
            WindowQueryResult nextResult =
                client.resolver(resolver -> resolver.resolveWindow(nextRequest)).getResults(0);
            List<WindowAnswer> answers =
                merge(
                    result.getAnswersList(),
                    nextResult.getAnswersList(),
                    WindowAnswer::getPartition);
            result.clearAnswers();
            if (nextResult.hasError()) {
              result.setError(nextResult.getError());
            } else {
              result.addAllAnswers(answers);
            }
          });
    }
    return response.build();
  }

  private void resumeUntilExact(
      String topic,
      Supplier<List<ResultView>> results,
      ScanOptions initialOptions,
      BiConsumer<List<Integer>, ScanOptions> sendRequest) {
    ScanOptions scan = retryOverBudget(results, initialOptions, sendRequest);
    long total = 1;
    long minRemaining = Long.MAX_VALUE;
    int stalledRequests = 0;
    try {
      for (Map<Integer, BoundedResult> pending = BoundedResults.byPartition(results.get());
          !pending.isEmpty();
          pending = BoundedResults.byPartition(results.get())) {
        long remaining =
            pending.values().stream().mapToLong(BoundedResult::getRemainingOffsets).sum();
        stalledRequests = remaining < minRemaining ? 0 : stalledRequests + 1;
        if (stalledRequests == MAX_STALLED_REQUESTS) {
          throw new CallFailedException(
              client.server(),
              Status.RESOURCE_EXHAUSTED
                  .withDescription(
                      "the scan of "
                          + topic
                          + " is not progressing; raise --scan-budget or --timeout")
                  .asRuntimeException());
        }
        minRemaining = Math.min(minRemaining, remaining);
        total = Math.max(total, remaining);
        showProgress(topic, remaining, total);
        int overBudgetCount = partitionsOverBudget(results.get()).size();
        sendRequest.accept(List.copyOf(pending.keySet()), withResumeTokens(scan, pending));
        if (partitionsOverBudget(results.get()).size() > overBudgetCount) {
          scan = retryOverBudget(results, scan, sendRequest);
        }
      }
    } finally {
      output.progress("");
    }
  }

  /**
   * Retries the partitions that failed because they exceeded the scan budget. An error has no
   * resume token, so the retry starts over with the maximum budget. Returns the scan options for
   * subsequent requests.
   */
  private static ScanOptions retryOverBudget(
      Supplier<List<ResultView>> results,
      ScanOptions initialOptions,
      BiConsumer<List<Integer>, ScanOptions> sendRequest) {
    ScanOptions scan = initialOptions;
    int previousFailureCount = Integer.MAX_VALUE;
    for (List<Integer> failedPartitions = partitionsOverBudget(results.get());
        !failedPartitions.isEmpty() && failedPartitions.size() < previousFailureCount;
        failedPartitions = partitionsOverBudget(results.get())) {
      previousFailureCount = failedPartitions.size();
      scan = initialOptions.toBuilder().setMaxBytes(ScanBudgetOption.MAX_BYTES).build();
      sendRequest.accept(failedPartitions, scan);
    }
    return scan;
  }

  private void showProgress(String topic, long remaining, long total) {
    int filledColumns = (int) (BAR_WIDTH * (1 - (double) remaining / total));
    String bar = "#".repeat(filledColumns) + "-".repeat(BAR_WIDTH - filledColumns);
    output.progress("[" + bar + "] " + remaining + " offsets left in " + topic);
  }

  private static ScanOptions withResumeTokens(
      ScanOptions options, Map<Integer, BoundedResult> pending) {
    return options.toBuilder()
        .addAllResumeTokens(pending.values().stream().map(BoundedResult::getResumeToken).toList())
        .build();
  }

  private static <A> List<A> merge(
      List<A> previous, List<A> updates, Function<A, Integer> partition) {
    Map<Integer, A> updated =
        updates.stream().collect(Collectors.toMap(partition, Function.identity()));
    return previous.stream()
        .map(answer -> updated.getOrDefault(partition.apply(answer), answer))
        .toList();
  }

  private static List<Integer> partitionsOverBudget(List<ResultView> results) {
    return results.stream()
        .filter(result -> ScanBudgetOption.wasExceeded(result.error()))
        .map(ResultView::partition)
        .toList();
  }

  /**
   * Replaces the position's time with an absolute one, so that every request uses the same
   * timestamp.
   */
  private static Position withAbsoluteTime(Position position, long epochMs) {
    if (position.hasAtOrBefore()) {
      return position.toBuilder().setAtOrBefore(timePoint(epochMs)).build();
    }
    if (position.hasAllAfter()) {
      return position.toBuilder().setAllAfter(timePoint(epochMs)).build();
    }
    return position.hasAtOrAfter()
        ? position.toBuilder().setAtOrAfter(timePoint(epochMs)).build()
        : position;
  }

  private static TimePoint timePoint(long epochMs) {
    return TimePoint.newBuilder().setEpochMs(epochMs).build();
  }
}
