package io.whence.service.access;

import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DeletedOffset;
import io.whence.commit.DescribedGroups;
import io.whence.commit.FetchedGroups;
import io.whence.commit.FetchedShareGroups;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.commit.GroupReadResult;
import io.whence.commit.Membership;
import io.whence.commit.OffsetChange;
import io.whence.commit.SharedState;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Restricts group offsets to the groups and topics that one call may access, and audits changes. It
 * must override every method, including default ones, so that none bypasses the checks.
 * Thread-safe.
 */
final class GroupOffsetsView implements GroupOffsets {
  private final String source;
  private final GroupOffsets offsets;
  private final CallAccess access;
  private final BrokerWait brokerWait;
  private final OffsetAudit audit;
  private final GroupErrors errors;

  GroupOffsetsView(String source, GroupOffsets offsets, CallAccess access, BrokerWait brokerWait) {
    this.source = source;
    this.offsets = offsets;
    this.access = access;
    this.brokerWait = brokerWait;
    audit = new OffsetAudit(source, access);
    errors = new GroupErrors(source, access);
  }

  @Override
  public List<String> warnings() {
    return access.redact(source, offsets.warnings());
  }

  /**
   * Handles a request that another Whence node forwarded. No permission check is needed, because
   * only other Whence nodes call this method, and the sending node has already authorized and
   * audited the commit.
   */
  @Override
  public CompletionStage<byte[]> serveForwarded(byte[] message, Cancellation cancellation) {
    return offsets.serveForwarded(message, cancellation);
  }

  /**
   * Returns the state that is shared between Whence nodes. No permission check is needed here,
   * because the RPC handlers authorize each entry that they read from it.
   */
  @Override
  public Optional<SharedState> sharedState() {
    return offsets.sharedState();
  }

  @Override
  public List<String> commitWarnings() {
    return offsets.commitWarnings();
  }

  @Override
  public Uni<DescribedGroups> describe(Collection<String> groups, BrokerWait wait) {
    return offsets
        .describe(groups.stream().filter(this::isGroupVisible).toList(), wait)
        .map(
            described ->
                name -> {
                  access.require(Permission.LOOKUP, Resource.group(source, name));
                  return described.membership(name).map(this::withoutHiddenAssignments);
                });
  }

  @Override
  public Optional<Group> group(String group) {
    return restrict(offsets::group).group(group);
  }

  @Override
  public Optional<Group> readBack(String group, Cancellation cancellation) {
    return restrict(name -> offsets.readBack(name, cancellation)).group(group);
  }

  @Override
  public Uni<FetchedGroups> fetch(Collection<String> groups, BrokerWait wait) {
    return offsets
        .fetch(groups.stream().filter(this::isGroupVisible).toList(), wait)
        .map(this::restrict);
  }

  @Override
  public Uni<FetchedShareGroups> fetchShareGroups(Collection<String> groups, BrokerWait wait) {
    return offsets
        .fetchShareGroups(groups.stream().filter(this::isGroupVisible).toList(), wait)
        .map(
            fetched ->
                name -> {
                  access.require(Permission.LOOKUP, Resource.group(source, name));
                  return fetched.offsets(name).stream()
                      .filter(offset -> isTopicVisible(offset.partition().topic()))
                      .toList();
                });
  }

  @Override
  public Uni<Collection<Group>> fetchAll(String prefix, BrokerWait wait) {
    return offsets
        .fetchAll(prefix, wait)
        .map(this::visibleGroups)
        .onFailure(WhenceException.class)
        .transform(errors::redact);
  }

  @Override
  public Collection<Group> groups() {
    return visibleGroups(offsets.groups());
  }

