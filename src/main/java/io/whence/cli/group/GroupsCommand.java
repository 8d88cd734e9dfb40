package io.whence.cli.group;

import io.whence.cli.csv.CsvTable;
import io.whence.cli.options.Client;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.ZoneOption;
import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.Format;
import io.whence.cli.output.Formats;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code whence groups} command, which lists the consumer groups of a source (a Kafka cluster
 * or another log store that the server is configured with). Not thread-safe.
 */
@Command(
    name = "groups",
    description = "List the consumer groups that have committed offsets.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  whence groups billing- --zone Asia/Shanghai")
@Formats(Format.csv)
public final class GroupsCommand implements Callable<Integer> {

  private static final int TOPICS_COLUMN_WIDTH = 48;

  /** The maximum number of topics that the server lists in a GroupSummary. */
  private static final int MAX_TOPICS_PER_SUMMARY = 100;

  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ZoneOption zone = new ZoneOption();
  @Mixin private GroupFilter filter = new GroupFilter();

  @Option(names = "--members", description = "List the members and their assignments.")
  private boolean members;

  // Accepted and ignored, for compatibility with kafka-consumer-groups.
  @Option(names = "--list", hidden = true)
  private boolean unusedListFlag;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "List only group IDs with this prefix.")
  private String prefix = "";

  @Override
  public Integer call() {
    TimeDisplay times = zone.display();

    new UnusedOptions(output).checkZone();
    ListGroupsResponse response = fetchMatchingGroups();
    if (output.json()) {
      output.printJson(response);
    } else if (output.isTable()) {
      printTable(response, times);
    } else {
      printCsv(response);
    }
    Tally tally = new Tally();
    Membership.countFailures(response, tally);
    tally.printFailures(output);
    return tally.exitCodeAllowingEmpty();
  }

  private void printTable(ListGroupsResponse response, TimeDisplay times) {
    output.table(table(response, times));
    output.line("");
    if (members) {
      Membership.printMembers(response, output);
      output.line("");
    }
    output.line(
        "  source "
            + DisplayText.printable(response.getSource())
            + ": "
            + Plurals.count(response.getGroupsCount(), "group"));
    for (String warning : response.getWarningsList()) {
      output.line("    warning: " + DisplayText.printable(warning), TextStyle.YELLOW);
    }
  }

  private ListGroupsResponse fetchMatchingGroups() {
    Predicate<GroupSummary> groupFilter = filter.predicate();
    ListGroupsRequest.Builder request =
        ListGroupsRequest.newBuilder()
            .setSource(server.source())
            .setPrefix(prefix)
            .setIncludeMembers(members || filter.needsMembers());
    try (Client client = server.connect()) {
      ListGroupsResponse listing = GroupPages.fetchAllPages(client, request);
      Membership.checkStateOption(listing, output);
      return listing.toBuilder()
          .clearGroups()
          .addAllGroups(listing.getGroupsList().stream().filter(groupFilter).toList())
          .build();
    }
  }

  private void printCsv(ListGroupsResponse response) {
    response.getWarningsList().forEach(output::warn);
    if (members) {
      Membership.printMembers(response, output);
      return;
    }
    CsvTable csv = CsvTable.start(output, "group,kind,state,members,offsets,topics");
    for (GroupSummary group : response.getGroupsList()) {
      if (group.getTopicsCount() == MAX_TOPICS_PER_SUMMARY
          && group.getOffsetCount() > MAX_TOPICS_PER_SUMMARY) {
        output.warn(
            "group '"
                + group.getGroup()
                + "' may have more than the "
                + MAX_TOPICS_PER_SUMMARY
                + " listed topics; run 'whence offsets' to see all of them");
      }
      csv.row(
          group.getGroup(),
          CsvTable.name(group.getKind(), "GROUP_KIND_"),
          Membership.state(group).replace(' ', '_'),
          Membership.memberCount(group),
          group.getOffsetCount(),
          String.join(" ", group.getTopicsList()));
    }
  }

  private static TextTable table(ListGroupsResponse response, TimeDisplay times) {
    TextTable table =
        new TextTable(
            TextTable.left("group"),
            TextTable.left("kind"),
            TextTable.left("state"),
            TextTable.right("members"),
            TextTable.right("offsets"),
            TextTable.left("topics"),
            TextTable.left("last commit (" + times.zoneName() + ")"),
            TextTable.left("first expiry"));
    for (GroupSummary group : response.getGroupsList()) {
      String topics = String.join(", ", group.getTopicsList());
      table.add(
          group.getGroup(),
          Cells.enumLabel(group.getKind(), "GROUP_KIND_"),
          Membership.state(group),
          Membership.memberCount(group),
          group.getOffsetCount(),
          DisplayText.truncate(DisplayText.printable(topics), TOPICS_COLUMN_WIDTH),
          group.hasLastCommitTimeMs() ? times.text(group.getLastCommitTimeMs()) : Cells.none(),
          group.hasFirstExpiresAtMs() ? times.text(group.getFirstExpiresAtMs()) : Cells.none());
    }
    return table;
  }
}
