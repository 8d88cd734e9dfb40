package io.whence.cli.group;

import io.whence.cli.options.Client;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.ZoneOption;
import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Ink;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TimeDisplay;
import io.whence.cli.output.TopicWords;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the groups of a source, page by page. Single-writer. */
@Command(
    name = "groups",
    description = "List the consumer groups that have committed offsets.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  whence groups billing- --zone Asia/Shanghai")
public final class GroupsCommand implements Callable<Integer> {

  private static final int TOPIC_COLUMNS = 48;

  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ZoneOption zone = new ZoneOption();

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "List only group IDs with this prefix.")
  private String prefix = "";

  @Override
  public Integer call() {
    TimeDisplay times = zone.display();
    ListGroupsResponse response = all();
    if (output.json()) {
      output.document(response);
      return ExitCode.ANSWERED;
    }
    output.table(table(response, times));
    output.line("");
    output.line(
        "  source "
            + DisplayText.printable(response.getSource())
            + ": "
            + TopicWords.count(response.getGroupsCount(), "group"));
    for (String warning : response.getWarningsList()) {
      output.line("    warning: " + DisplayText.printable(warning), Ink.YELLOW);
    }
    return ExitCode.ANSWERED;
  }

  private ListGroupsResponse all() {
    try (Client client = server.connect()) {
      return GroupPages.all(
          client, ListGroupsRequest.newBuilder().setSource(server.source()).setPrefix(prefix));
    }
  }

  private static TextTable table(ListGroupsResponse response, TimeDisplay times) {
    TextTable table =
        new TextTable(
            TextTable.left("group"),
            TextTable.left("kind"),
            TextTable.right("offsets"),
            TextTable.left("topics"),
            TextTable.left("last commit (" + times.zoneName() + ")"),
            TextTable.left("first expiry"));
    for (GroupSummary group : response.getGroupsList()) {
      String topics = String.join(", ", group.getTopicsList());
      table.add(
          group.getGroup(),
          Cells.words(group.getKind(), "GROUP_KIND_"),
          group.getOffsetCount(),
          DisplayText.cut(DisplayText.printable(topics), TOPIC_COLUMNS),
          group.hasLastCommitTimeMs() ? times.text(group.getLastCommitTimeMs()) : Cells.none(),
          group.hasFirstExpiresAtMs() ? times.text(group.getFirstExpiresAtMs()) : Cells.none());
    }
    return table;
  }
}
