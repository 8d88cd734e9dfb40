package io.whence.service.group;

import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DeletedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.commit.OffsetChange;
import io.whence.grpc.GrpcCalls;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallScope;
import io.whence.service.call.OpenSources;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceCatalog;
import io.whence.source.TopicInfo;
import io.whence.testkit.StubLogSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Group offsets with scripted commit results. */
public final class ScriptedGroups implements GroupOffsets {
  static final long NOW_MS = 1_717_200_000_000L;

  final List<CommitRequest> requests = new ArrayList<>();

  /** The groups that were read, in order. */
  final List<String> reads = new ArrayList<>();

  private final Map<String, Group> groups;
  private final Function<CommitRequest, CommitReply> commits;
  private final Set<String> unreadable = new HashSet<>();

  public ScriptedGroups(Map<String, Group> groups, Function<CommitRequest, CommitReply> commits) {
    this.groups = groups;
    this.commits = commits;
  }

  /** Returns a call scope whose only source has these groups. */
  public CallScope scope(String rpc, CallListener listener) {
    CallLimits limits = new CallLimits(100, 100, 1, 1, 1, Duration.ofSeconds(10));
    return GrpcCalls.scope(
        rpc,
        NOW_MS,
        new OpenSources(new SourceCatalog(List.of(new NoLogs())), Map.of("only", this)),
        limits,
        listener);
  }

  /** Fails each read of a group, as a corrupt partition of the offsets topic does. */
  ScriptedGroups damage(String group) {
    unreadable.add(group);
    return this;
  }

  /** Returns the names of all groups. */
  Set<String> names() {
    return groups.keySet();
  }

  @Override
  public Optional<Group> group(String group) {
    reads.add(group);
    if (unreadable.contains(group)) {
      throw WhenceException.of(ErrorReason.DAMAGED_LOG, "damaged", "path", "/d");
    }
    return Optional.ofNullable(groups.get(group));
  }

  @Override
  public Collection<Group> groups() {
    return groups.values();
  }

  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    return OptionalLong.of(offset.commitTimeMs() + 1000);
  }

  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    return List.of();
  }

  @Override
  public CommitReply commit(CommitRequest request, Cancellation cancellation) {
    requests.add(request);
    return commits.apply(request);
  }

  @Override
  public CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> partitions, Cancellation cancellation) {
    throw new UnsupportedOperationException("no test deletes");
  }

  @Override
  public CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation) {
    throw new UnsupportedOperationException("no test deletes");
  }

  private static final class NoLogs extends StubLogSource {
    NoLogs() {
      super("only");
    }

    @Override
    public TopicInfo topic(String topic) {
      throw WhenceException.of(ErrorReason.UNKNOWN_TOPIC, "there are no topics", "topic", topic);
    }

    @Override
    public PartitionLogs logs(String topic) {
      throw new IllegalStateException("tests do not read logs");
    }
  }
}
