package io.whence.cli.group;

import io.whence.cli.csv.GroupCsv;
import io.whence.cli.options.AttachedValue;
import io.whence.cli.options.Client;
import io.whence.cli.options.DurationText;
import io.whence.cli.options.IsolationOption;
import io.whence.cli.options.ScanBudgetOption;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.TopicOptions;
import io.whence.cli.options.ZoneOption;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Format;
import io.whence.cli.output.Formats;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.StalenessNotes;
import io.whence.cli.output.Tally;
import io.whence.cli.output.Watch;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.PartitionLag;
import io.whence.v1.TopicPartitions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows consumer group lag, once or periodically. Not thread-safe. */
@Command(
    name = "lag",
    description = "Show consumer group lag in records and in time.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = {
      "  whence lag billing --topic orders:0-3 --watch=5s",
      "",
      "'offset lag' includes gaps and transaction markers; 'records' counts only consumable"
          + " records.",
      "'staleness' is the age of the next unread record; 'span' is the time range of unread"
          + " records.",
      "The exit code does not depend on the lag."
    })
@Formats(Format.csv)
public final class LagCommand implements Callable<Integer> {
  private static final Duration SHORTEST = Duration.ofMillis(100);
  private static final Duration LONGEST = Duration.ofDays(1);

  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ZoneOption zone = new ZoneOption();
  @Mixin private IsolationOption isolation = new IsolationOption();
  @Mixin private TopicOptions topics = new TopicOptions();
  @Mixin private ScanBudgetOption budget = new ScanBudgetOption();

  @Parameters(arity = "0..*", paramLabel = "GROUP", description = "Consumer group IDs.")
  private List<String> groups = List.of();

  @Option(names = "--group", paramLabel = "GROUP", description = "Consumer group ID. Repeatable.")
  private List<String> moreGroups = List.of();

  @Option(names = "--sum", description = "Print one summary line per group.")
  private boolean sum;

  @Option(names = "--all-groups", description = "Summarize every group, worst first.")
  private boolean allGroups;

  @Option(
      names = "--sort",
      paramLabel = "LAG",
      description = "Rank --all-groups by time (staleness, the default) or offsets.")
  private LagReport.Order order = LagReport.Order.time;

  @Option(names = "--offsets", description = "Print each partition, also with --all-groups.")
  private boolean offsets;

  @Option(
      names = "--state",
      description = "Like --sum, with state, member count and unsubscribed topics.")
  private boolean state;

  @Option(
      names = "--members",
      description = "Like --state, and list the members and their assignments.")
  private boolean members;

  @Option(
      names = "--allow-bounded",
      description = "In JSON, do not count partitions beyond the scan budget as failed.")
  private boolean allowBounded;

  @Option(names = "--describe", hidden = true)
  private boolean unusedKafkaAction;

  @Option(names = "--verbose", hidden = true)
  private boolean unusedKafkaVerbosity;

  @Option(
      names = "--watch",
      arity = "0..1",
      fallbackValue = "2s",
      preprocessor = AttachedValue.class,
      paramLabel = "DURATION",
      description = "Refresh every DURATION until interrupted. Default interval: 2s.")
  private @Nullable String watch;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Stop --watch after N refreshes (at least 1).")
  private long rounds = Long.MAX_VALUE;

  @Override
  public Integer call() {
    LagTable table = new LagTable(output, zone.display());
    Function<Client, LagReport> query = query();
    Watch rounds = watch();
    checkUnusedOptions();
    try (Client client = server.connect()) {
      return rounds.run(
          output,
          () -> {
            LagReport report = query.apply(client);
            return () -> {
              int exitCode = print(report, table);
              if (watch == null) {
                new SimilarGroups(client, server.source(), output)
                    .suggestFor(report.missingGroups());
              }
              return exitCode;
            };
          });
    }
  }

  private void checkUnusedOptions() {
    UnusedOptions unused = new UnusedOptions(output);

    unused.checkZone();
    unused.warnIf(!allGroups, "without --all-groups", "--sort");
    unused.warnIf(watch == null, "without --watch", "--rounds");
    unused.warnIf(true, "in Whence; whence offsets shows leader epochs", "--verbose");
    if (output.json()) {
      unused.warnIf(true, "with --format json, which has both sums and partitions", "--sum");
    } else if (members && output.format() == Format.csv) {
      unused.warnIf(
          true,
          "with --members --format csv, which lists only the members",
          "--sum",
          "--state",
          "--offsets");
    } else {
      unused.warnIf(offsets, "with --offsets", "--sum", "--state");
    }
  }

