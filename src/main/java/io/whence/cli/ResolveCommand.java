package io.whence.cli;

import io.whence.cli.csv.LookupCsv;
import io.whence.cli.options.Client;
import io.whence.cli.options.ExactnessOptions;
import io.whence.cli.options.PositionChoice;
import io.whence.cli.options.QueryOptions;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.StalenessOption;
import io.whence.cli.options.TimeOptions;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Format;
import io.whence.cli.output.Formats;
import io.whence.cli.output.HelpLayout;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.SeekOffsets;
import io.whence.cli.output.StalenessNotes;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.ErrorReason;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import io.whence.v1.TimestampQueryResult;
import io.whence.v1.TopicPartitions;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Resolves a timestamp or another log position to an offset in each selected partition. Not
 * thread-safe.
 */
@Command(
    name = "resolve",
    description = "Resolve a timestamp to an offset in each partition.",
    mixinStandardHelpOptions = true,
    footerHeading = HelpLayout.EXAMPLE,
    footer = {
      "  whence resolve orders --at-or-after '2024-03-09 14:00' --zone Europe/Berlin",
      TimeOptions.HELP
    })
@Formats({Format.csv, Format.kafka, Format.spark})
final class ResolveCommand implements Callable<Integer> {
  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private QueryOptions query = new QueryOptions();
  @Mixin private TimeOptions times = new TimeOptions();
  @Mixin private ExactnessOptions exactness = new ExactnessOptions();
  @Mixin private StalenessOption staleness = new StalenessOption();

  @ArgGroup(exclusive = true, multiplicity = "1")
  private PositionChoice position = new PositionChoice();

  private final StalenessNotes stalenessNotes = new StalenessNotes();

  @Override
  public Integer call() {
    Position target = position.position(times);
    TimeDisplay display = times.display();
    try (Client client = server.connect()) {
      ResolveTimestampRequest request = request(client, target);
      ResolveTimestampResponse response = resolve(client, request);
      if (exactness.exact()) {
        // Resume any scans for out-of-order records that the server stopped at its scan limit.
        response = new ExactScan(client, output).complete(request, response);
      }
      if (!output.isTable() && !position.note().isEmpty()) {
        output.warn(position.note());
      }
      return print(response, display);
    }
  }

  /**
   * Sends the lookup. If the server used an outdated partition list or does not know a topic yet,
   * repeats the lookup with {@code max_staleness_ms}, which makes the server refresh the list
   * first.
   */
  private ResolveTimestampResponse resolve(Client client, ResolveTimestampRequest request) {
    ResolveTimestampResponse firstResponse = client.resolver(r -> r.resolveTimestamp(request));
    List<TimestampQueryResult> outdatedResults =
        firstResponse.getResultsList().stream()
            .filter(result -> request.getQueries(result.getQueryIndex()).getPartitionsCount() == 0)
            .filter(
                result ->
                    result.getPartitionListAgeMs() > StalenessNotes.MAX_PARTITION_LIST_AGE_MS
                        || result.getError().getReason() == ErrorReason.ERROR_REASON_UNKNOWN_TOPIC)
            .toList();
    if (outdatedResults.isEmpty()) {
      return firstResponse;
    }
    ResolveTimestampRequest withStalenessLimit =
        request.toBuilder().setMaxStalenessMs(StalenessNotes.MAX_PARTITION_LIST_AGE_MS).build();
    try {
      ResolveTimestampResponse retryResponse =
          client.resolver(r -> r.resolveTimestamp(withStalenessLimit));
      if (failureCount(retryResponse) <= failureCount(firstResponse)) {
        return retryResponse;
      }
    } catch (CallFailedException e) {
      // Fall back to the first response, which is still valid for the partitions that it covers.
    }
    outdatedResults.forEach(
        result ->
            stalenessNotes.checkPartitionListAge(
                result.getTopic(), result.getPartitionListAgeMs(), 0));
    return firstResponse;
  }

  private static long failureCount(ResolveTimestampResponse response) {
    return response.getResultsList().stream()
        .mapToLong(
            result ->
                result.hasError()
                    ? 1
                    : result.getAnswersList().stream().filter(TimestampAnswer::hasError).count())
        .sum();
  }

  private int print(ResolveTimestampResponse response, TimeDisplay display) {
    Tally tally = new Tally();
    response.getResultsList().forEach(result -> ResolveTable.addToTally(result, tally));
    switch (output.format()) {
      case json -> output.printJson(response);
      case csv -> new LookupCsv(output, display).print(response);
      case kafka, spark -> {
        SeekOffsets offsets = new SeekOffsets();
        response.getResultsList().forEach(offsets::add);
        offsets.print(output, tally);
      }
      default -> {
        ResolveTable table = new ResolveTable(output, display);
        response
            .getResultsList()
            .forEach(
                result -> table.print(response, result, query.isolationLabel(), position.note()));
      }
    }
    if (staleness.millis().isPresent()) {
      response.getResultsList().stream()
          .flatMap(result -> result.getAnswersList().stream())
          .forEach(answer -> stalenessNotes.addAcceptedStaleness(answer.getStalenessMs()));
    }
    ResultView.report(
        response.getResultsList().stream().flatMap(r -> ResultView.of(r).stream()).toList(),
        response.getEventTimesCount() > 0,
        stalenessNotes,
        output);
    stalenessNotes.print(output);
    tally.printFailures(output);
    return tally.exitCode();
  }

  private ResolveTimestampRequest request(Client client, Position target) {
    ResolveTimestampRequest.Builder request =
        ResolveTimestampRequest.newBuilder()
            .setSource(server.source())
            .setScan(exactness.options(output))
            .setIsolationLevel(query.isolationLevel())
            .setAllowUnusualTime(times.allowUnusualTime());
    staleness.millis().ifPresent(request::setAcceptStalenessMs);
    for (TopicPartitions selection : query.selectedPartitions(client, server.source())) {
      request.addQueries(
          TimestampQuery.newBuilder()
              .setTopic(selection.getTopic())
              .addAllPartitions(selection.getPartitionsList())
              .setPosition(target));
    }
    return request.build();
  }
}
