package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.Commits;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DeletedOffset;
import io.whence.commit.DescribedGroups;
import io.whence.commit.FetchedShareGroups;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupOffsets;
import io.whence.commit.GroupReadResult;
import io.whence.commit.Membership;
import io.whence.commit.OffsetChange;
import io.whence.commit.ShareOffset;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** In-memory groups with a callback for reads. Thread safety: thread-safe. */
public final class KnownGroups implements GroupOffsets {
  private final Map<String, Group> groups = new ConcurrentHashMap<>();
  private final Map<String, List<ShareOffset>> shareGroups = new ConcurrentHashMap<>();
  private final Map<String, WhenceException> describeFailures = new ConcurrentHashMap<>();
  private volatile Consumer<String> probe = group -> {};

  private final Map<String, Membership> memberships = new ConcurrentHashMap<>();
  private volatile List<WhenceException> listFailures = List.of();

  public KnownGroups(Group... initial) {
    Arrays.stream(initial).forEach(this::put);
  }

  void put(Group group) {
    groups.put(group.name(), group);
  }

  public void setMembership(String group, Membership membership) {
    memberships.put(group, membership);
  }

  public void failToList(List<WhenceException> failures) {
    listFailures = failures;
  }

  /** Sets a callback that runs before each read of a group. */
  void probe(Consumer<String> beforeRead) {
    probe = beforeRead;
  }

  /** Adds an offset to a group. */
  public synchronized void commit(
      String group, String topic, int partition, CommittedOffset offset) {
    Map<String, Map<Integer, CommittedOffset>> all = new TreeMap<>();
    Group before = groups.getOrDefault(group, Group.empty(group));
    before.forEach(
        (name, number, old) -> all.computeIfAbsent(name, t -> new TreeMap<>()).put(number, old));
    all.computeIfAbsent(topic, name -> new TreeMap<>()).put(partition, offset);
    groups.put(group, Commits.group(group, all));
  }

  void failToDescribe(String group, WhenceException failure) {
    describeFailures.put(group, failure);
  }

  /** Adds a share group without members. */
  public void share(String group, ShareOffset... offsets) {
    shareGroups.put(group, List.of(offsets));
  }

  @Override
  public Uni<DescribedGroups> describe(Collection<String> names, BrokerWait wait) {
    Membership share = new Membership(GroupKind.SHARE, Membership.State.EMPTY, List.of());
    DescribedGroups described =
        name -> {
          if (describeFailures.containsKey(name)) {
            throw describeFailures.get(name);
          }
          return Optional.ofNullable(shareGroups.containsKey(name) ? share : memberships.get(name));
        };
    return Uni.createFrom().item(described);
  }

  @Override
  public Uni<FetchedShareGroups> fetchShareGroups(Collection<String> names, BrokerWait wait) {
    FetchedShareGroups fetched = shareGroups::get;
    return Uni.createFrom().item(fetched);
  }

  @Override
  public Optional<Group> group(String group) {
    probe.accept(group);
    return Optional.ofNullable(groups.get(group));
  }

  @Override
  public Collection<Group> groups() {
    return List.copyOf(groups.values());
  }

  @Override
  public GroupReadResult groups(Predicate<String> nameFilter) {
    return new GroupReadResult(GroupOffsets.super.groups(nameFilter).groups(), listFailures);
  }

  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    return OptionalLong.empty();
  }

  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    return List.of();
  }

  @Override
  public CommitReply commit(CommitRequest request, Cancellation cancellation) {
    throw new UnsupportedOperationException("lag writes nothing");
  }

  @Override
  public CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> partitions, Cancellation cancellation) {
    throw new UnsupportedOperationException("lag writes nothing");
  }

  @Override
  public CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation) {
    throw new UnsupportedOperationException("lag writes nothing");
  }
}
