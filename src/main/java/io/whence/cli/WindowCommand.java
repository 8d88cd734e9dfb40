package io.whence.cli;

import io.whence.cli.csv.LookupCsv;
import io.whence.cli.options.Client;
import io.whence.cli.options.ExactnessOptions;
import io.whence.cli.options.LatenessOption;
import io.whence.cli.options.QueryOptions;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.StalenessOption;
import io.whence.cli.options.TimeOptions;
import io.whence.cli.options.Window;
import io.whence.cli.options.WindowOptions;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Format;
import io.whence.cli.output.Formats;
import io.whence.cli.output.HelpLayout;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.SeekOffsets;
import io.whence.cli.output.StalenessNotes;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.TopicPartitions;
import io.whence.v1.WindowQuery;
import io.whence.v1.WindowQueryResult;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Finds the offset ranges of a time window. Not thread-safe. */
@Command(
    name = "window",
    description = "Find the offset range and record count of a time window.",
    mixinStandardHelpOptions = true,
    footerHeading = HelpLayout.EXAMPLE,
    footer = {"  whence window orders --from 2024-03-09T02:00Z --for 1h", TimeOptions.HELP})
@Formats({Format.csv, Format.kafka, Format.spark})
final class WindowCommand implements Callable<Integer> {
  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private QueryOptions query = new QueryOptions();
  @Mixin private TimeOptions times = new TimeOptions();
  @Mixin private ExactnessOptions exactness = new ExactnessOptions();
  @Mixin private StalenessOption staleness = new StalenessOption();
  @Mixin private LatenessOption lateness = new LatenessOption();
  @Mixin private WindowOptions period = new WindowOptions();

  private final StalenessNotes stalenessNotes = new StalenessNotes();

  @Override
  public Integer call() {
    Window window = period.parse(times);
    TimeDisplay display = times.display();
    if (lateness.millis().isPresent() && exactness.exact()) {
      throw new BadInputException("--exact", "--exact and --max-lateness are mutually exclusive");
    }
    try (Client client = server.connect()) {
      ResolveWindowRequest request = request(client, window);
      long startNanos = System.nanoTime();
      ResolveWindowResponse response = client.resolver(r -> r.resolveWindow(request));
      long callDurationMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      if (exactness.exact()) {
        // Resume the lookups that stopped at the server's scan limit.
        response = new ExactScan(client, output).complete(request, response);
      }
      window.notes().forEach(output::info);
      int exitCode = print(response, display);
      for (WindowQueryResult result : response.getResultsList()) {
        if (request.getQueries(result.getQueryIndex()).getPartitionsCount() == 0) {
          stalenessNotes.checkPartitionListAge(
              result.getTopic(), result.getPartitionListAgeMs(), callDurationMs);
        }
      }
      stalenessNotes.print(output);
      return exitCode;
    }
  }

  private int print(ResolveWindowResponse response, TimeDisplay display) {
    Tally tally = new Tally();
    response.getResultsList().forEach(result -> WindowTable.addToTally(result, tally));
    switch (output.format()) {
      case json -> output.printJson(response);
      case csv -> new LookupCsv(output, display).print(response);
      case kafka, spark -> {
        SeekOffsets offsets = new SeekOffsets();
        response.getResultsList().forEach(offsets::add);
        offsets.print(output, tally);
      }
      default -> {
        WindowTable table = new WindowTable(output, display);
        response
            .getResultsList()
            .forEach(result -> table.print(response.getSource(), result, query.isolationLabel()));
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
    tally.printFailures(output);
    return tally.exitCode();
  }

  private ResolveWindowRequest request(Client client, Window window) {
    ResolveWindowRequest.Builder request =
        ResolveWindowRequest.newBuilder()
            .setSource(server.source())
            .setScan(exactness.options(output))
            .setIsolationLevel(query.isolationLevel())
            .setAllowUnusualTime(window.allowUnusualTime());
    // A "bounded" result may be incomplete, because the server did not search every offset for
    // out-of-order records.
    lateness
        .millis()
        .ifPresent(ms -> request.setMaxLatenessMs(ms).getScanBuilder().setAllowBounded(true));
    staleness.millis().ifPresent(request::setAcceptStalenessMs);
    for (TopicPartitions selection : query.selectedPartitions(client, server.source())) {
      request.addQueries(
          WindowQuery.newBuilder()
              .setTopic(selection.getTopic())
              .addAllPartitions(selection.getPartitionsList())
              .setFrom(window.from())
              .setTo(window.to()));
    }
    return request.build();
  }
}
