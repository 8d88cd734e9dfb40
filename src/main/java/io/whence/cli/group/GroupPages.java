package io.whence.cli.group;

import io.whence.cli.options.Client;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import java.util.LinkedHashSet;
import java.util.Set;

/** Joins the pages of ListGroups. */
final class GroupPages {
  private static final int PAGE_SIZE = 1_000;

  private GroupPages() {}

  static ListGroupsResponse all(Client client, ListGroupsRequest.Builder request) {
    request.setPageSize(PAGE_SIZE);
    ListGroupsResponse.Builder all = ListGroupsResponse.newBuilder();
    Set<String> warnings = new LinkedHashSet<>();
    String token;
    do {
      token = request.getPageToken();
      ListGroupsResponse page = client.groups(groups -> groups.listGroups(request.build()));
      all.setSource(page.getSource()).addAllGroups(page.getGroupsList());
      warnings.addAll(page.getWarningsList());
      request.setPageToken(page.getNextPageToken());
      // A repeated token would loop forever.
    } while (!request.getPageToken().isEmpty() && !request.getPageToken().equals(token));
    return all.addAllWarnings(warnings).build();
  }
}