  @Override
  public GroupReadResult groups(Predicate<String> groupFilter) {
    GroupReadResult read = offsets.groups(groupFilter.and(this::isGroupVisible));
    return new GroupReadResult(
        visibleGroups(read.groups()), read.failures().stream().map(errors::redact).toList());
  }

  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    return offsets.expiresAtMs(group, offset);
  }

  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    return histories(group, limit, cancellation).apply(partition);
  }

  @Override
  public Function<TopicPartition, List<OffsetChange>> histories(
      String group, int limit, Cancellation cancellation) {
    access.require(Permission.LOOKUP, Resource.group(source, group));
    Function<TopicPartition, List<OffsetChange>> histories =
        offsets.histories(group, limit, cancellation);
    return partition -> {
      access.require(Permission.LOOKUP, Resource.topic(source, partition.topic()));
      return histories.apply(partition);
    };
  }

  /**
   * Commits the entries that the caller is permitted to commit. The permission check runs before
   * deduplication by request ID, so a retried commit is authorized again.
   */
  @Override
  public CommitReply commit(CommitRequest request, Cancellation cancellation) {
    Map<TopicPartition, WhenceException> denied =
        access.isRestricted() ? deniedEntries(request) : Map.of();
    if (denied.isEmpty()) {
      return errors.redact(audit.commit(request, offsets.commit(request, cancellation)));
    }
    if (request.atomic() || denied.size() == request.entries().size()) {
      throw denied.values().iterator().next();
    }
    CommitRequest allowed =
        request.withEntries(
            request.entries().stream()
                .filter(entry -> !denied.containsKey(entry.partition()))
                .toList());
    CommitReply reply = errors.redact(audit.commit(allowed, offsets.commit(allowed, cancellation)));
    return CommitReply.deferred(
        reply.durable().thenApply(done -> merge(request, denied, reply.results().iterator())),
        reply::replayed);
  }

  private Map<TopicPartition, WhenceException> deniedEntries(CommitRequest request) {
    Map<TopicPartition, WhenceException> denied = new LinkedHashMap<>();
    Resource group = Resource.group(source, request.group());
    for (CommitEntry entry : request.entries()) {
      Permission requiredPermission = entry.mayActAsReset() ? Permission.RESET : Permission.COMMIT;
      try {
        access.require(requiredPermission, group);
        access.require(requiredPermission, Resource.topic(source, entry.partition().topic()));
      } catch (WhenceException e) {
        denied.put(entry.partition(), e);
      }
    }
    return denied;
  }

  private static List<CommitResult> merge(
      CommitRequest request,
      Map<TopicPartition, WhenceException> denied,
      Iterator<CommitResult> allowedResults) {
    List<CommitResult> results = new ArrayList<>();
    for (CommitEntry entry : request.entries()) {
      WhenceException denial = denied.get(entry.partition());
      results.add(
          denial == null
              ? allowedResults.next()
              : new CommitResult(CommitOutcome.FAILED, -1, -1, denial));
    }
    return results;
  }

  @Override
  public CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> partitions, Cancellation cancellation) {
    access.requireGroupAndTopics(source, group, partitions.stream().map(TopicPartition::topic));
    return audit.deleteOffsets(
        group, partitions, errors.redact(offsets.deleteOffsets(group, partitions, cancellation)));
  }

  /**
   * Reads the group before deleting it, to check the permission on its topics and to audit the
   * deleted offsets.
   */
  @Override
  public CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation) {
    access.requireGroupAndTopics(source, group, Stream.empty());
    return fetch(List.of(group), brokerWait)
        .map(fetched -> fetched.group(group).orElseGet(() -> Group.empty(group)))
        .onFailure(this::mayDeleteAfterFailedRead)
        .recoverWithItem(Group.empty(group))
        .subscribeAsCompletionStage()
        .thenCompose(
            before -> {
              access.requireNoHiddenOffsets(source, group);
              access.requireGroupAndTopics(source, group, before.topics().stream());
              return audit.deleteGroup(
                  before, errors.redact(offsets.deleteGroup(group, cancellation)));
            });
  }

  /**
   * Returns whether to attempt the deletion although reading the group failed. Without an access
   * policy, the read is needed only for the audit event. A non-retriable read error can then be
   * ignored, because the deletion reports its own error if it fails too.
   */
  private boolean mayDeleteAfterFailedRead(Throwable failure) {
    return !access.isRestricted()
        && failure instanceof WhenceException whenceError
        && !whenceError.reason().isRetriable();
  }

  private FetchedGroups restrict(FetchedGroups fetched) {
    return name -> {
      access.require(Permission.LOOKUP, Resource.group(source, name));
      return fetched.group(name).flatMap(this::withoutHiddenTopics);
    };
  }

  private Collection<Group> visibleGroups(Collection<Group> groups) {
    return groups.stream()
        .filter(group -> isGroupVisible(group.name()))
        .flatMap(group -> withoutHiddenTopics(group).stream())
        .toList();
  }

  private Optional<Group> withoutHiddenTopics(Group group) {
    if (group.topics().stream().allMatch(this::isTopicVisible)) {
      return Optional.of(group);
    }
    access.markOffsetsHidden(source, group.name());
    List<TopicPartition> hidden =
        group.partitions().stream()
            .filter(partition -> !isTopicVisible(partition.topic()))
            .toList();
    return Optional.of(group.without(hidden)).filter(visibleGroup -> !visibleGroup.isEmpty());
  }

  private Membership withoutHiddenAssignments(Membership membership) {
    List<Membership.Member> members = new ArrayList<>();
    for (Membership.Member member : membership.members()) {
      List<TopicPartition> visible =
          member.assignment().stream()
              .filter(partition -> isTopicVisible(partition.topic()))
              .toList();
      members.add(
          new Membership.Member(
              member.id(), member.clientId(), member.host(), visible, member.instanceId()));
    }
    return new Membership(membership.kind(), membership.state(), members);
  }

  private boolean isGroupVisible(String group) {
    return access.allows(Permission.LOOKUP, Resource.group(source, group));
  }

  private boolean isTopicVisible(String topic) {
    return access.allows(Permission.LOOKUP, Resource.topic(source, topic));
  }
}
