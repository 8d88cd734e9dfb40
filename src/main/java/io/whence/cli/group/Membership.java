package io.whence.cli.group;

import io.whence.cli.csv.CsvTable;
import io.whence.cli.output.Cells;
import io.whence.cli.output.Format;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextTable;
import io.whence.v1.GroupMember;
import io.whence.v1.GroupState;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsResponse;
import java.util.ArrayList;
import java.util.List;

/** Formats the group state and members that ListGroups reports. */
final class Membership {
  private Membership() {}

  /**
   * Returns the group's state as text, or an empty string if the state is unknown. The state is
   * always unknown if the data source has no group coordinator, for example a broker log directory.
   */
  static String state(GroupSummary group) {
    return group.getState() == GroupState.GROUP_STATE_UNSPECIFIED
        ? ""
        : Cells.enumLabel(group.getState(), "GROUP_STATE_");
  }

  static String memberCount(GroupSummary group) {
    return state(group).isEmpty() ? "" : String.valueOf(group.getMembersCount());
  }

  /** Warns if the --state option was used although the data source reports no group states. */
  static void checkStateOption(ListGroupsResponse listing, OutputOptions output) {
    if (listing.getGroupsCount() > 0
        && new UnusedOptions(output).isGiven("--state")
        && listing.getGroupsList().stream()
            .allMatch(group -> state(group).isEmpty() && !group.hasMembersError())) {
      output.warn(
          "warning: --state: source '"
              + listing.getSource()
              + "' reports no group states, so every state is unknown");
    }
  }

  static void countFailures(ListGroupsResponse listing, Tally tally) {
    listing.getGroupsList().stream()
        .filter(GroupSummary::hasMembersError)
        .forEach(
            group ->
                tally.addFailure("members of group " + group.getGroup(), group.getMembersError()));
  }

  static void printMembers(ListGroupsResponse listing, OutputOptions output) {
    List<Object[]> rows = new ArrayList<>();
    for (GroupSummary group : listing.getGroupsList()) {
      for (GroupMember member : group.getMembersList()) {
        rows.add(
            new Object[] {
              group.getGroup(),
              member.getClientId(),
              member.getHost(),
              PartitionSet.of(member.getAssignmentList()).toString(),
              member.getMemberId()
            });
      }
    }
    if (output.format() == Format.csv) {
      rows.forEach(CsvTable.start(output, "group,client_id,host,assignment,member_id")::row);
    } else if (rows.isEmpty()) {
      output.line("  the source reports no active members");
    } else {
      TextTable table =
          new TextTable(
              TextTable.left("group"),
              TextTable.left("client id"),
              TextTable.left("host"),
              TextTable.left("assignment"),
              TextTable.left("member id"));
      rows.forEach(table::add);
      output.table(table);
    }
  }
}
