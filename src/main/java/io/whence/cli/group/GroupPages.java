package io.whence.cli.group;

import io.whence.cli.options.Client;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** Reads paginated ListGroups responses. */
final class GroupPages {
  private static final int PAGE_SIZE = 1_000;

  private GroupPages() {}

  /**
   * Returns a group with its state and members, or empty if ListGroups does not return the group.
   */
  static Optional<GroupSummary> describe(Client client, String source, String name) {
    // Groups are sorted by name, so if the group exists, it is the first result when its name is
    // used as the prefix.
    ListGroupsRequest request =
        ListGroupsRequest.newBuilder()
            .setSource(source)
            .setPrefix(name)
            .setIncludeMembers(true)
            .setPageSize(1)
            .build();
    return client.groups(groups -> groups.listGroups(request)).getGroupsList().stream()
        .filter(group -> group.getGroup().equals(name))
        .findFirst();
  }

  static ListGroupsResponse fetchAllPages(Client client, ListGroupsRequest.Builder request) {
    request.setPageSize(PAGE_SIZE);
    ListGroupsResponse.Builder combined = ListGroupsResponse.newBuilder();
    Set<String> warnings = new LinkedHashSet<>();
    String token;
    do {
      token = request.getPageToken();
      ListGroupsResponse page = client.groups(groups -> groups.listGroups(request.build()));
      combined.setSource(page.getSource()).addAllGroups(page.getGroupsList());
      warnings.addAll(page.getWarningsList());
      request.setPageToken(page.getNextPageToken());
      // Also stop if the server returns the same page token again, to avoid an infinite loop.
    } while (!request.getPageToken().isEmpty() && !request.getPageToken().equals(token));
    return combined.addAllWarnings(warnings).build();
  }
}
