package io.whence.cli.demo;

import io.whence.cli.WindowTable;
import io.whence.cli.options.Client;
import io.whence.cli.output.Cells;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.LocalTime;
import io.whence.v1.MaxTimestampPosition;
import io.whence.v1.Outcome;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQuery;
import io.whence.v1.WindowQueryResult;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.OptionalLong;

/**
 * Runs the demo's queries for the offsets in a one-hour time window, and prints the results.
 * Immutable.
 */
record DemoQueries(Client client, OutputOptions output) {
  static final String ZONE = "Asia/Shanghai";
  private static final int FROM_HOUR = 15;

  /** Returns yesterday's date in Shanghai. */
  static LocalDate yesterday(Instant now) {
    return now.atZone(ZoneId.of(ZONE)).toLocalDate().minusDays(1);
  }

  /** Returns the start of the queried hour. */
  static LocalDateTime windowStart(LocalDate day) {
    return day.atTime(FROM_HOUR, 0);
  }

  void showEmbedded(String topic, LocalDate yesterday) {
    print(resolveHour("embedded", topic, windowStart(yesterday)));
  }

  /**
   * Queries the sample broker log directory (the archive) for 15:00 to 16:00 yesterday. If no
   * record matches, tries the same hour on the archive's last full day, and finally the archive's
   * last hour.
   */
  void showArchive(String topic, LocalDate yesterday) {
    ResolveWindowResponse yesterdayResponse = resolveHour("sample", topic, windowStart(yesterday));
    if (hasMatches(yesterdayResponse)) {
      print(yesterdayResponse);
      return;
    }
    output.line(
        "  yesterday, source sample, topic " + topic + ": " + describeNoMatches(yesterdayResponse));
    OptionalLong maxTimestampMs = maxTimestampMs(topic);
    if (maxTimestampMs.isEmpty()) {
      return;
    }
    TimeDisplay times = new TimeDisplay(ZoneId.of(ZONE));
    output.line(
        "  the newest record is from "
            + times.text(maxTimestampMs.getAsLong())
            + "; querying that period instead:");
    output.line("");
    LocalDateTime end =
        Instant.ofEpochMilli(maxTimestampMs.getAsLong()).atZone(ZoneId.of(ZONE)).toLocalDateTime();
    ResolveWindowResponse lastDayResponse =
        resolveHour("sample", topic, windowStart(lastFullDay(end)));
    print(
        hasMatches(lastDayResponse)
            ? lastDayResponse
            : resolveHour("sample", topic, end.truncatedTo(ChronoUnit.HOURS)));
  }

  /**
   * Returns the last full day in a log whose newest record is at {@code end}. A day is treated as
   * full if the log extends to at least 23:00 on that day.
   */
  private static LocalDate lastFullDay(LocalDateTime end) {
    return end.plusHours(1).toLocalDate().minusDays(1);
  }

  ResolveWindowResponse resolveHour(String source, String topic, LocalDateTime from) {
    WindowQuery.Builder query =
        WindowQuery.newBuilder()
            .setTopic(topic)
            .setFrom(toTimePoint(from))
            .setTo(toTimePoint(from.plusHours(1)));
    ResolveWindowRequest request =
        ResolveWindowRequest.newBuilder().setSource(source).addQueries(query).build();
    return client.resolver(r -> r.resolveWindow(request));
  }

  private static TimePoint toTimePoint(LocalDateTime time) {
    return TimePoint.newBuilder()
        .setLocalTime(LocalTime.newBuilder().setDateTime(time + ":00").setZone(ZONE))
        .build();
  }

  private OptionalLong maxTimestampMs(String topic) {
    ResolveTimestampRequest request =
        ResolveTimestampRequest.newBuilder()
            .setSource("sample")
            .addQueries(
                TimestampQuery.newBuilder()
                    .setTopic(topic)
                    .setPosition(
                        Position.newBuilder()
                            .setMaxTimestamp(MaxTimestampPosition.getDefaultInstance())))
            .build();
    ResolveTimestampResponse response = client.resolver(r -> r.resolveTimestamp(request));
    return response.getResultsList().stream()
        .flatMap(result -> result.getAnswersList().stream())
        .filter(answer -> answer.getRecord().hasTimestampMs() && !answer.getFutureTimestamp())
        .mapToLong(answer -> answer.getRecord().getTimestampMs())
        .max();
  }

  private static boolean hasMatches(ResolveWindowResponse response) {
    return partitionResults(response).stream()
        .anyMatch(a -> a.getOutcome() == Outcome.OUTCOME_FOUND);
  }

  private static List<WindowAnswer> partitionResults(ResolveWindowResponse response) {
    return response.getResultsList().stream()
        .flatMap(result -> result.getAnswersList().stream())
        .toList();
  }

  private static String describeNoMatches(ResolveWindowResponse response) {
    List<String> outcomeLabels =
        partitionResults(response).stream()
            .map(a -> Cells.outcome(a.getOutcome()).text())
            .distinct()
            .toList();
    return "nothing found in "
        + Plurals.count(partitionResults(response).size(), "partition")
        + " ("
        + String.join(", ", outcomeLabels)
        + ")";
  }

  void print(ResolveWindowResponse response) {
    WindowTable table = new WindowTable(output, new TimeDisplay(ZoneId.of(ZONE)));
    Tally failures = new Tally();
    for (WindowQueryResult result : response.getResultsList()) {
      table.print(response.getSource(), result, "read uncommitted");
      WindowTable.addToTally(result, failures);
    }
    failures.printFailures(output);
  }
}
