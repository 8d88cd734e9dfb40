package io.whence.cli;

import io.grpc.Status;
import io.whence.cli.options.Client;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Repeats lookups with their resume tokens until no result is bounded. Immutable. */
record ExactScan(Client client, OutputOptions output) {
  private static final int MAX_STALLED_STEPS = 5;
  private static final int BAR_WIDTH = 20;

  ResolveTimestampResponse complete(
      ResolveTimestampRequest request, ResolveTimestampResponse first) {
    ResolveTimestampResponse.Builder response = first.toBuilder();
    for (int i = 0; i < first.getResultsCount(); i++) {
      TimestampQueryResult.Builder result = response.getResultsBuilder(i);
      Position position =
          pinned(request.getQueries(i).getPosition(), result.getTargetTimestampMs());
      repeat(
          result.getTopic(),
          () -> BoundedResults.of(result.build()),
          pending -> {
            ResolveTimestampRequest next =
                request.toBuilder()
                    .setAllowUnusualTime(true)
                    .setScan(resume(request.getScan(), pending))
                    .clearQueries()
                    .addQueries(
                        TimestampQuery.newBuilder()
                            .setTopic(result.getTopic())
                            .addAllPartitions(pending.keySet())
                            .setPosition(position))
                    .build();
            TimestampQueryResult step =
                client.resolver(resolver -> resolver.resolveTimestamp(next)).getResults(0);
            List<TimestampAnswer> answers =
                merge(
                    result.getAnswersList(), step.getAnswersList(), TimestampAnswer::getPartition);
            result.clearAnswers();
            if (step.hasError()) {
              result.setError(step.getError());
            } else {
              result.addAllAnswers(answers);
            }
          });
    }
    return response.build();
  }

  ResolveWindowResponse complete(ResolveWindowRequest request, ResolveWindowResponse first) {
    ResolveWindowResponse.Builder response = first.toBuilder();
    for (WindowQueryResult.Builder result : response.getResultsBuilderList()) {
      repeat(
          result.getTopic(),
          () -> BoundedResults.of(result.build()),
          pending -> {
            ResolveWindowRequest next =
                request.toBuilder()
                    .setAllowUnusualTime(true)
                    .setScan(resume(request.getScan(), pending))
                    .clearQueries()
                    .addQueries(
                        WindowQuery.newBuilder()
                            .setTopic(result.getTopic())
                            .addAllPartitions(pending.keySet())
                            .setFrom(epoch(result.getFromMs()))
                            .setTo(epoch(result.getToMs())))
                    .build();
            WindowQueryResult step =
                client.resolver(resolver -> resolver.resolveWindow(next)).getResults(0);
            List<WindowAnswer> answers =
                merge(result.getAnswersList(), step.getAnswersList(), WindowAnswer::getPartition);
            result.clearAnswers();
            if (step.hasError()) {
              result.setError(step.getError());
            } else {
              result.addAllAnswers(answers);
            }
          });
    }
    return response.build();
  }

  private void repeat(
      String topic,
      Supplier<Map<Integer, BoundedResult>> bounded,
      Consumer<Map<Integer, BoundedResult>> step) {
    long total = 1;
    long least = Long.MAX_VALUE;
    int stalled = 0;
    try {
      for (Map<Integer, BoundedResult> pending = bounded.get();
          !pending.isEmpty();
          pending = bounded.get()) {
        long remaining =
            pending.values().stream().mapToLong(BoundedResult::getRemainingOffsets).sum();
        stalled = remaining < least ? 0 : stalled + 1;
        if (stalled == MAX_STALLED_STEPS) {
          throw new CallFailedException(
              client.server(),
              Status.RESOURCE_EXHAUSTED
                  .withDescription(
                      "the scan of "
                          + topic
                          + " is not progressing; raise --scan-budget or --timeout")
                  .asRuntimeException());
        }
        least = Math.min(least, remaining);
        total = Math.max(total, remaining);
        int done = (int) (BAR_WIDTH * (1 - (double) remaining / total));
        output.progress(
            "["
                + "#".repeat(done)
                + "-".repeat(BAR_WIDTH - done)
                + "] "
                + remaining
                + " offsets left in "
                + topic);
        step.accept(pending);
      }
    } finally {
      output.progress("");
    }
  }

  private static ScanOptions resume(ScanOptions options, Map<Integer, BoundedResult> pending) {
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

  /** Keeps a relative time from moving between requests. */
  private static Position pinned(Position position, long epochMs) {
    if (position.hasAtOrBefore()) {
      return position.toBuilder().setAtOrBefore(epoch(epochMs)).build();
    }
    if (position.hasAllAfter()) {
      return position.toBuilder().setAllAfter(epoch(epochMs)).build();
    }
    return position.hasAtOrAfter()
        ? position.toBuilder().setAtOrAfter(epoch(epochMs)).build()
        : position;
  }

  private static TimePoint epoch(long epochMs) {
    return TimePoint.newBuilder().setEpochMs(epochMs).build();
  }
}
