package io.whence.cli;

import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Failure;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.Outcome;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WatchDone;
import io.whence.v1.WatchProgress;
import io.whence.v1.WatchQuery;
import io.whence.v1.WatchStarted;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;
import io.whence.v1.WatchedPartition;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Prints the events of a WatchTimestamp stream, which reports when each partition reaches a target
 * timestamp. Keeps its state across reconnects, so that each partition's result is printed only
 * once. Not thread-safe.
 */
final class WatchSession {
  private final OutputOptions output;
  private final TimeDisplay times;
  private final String isolation;
  private final Set<PartitionKey> reportedPartitions = new HashSet<>();
  private final Tally tally = new Tally();
  private WatchTimestampRequest request;
  private int partitionCount;
  private boolean hasStarted;

  /** The number of partitions that were created after the watch started and were not watched. */
  private int unwatchedCount;

  WatchSession(
      WatchTimestampRequest request, OutputOptions output, TimeDisplay times, String isolation) {
    this.request = request;
    this.output = output;
    this.times = times;
    this.isolation = isolation;
  }

  /**
   * Returns the request to send. After the watch has started, the request contains absolute
   * timestamps instead of relative times.
   */
  WatchTimestampRequest request() {
    return request;
  }

  boolean hasStarted() {
    return hasStarted;
  }

  long reportedCount() {
    return reportedPartitions.size();
  }

  /** Prints an event, and returns whether standard output is still open. */
  boolean accept(WatchTimestampResponse event) {
    switch (event.getEventCase()) {
      case STARTED -> onStarted(event);
      case PARTITION -> onPartition(event);
      case PROGRESS -> onProgress(event);
      case DONE -> onDone(event);
      case EVENT_NOT_SET -> {} // An event type from a newer server.
    }
    return !output.out().checkError();
  }

  private void onStarted(WatchTimestampResponse event) {
    WatchStarted started = event.getStarted();
    partitionCount = started.getPartitionCount();
    if (hasStarted) {
      return;
    }
    hasStarted = true;
    useAbsoluteTimes(started);
    if (output.json()) {
      output.printJsonLine(event);
      return;
    }
    Set<String> targets = new TreeSet<>();
    started.getTargetTimestampMsList().forEach(ms -> targets.add(times.textWithUtcAndEpoch(ms)));
    output.line("watching " + String.join(", ", targets), TextStyle.BOLD);
    output.line(
        "  source "
            + DisplayText.printable(started.getSource())
            + ", "
            + isolation
            + ", "
            + partitionCount
            + " partitions",
        TextStyle.DIM);
  }

  /**
   * Updates the request with the absolute timestamps that the server resolved, so that the target
   * times do not change after a reconnect.
   */
  private void useAbsoluteTimes(WatchStarted started) {
    // The timestamps come from the server, so skip its check for epoch values in the wrong unit.
    WatchTimestampRequest.Builder absolute = request.toBuilder().setAllowUnusualTime(true);
    for (int i = 0;
        i < started.getTargetTimestampMsCount() && i < absolute.getQueriesCount();
        i++) {
      absolute
          .getQueriesBuilder(i)
          .setTime(TimePoint.newBuilder().setEpochMs(started.getTargetTimestampMs(i)));
    }
    request = absolute.build();
  }

  private void onPartition(WatchTimestampResponse event) {
    WatchedPartition partition = event.getPartition();
    TimestampAnswer answer = partition.getAnswer();
    if (!reportedPartitions.add(
        new PartitionKey(partition.getQueryIndex(), answer.getPartition()))) {
      return;
    }
    tally.add(answer.getOutcome());
    String partitionName = partition.getTopic() + " partition " + answer.getPartition();
    if (answer.hasError()) {
      tally.addFailure(partition.getTopic(), answer.getPartition(), answer.getError());
    }
    if (output.json()) {
      output.printJsonLine(event);
    } else if (answer.getOutcome() == Outcome.OUTCOME_FOUND) {
      output.line(
          times.text(event.getServerTimeMs())
              + "  "
              + DisplayText.printable(partitionName)
              + ": offset "
              + answer.getOffset()
              + describeRecord(answer));
    } else {
      output.line(
          times.text(event.getServerTimeMs())
              + "  "
              + DisplayText.printable(partitionName)
              + ": failed",
          TextStyle.RED);
    }
  }

  private String describeRecord(TimestampAnswer answer) {
    if (!answer.getRecord().hasTimestampMs()) {
      return "";
    }
    return ", "
        + output.timeColumnHeading()
        + " "
        + times.text(answer.getRecord().getTimestampMs())
        + " ("
        + TimeDisplay.formatSignedDuration(answer.getDistanceMs())
        + ")"
        + (answer.getFutureTimestamp() ? ", future" : "")
        + (answer.getStartCut() ? ", older records deleted" : "")
        + (answer.getUntimedCount() > 0
            ? ", " + Plurals.count(answer.getUntimedCount(), "record") + " without a time"
            : "");
  }

  private void onProgress(WatchTimestampResponse event) {
    WatchProgress progress = event.getProgress();
    if (output.json()) {
      output.printJsonLine(event);
    } else {
      output.line(
          times.text(event.getServerTimeMs())
              + "  "
              + progress.getReachedCount()
              + " reached, "
              + progress.getWaitingCount()
              + " waiting, "
              + progress.getFailedCount()
              + " failed",
          TextStyle.DIM);
    }
  }

  private void onDone(WatchTimestampResponse event) {
    unwatchedCount = event.getDone().getUnwatchedCount();
    if (output.json()) {
      WatchDone totals =
          event.getDone().toBuilder()
              .setReachedCount(tally.matchCount())
              .setFailedCount(tally.resultCount() - tally.matchCount())
              .build();
      output.printJsonLine(event.toBuilder().setDone(totals).build());
    } else {
      output.line(
          tally.matchCount() + " of " + partitionCount + " partitions reached", TextStyle.BOLD);
      tally.printFailures(output);
    }
    if (unwatchedCount > 0) {
      output.warn(
          "did not watch %s added to %s in the meantime; run the command again"
              .formatted(
                  Plurals.count(unwatchedCount, "partition"),
                  request.getQueriesList().stream()
                      .filter(query -> query.getPartitionsCount() == 0)
                      .map(WatchQuery::getTopic)
                      .collect(Collectors.joining(" or "))));
    }
  }

  void reportDisconnect(CallFailedException failure) {
    Failure.of(failure).print(output.commandSpec());
    output.err().println("whence: connection lost; retrying every second");
    output.err().flush();
  }

  /** Reports how many partitions are still pending, and returns the exit code. */
  int reportTimeout() {
    output
        .err()
        .println(
            "whence: --for elapsed; "
                + (partitionCount - tally.resultCount())
                + " of "
                + partitionCount
                + " partitions have not reached the timestamp");
    return tally.matchCount() > 0 ? ExitCode.SOME_FAILED : ExitCode.NOTHING_FOUND;
  }

  int exitCode() {
    return unwatchedCount > 0 ? ExitCode.SOME_FAILED : tally.exitCode();
  }

  private record PartitionKey(int queryIndex, int partition) {}
}
