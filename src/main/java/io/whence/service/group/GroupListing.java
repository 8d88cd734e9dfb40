package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.service.call.CallScope;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PageToken;
import io.whence.service.request.QueryChecks;
import io.whence.source.LogSource;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Handles ListGroups, which returns the groups one page at a time in name order. */
public final class GroupListing {
  private static final int DEFAULT_PAGE_SIZE = 1000;
  private static final int MAX_PAGE_SIZE = 10_000;
  private static final int MAX_TOPICS_PER_SUMMARY = 100;
  private static final Comparator<Group> BY_NAME = Comparator.comparing(Group::name);

  private GroupListing() {}

  public static Uni<ListGroupsResponse> list(ListGroupsRequest request, CallScope scope) {
    int size = request.hasPageSize() ? request.getPageSize() : DEFAULT_PAGE_SIZE;
    QueryChecks.requirePositiveAtMost(MAX_PAGE_SIZE, size, FieldPath.of("page_size"));
    PageToken pageToken =
        request.getPageToken().isEmpty()
            ? null
            : PageToken.parse(
                request.getPageToken(), request.getPrefix(), FieldPath.of("page_token"));
    LogSource source = scope.source(request.getSource());
    return scope
        .groupOffsets(source)
        .fetchAll(request.getPrefix(), scope.brokerWait())
        .map(allGroups -> request.getIncludeMembers() ? allGroups : withoutShareGroups(allGroups))
        .map(allGroups -> page(allGroups, pageToken, size + 1))
        .chain(
            page -> {
              ListGroupsResponse response = response(page, size, source, scope);
              return request.getIncludeMembers()
                  ? withMembers(response, page, source, scope)
                  : Uni.createFrom().item(reportStreamsGroupsAsConsumerGroups(response));
            });
  }

  private static Collection<Group> withoutShareGroups(Collection<Group> groups) {
    return groups.stream().filter(group -> kind(group) != GroupKind.GROUP_KIND_SHARE).toList();
  }

  /**
   * Reports Kafka Streams groups as consumer groups. Older clients, which do not set {@code
   * include_members}, do not know the Streams group kind.
   */
  private static ListGroupsResponse reportStreamsGroupsAsConsumerGroups(
      ListGroupsResponse response) {
    ListGroupsResponse.Builder result = response.toBuilder();
    for (int i = 0; i < response.getGroupsCount(); i++) {
      if (response.getGroups(i).getKind() == GroupKind.GROUP_KIND_STREAMS) {
        result.getGroupsBuilder(i).setKind(GroupKind.GROUP_KIND_CONSUMER);
      }
    }
    return result.build();
  }

  private static Uni<ListGroupsResponse> withMembers(
      ListGroupsResponse response, List<Group> page, LogSource source, CallScope scope) {
    List<String> names = response.getGroupsList().stream().map(GroupSummary::getGroup).toList();
    return scope
        .groupOffsets(source)
        .describe(names, scope.brokerWait())
        .map(
            described -> {
              ListGroupsResponse.Builder result = response.toBuilder();
              for (int i = 0; i < names.size(); i++) {
                MembershipProtos.addTo(result.getGroupsBuilder(i), page.get(i), described);
              }
              return result.build();
            });
  }

  private static ListGroupsResponse response(
      List<Group> page, int size, LogSource source, CallScope scope) {
    GroupOffsets groups = scope.groupOffsets(source);
    ListGroupsResponse.Builder response =
        ListGroupsResponse.newBuilder().setSource(source.name()).addAllWarnings(groups.warnings());
    for (int i = 0; i < Math.min(size, page.size()); i++) {
      scope.cancellation().check();
      response.addGroups(summary(page.get(i), groups));
    }
    if (page.size() > size) {
      response.setNextPageToken(new PageToken(page.get(size - 1).name()).text());
    }
    return response.build();
  }

  /**
   * Returns the next {@code size} groups in name order, without sorting the groups of later pages.
   */
  private static List<Group> page(
      Collection<Group> groups, @Nullable PageToken pageToken, int size) {
    PriorityQueue<Group> smallestByName = new PriorityQueue<>(BY_NAME.reversed());
    for (Group group : groups) {
      if (pageToken == null || group.name().compareTo(pageToken.lastItemName()) > 0) {
        smallestByName.add(group);
        if (smallestByName.size() > size) {
          smallestByName.remove();
        }
      }
    }
    List<Group> page = new ArrayList<>(smallestByName);
    page.sort(BY_NAME);
    return page;
  }

  private static GroupSummary summary(Group group, GroupOffsets groups) {
    List<String> topics = group.topics();
    GroupSummary.Builder summary =
        GroupSummary.newBuilder()
            .setGroup(group.name())
            .setKind(kind(group))
            .setOffsetCount(group.offsetCount())
            .addAllTopics(topics.subList(0, Math.min(MAX_TOPICS_PER_SUMMARY, topics.size())));
    group.forEach(
        (topic, partition, offset) -> updateCommitAndExpiryTimes(summary, group, offset, groups));
    return summary.build();
  }

  private static void updateCommitAndExpiryTimes(
      GroupSummary.Builder summary, Group group, CommittedOffset offset, GroupOffsets groups) {
    boolean hasCommitTime = offset.commitTimeMs() >= 0;
    if (hasCommitTime
        && (!summary.hasLastCommitTimeMs()
            || offset.commitTimeMs() > summary.getLastCommitTimeMs())) {
      summary.setLastCommitTimeMs(offset.commitTimeMs());
    }
    groups
        .expiresAtMs(group, offset)
        .ifPresent(
            expiresAtMs -> {
              if (!summary.hasFirstExpiresAtMs() || expiresAtMs < summary.getFirstExpiresAtMs()) {
                summary.setFirstExpiresAtMs(expiresAtMs);
              }
            });
  }

  private static GroupKind kind(Group group) {
    return switch (group.state().kind()) {
      case SIMPLE -> GroupKind.GROUP_KIND_SIMPLE;
      case CLASSIC -> GroupKind.GROUP_KIND_CLASSIC;
      case CONSUMER -> GroupKind.GROUP_KIND_CONSUMER;
      case STREAMS -> GroupKind.GROUP_KIND_STREAMS;
      case SHARE -> GroupKind.GROUP_KIND_SHARE;
    };
  }
}