  private Function<Client, LagReport> query() {
    List<TopicPartitions> scopes = topics.scopes(List.of());
    List<String> named = Stream.concat(groups.stream(), moreGroups.stream()).toList();
    if (named.isEmpty() != allGroups) {
      throw new BadInputException("GROUP", "specify either GROUP or --all-groups");
    }
    GetGroupLagRequest base =
        GetGroupLagRequest.newBuilder()
            .setSource(server.source())
            .setScan(budget.options(!output.json() || allowBounded))
            .setIsolationLevel(isolation.level())
            .build();
    return allGroups
        ? client -> LagReport.ofAll(client, base, scopes, order)
        : client -> LagReport.ofNamed(client, base, named, scopes, state || members);
  }

  private Watch watch() {
    if (rounds < 1) {
      throw new BadInputException("--rounds", "--rounds " + rounds + ": must be at least 1");
    }
    if (watch == null) {
      return new Watch(Duration.ZERO, 1, span -> {});
    }
    if (!output.isTable()) {
      throw new BadInputException(
          "--watch",
          "--watch cannot be combined with --format "
              + output.format()
              + "; run the command once per document");
    }
    Duration interval =
        DurationText.parse(watch)
            .filter(span -> span.compareTo(SHORTEST) >= 0 && span.compareTo(LONGEST) <= 0)
            .orElseThrow(
                () ->
                    new BadInputException(
                        "--watch",
                        "--watch '"
                            + watch
                            + "': expected a duration from 100ms to 1d, such as 5s"));
    return new Watch(interval, rounds, span -> Thread.sleep(span.toMillis()));
  }

  private int print(LagReport report, LagTable table) {
    GetGroupLagResponse response = report.lag();
    Tally tally = new Tally();
    response.getResultsList().forEach(group -> LagTable.count(group, tally));
    Membership.countFailures(report.listing(), tally);
    printResults(report, table);
    Membership.checkStateOption(report.listing(), output);
    report.listing().getWarningsList().forEach(output::note);
    if (response.getResultsList().stream()
        .anyMatch(group -> group.getSum().getPartitionsUncounted() > 0)) {
      output.note(ScanBudgetOption.UNKNOWN_NOTE);
    }
    warnOfCompaction(response);
    tally.printFailures(output);
    boolean found =
        response.getResultsList().stream()
            .anyMatch(group -> group.getExists() || group.getPartitionsCount() > 0);
    return found || tally.hasFailures() ? tally.exitCodeOfDoing() : ExitCode.NOTHING_FOUND;
  }

  private void warnOfCompaction(GetGroupLagResponse response) {
    StalenessNotes notes = new StalenessNotes();
    response.getResultsList().stream()
        .flatMap(group -> group.getPartitionsList().stream())
        .filter(PartitionLag::hasCompactionCheckAgeMs)
        .forEach(
            lag ->
                notes.addCompacted(
                    lag.getTopic(), lag.getPartition(), lag.getCompactionCheckAgeMs()));
    notes.print(output);
  }

  private void printResults(LagReport report, LagTable table) {
    GetGroupLagResponse response = report.lag();
    boolean listed = allGroups || state || members;
    boolean summary = (sum || listed) && !offsets;
    if (output.json() && listed) {
      output.mergedDocument(response, report.listing());
    } else if (output.json()) {
      output.document(response);
    } else if (output.isTable()) {
      if (response.getResultsCount() == 0) {
        output.line("no group has committed offsets");
      } else if (summary) {
        table.printSums(report, isolation.words());
      } else {
        response.getResultsList().forEach(group -> table.print(response, group, isolation.words()));
      }
      if (members) {
        Membership.printMembers(report.listing(), output);
      }
    } else if (members) {
      Membership.printMembers(report.listing(), output);
    } else if (summary) {
      table.printSumsAsCsv(report);
    } else {
      new GroupCsv(output).lag(response);
    }
  }
}
