package io.whence.cli.group;

import com.google.common.util.concurrent.Uninterruptibles;
import io.whence.cli.options.AttachedValue;
import io.whence.cli.options.Client;
import io.whence.cli.options.DurationText;
import io.whence.cli.options.IsolationOption;
import io.whence.cli.options.ScanBudgetOption;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.TopicOptions;
import io.whence.cli.options.ZoneOption;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Format;
import io.whence.cli.output.Formats;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.cli.output.Tally;
import io.whence.cli.output.Watch;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupSummary;
import io.whence.v1.TopicPartitions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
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
      "'time lag' (staleness in JSON and CSV) is the age of the next unread record; 'span' is the"
          + " time range of unread records.",
      "'retention margin' is the time until retention can delete the next unread record.",
      "The exit code does not depend on the lag."
    })
@Formats(Format.csv)
public final class LagCommand implements Callable<Integer> {
  private static final Pattern DURATION = Pattern.compile("\\d+(ms|s|m|h|d)");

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
      names = "--match",
      paramLabel = "PATTERN",
      description = "Like --all-groups, for the IDs that match a glob or a regular expression.")
  private @Nullable String pattern;

  @Option(
      names = "--sort",
      paramLabel = "LAG",
      description = "Rank --all-groups by time (the default) or offsets.")
  private LagReport.Order order = LagReport.Order.time;

  @Option(names = "--offsets", description = "Print each partition, also with --all-groups.")
  private boolean offsets;

  @Option(
      names = "--state",
      arity = "0..1",
      preprocessor = AttachedValue.class,
      paramLabel = "STATES",
      description =
          "Like --sum, with state, member count and unsubscribed topics. --state=stable,empty also"
              + " filters.")
  private @Nullable String states;

  @Option(
      names = "--wide",
      description =
          "Show each partition's consumer and host. In JSON and CSV, also add the trend, catch-up"
              + " time, retention margin and assigned topics without a commit.")
  private boolean wide;

  @Option(
      names = "--sample",
      paramLabel = "DURATION",
      description =
          "Measure the trend over DURATION, such as 10s. It must exceed the group's commit interval"
              + " (5s with auto-commit), or a healthy group appears stalled. Implies --wide in JSON and CSV.")
  private @Nullable String sample;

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
    LagTable table = new LagTable(output, zone.display(), wide || members);
    Function<Client, LagReport> query = query();
    Watch refreshLoop = watch();
    Optional<Duration> interval =
        Optional.ofNullable(sample)
            .map(text -> DurationText.parseInRange("--sample", text, "1s", "5m", "10s"));
    checkUnusedOptions();
    try (Client client = server.connect()) {
      interval.ifPresent(span -> takeFirstSample(() -> query.apply(client), span));
      return refreshLoop.run(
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

  /**
   * Calls GetGroupLag once and sleeps. The server derives the trend by comparing that call's
   * offsets with those of the next call.
   */
  private void takeFirstSample(Supplier<LagReport> query, Duration interval) {
    if (!isFound(query.get().lag())) {
      return;
    }
    output.progress("sampling for " + sample);
    Uninterruptibles.sleepUninterruptibly(interval);
    output.progress("");
  }

  private boolean listsAllGroups() {
    return allGroups || pattern != null;
  }

  private boolean filtersByState() {
    return states != null && !states.isBlank();
  }

  private boolean showsAllFields() {
    return output.isTable() || wide || sample != null;
  }

  private boolean isSummary() {
    return (sum || listsAllGroups() || states != null || members) && !offsets;
  }

  private void checkUnusedOptions() {
    UnusedOptions unused = new UnusedOptions(output);

    unused.checkZone();
    unused.warnIf(!listsAllGroups(), "without --all-groups", "--sort");
    unused.warnIf(watch == null, "without --watch", "--rounds");
    unused.warnIf(true, "in Whence; whence offsets shows leader epochs", "--verbose");
    unused.warnIf(output.isTable() && isSummary(), "on a summary; add --offsets", "--wide");
    if (output.json()) {
      unused.warnIf(true, "with --format json, which has both sums and partitions", "--sum");
    } else if (members && output.format() == Format.csv) {
      String context = "with --members --format csv, which lists only the members";
      unused.warnIf(true, context, "--sum", "--offsets", "--wide", "--sample");
      unused.warnIf(!filtersByState(), context, "--state");
    } else {
      unused.warnIf(offsets, "with --offsets", "--sum");
      unused.warnIf(offsets && !filtersByState(), "with --offsets", "--state");
    }
  }

  private Function<Client, LagReport> query() {
    List<TopicPartitions> scopes = topics.scopes(List.of());
    List<String> named = Stream.concat(groups.stream(), moreGroups.stream()).toList();
    if (named.isEmpty() != listsAllGroups()) {
      throw new BadInputException("GROUP", groupSelectionError());
    }
    Predicate<GroupSummary> filter = GroupFilter.of(states, pattern);
    GetGroupLagRequest base =
        GetGroupLagRequest.newBuilder()
            .setSource(server.source())
            .setScan(budget.options(!output.json() || allowBounded))
            .setIsolationLevel(isolation.level())
            .setIncludeMembers(showsAllFields())
            .build();
    if (listsAllGroups()) {
      return client -> LagReport.ofAll(client, base, scopes, filter, order);
    }
    return states != null || members
        ? client -> LagReport.ofNamedWithMembers(client, base, named, scopes, filter)
        : client -> LagReport.ofNamed(client, base, named, scopes);
  }

  private String groupSelectionError() {
    String selector = pattern == null ? "--all-groups" : "--match";
    if (groups.isEmpty() || (watch == null && (states == null || filtersByState()))) {
      return "specify either GROUP or " + selector;
    }
    String word = groups.get(0);
    boolean isInterval = watch != null && (states == null || DURATION.matcher(word).matches());
    return "'%s' was read as a group, which cannot be combined with %s; %s"
        .formatted(
            word,
            selector,
            isInterval
                ? "to set the interval, write --watch=DURATION"
                : "to filter, write --state=STATES");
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
    Duration interval = DurationText.parseInRange("--watch", watch, "100ms", "1d", "5s");
    return new Watch(interval, rounds, span -> Thread.sleep(span.toMillis()));
  }

  private int print(LagReport report, LagTable table) {
    GetGroupLagResponse response = report.lag();
    Tally tally = new Tally();
    response.getResultsList().forEach(group -> LagTable.collectFailures(group, tally));
    Membership.countFailures(report.listing(), tally);
    printResults(report, table);
    LagNotes notes = new LagNotes(output, response);
    // If ListGroups was called, errors from describing members were already counted as failures
    // above.
    if (report.listing().getGroupsCount() == 0) {
      notes.printMemberErrors();
    }
    Membership.checkStateOption(report.listing(), output);
    report.listing().getWarningsList().forEach(output::note);
    notes.print();
    if (!output.isTable()) {
      notes.printGroupsWithoutCommit(showsAllFields());
    }
    if (watch != null) {
      report.missingGroups().stream()
          .filter(DURATION.asMatchPredicate())
          .forEach(
              word ->
                  output.note(
                      "'%s' was read as a group; to set the interval, write --watch=%s"
                          .formatted(word, word)));
    }
    if (sample != null) {
      notes.printIfTrendIsMissing();
    }
    tally.printFailures(output);
    return isFound(response) || tally.hasFailures()
        ? tally.exitCodeAllowingEmpty()
        : ExitCode.NOTHING_FOUND;
  }

  private static boolean isFound(GetGroupLagResponse response) {
    return response.getResultsList().stream()
        .anyMatch(group -> group.getExists() || group.getPartitionsCount() > 0);
  }

  private void printResults(LagReport report, LagTable table) {
    if (output.json()) {
      String lag = LagJson.of(report.lag(), showsAllFields());
      boolean listed = listsAllGroups() || states != null || members;
      output.line(listed ? LagJson.withListing(lag, report.listing()) : lag);
    } else if (output.isTable()) {
      printTables(report, table);
    } else if (members) {
      Membership.printMembers(report.listing(), output);
    } else if (isSummary()) {
      new LagCsv(output, showsAllFields()).printSums(report);
    } else {
      new LagCsv(output, showsAllFields()).printPartitions(report.lag());
    }
  }

  private void printTables(LagReport report, LagTable table) {
    GetGroupLagResponse response = report.lag();
    if (response.getResultsCount() == 0) {
      boolean filtered = pattern != null || filtersByState();
      List<TopicPartitions> scopes = topics.scopes(List.of());
      output.line(
          (filtered ? "no group matches" : "no group has committed offsets")
              + (scopes.isEmpty()
                  ? ""
                  : " in " + DisplayText.printable(PartitionSet.of(scopes).toString())));
    } else if (isSummary()) {
      table.printSums(report, isolation.label());
    } else {
      response.getResultsList().forEach(group -> table.print(response, group, isolation.label()));
    }
    if (members) {
      Membership.printMembers(report.listing(), output);
    }
  }
}
