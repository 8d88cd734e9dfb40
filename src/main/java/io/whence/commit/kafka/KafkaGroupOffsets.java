package io.whence.commit.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DeletedOffset;
import io.whence.commit.DescribedGroups;
import io.whence.commit.FetchedGroups;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.commit.GroupsRead;
import io.whence.commit.OffsetChange;
import io.whence.commit.SharedState;
import io.whence.commit.kafka.cluster.CommitCall;
import io.whence.commit.kafka.cluster.CommitForwarder;
import io.whence.commit.kafka.cluster.ResultStore;
import io.whence.commit.kafka.cluster.SharingOptions;
import io.whence.commit.kafka.cluster.StateTopic;
import io.whence.commit.kafka.cluster.StateTopicSetup;
import io.whence.kafka.Deadline;
import io.whence.kafka.RenewedAdmin;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.protocol.commit.OffsetRequests;
import io.whence.kafka.protocol.commit.ProtocolClient;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.KafkaWait;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;

/**
 * The offsets of the groups of a Kafka cluster, which keeps them: every read asks the coordinator
 * of the group, so that nothing here is ever out of date. Commits and deletions of one group are
 * done one after the other, in the order of the calls, on the executor; nothing waits for longer
 * than the time-out, and what nobody waits for any more when its turn comes is not begun.
 *
 * <p>A guarded commit is a compare-and-set in a transaction of Kafka, which fences other servers
 * that do the same and sees what anybody else commits meanwhile. Two races remain: a transaction of
 * somebody else that is open all the time and ends afterwards writes over it; and where the cluster
 * allows this server no transactions, so does any commit between the reading and the writing; then
 * {@link #warnings} says so.
 *
 * <p>What the cluster doesn't tell is not made up: neither when an offset was committed, for which
 * topic id, or by whom, nor when it expires. Answers to requests with an id are remembered in
 * memory, or in the state topic in cluster mode, which never falls back to plain commits.
 *
 * <p>Thread safety: thread-safe. Reading waits for the cluster: not for an event loop.
 */
public final class KafkaGroupOffsets implements GroupOffsets, AutoCloseable {
  private final KafkaGroupOptions options;
  private final RenewedAdmin readAdmin;
  private final RenewedAdmin commitAdmin;
  private final GroupQueues lanes;
  private final RequestIdCache answered;
  private final GroupFailures failures;

  private final GroupDirectory directory;
  private final ProtocolClient client;
  private final Optional<StateTopic> state;
  private final Optional<CommitForwarder> forwarder;
  private final TransactionSupport transactions;
  private final CommitWork commits;
  private final GroupDeletion deletion;
  private final OffsetsHistory history;

  private KafkaGroupOffsets(
      KafkaGroupOptions options,
      ClientFactory clients,
      RenewedAdmin readAdmin,
      RenewedAdmin commitAdmin,
      Optional<SharingOptions> cluster) {
    this.options = options;
    this.readAdmin = readAdmin;
    this.commitAdmin = commitAdmin;
    lanes = new GroupQueues(options.executor());
    answered = new RequestIdCache(options.requests(), options.clock());
    failures = new GroupFailures(options.source());

    directory =
        new GroupDirectory(
            readAdmin, failures, new OffsetsLeaders(readAdmin, failures, options.source()));
    client = new ProtocolClient(clients, ClientSettings.commits(options), options.requestTimeout());
    OffsetRequests requests = new OffsetRequests(client);
    state = cluster.map(shared -> stateTopic(options, shared, commitAdmin, client));
    forwarder = cluster.map(shared -> forwarder(options, shared, this::enqueue));
    transactions = new TransactionSupport(options.source(), options.transactionPrefix());
    GuardedCommits guarded =
        new GuardedCommits(
            options.source(),
            new OffsetReads(commitAdmin, requests),
            new GroupProducers(client, options.transactionPrefix()),
            new GroupMembers(readAdmin),
            failures,
            options.clock(),
            state.map(
                topic ->
                    new ResultStore(
                        topic, options.clock(), limits(options, cluster.orElseThrow()))));
    commits =
        new CommitWork(
            requests, new TopicChecks(commitAdmin, requests, failures), guarded, transactions);
    deletion = new GroupDeletion(commitAdmin, guarded);
    history = new OffsetsHistory(readAdmin, clients, options, failures);
  }

  /** Opens the offsets outside cluster mode, without a source's knowledge of the brokers. */
  public static KafkaGroupOffsets open(KafkaGroupOptions options) {
    return open(options, new ClientFactory(options.clientConfig()), Optional.empty());
  }

  /**
   * Creates the clients without waiting for the brokers.
   *
   * @param clients the source's factory, which knows its brokers
   * @param cluster present in cluster mode
   * @throws IllegalArgumentException if a client setting is invalid
   */
  public static KafkaGroupOffsets open(
      KafkaGroupOptions options, ClientFactory clients, Optional<SharingOptions> cluster) {
    List<RenewedAdmin> admins = new ArrayList<>();
    try {
      admins.add(admin(options, clients, "groups"));
      admins.add(admin(options, clients, "commits"));
      KafkaGroupOffsets offsets =
          new KafkaGroupOffsets(options, clients, admins.get(0), admins.get(1), cluster);
      offsets.state.ifPresent(StateTopic::start);
      return offsets;

    } catch (RuntimeException e) {
      admins.forEach(RenewedAdmin::close);
      throw e;
    }
  }

  private static StateTopic stateTopic(
      KafkaGroupOptions options, SharingOptions shared, RenewedAdmin admin, ProtocolClient client) {
    StateTopicSetup setup =
        new StateTopicSetup(
            admin, options.source(), shared.cluster().name(), limits(options, shared).longest());
    return new StateTopic(
        setup, client, options.clock(), options.executor(), options.requestTimeout(), shared);
  }

  private static CommitForwarder forwarder(
      KafkaGroupOptions options, SharingOptions shared, CommitForwarder.Local local) {
    return new CommitForwarder(
        shared.cluster(), shared.transport(), local, options.clock(), options.executor());
  }

  private static ResultStore.Limits limits(KafkaGroupOptions options, SharingOptions shared) {
    return new ResultStore.Limits(
        options.requests().window(),
        options.requests().limit(),
        shared.planTtl(),
        options.requestTimeout());
  }

  private static RenewedAdmin admin(KafkaGroupOptions options, ClientFactory clients, String role) {
    try {
      return RenewedAdmin.create(
          () -> clients.withKnownBrokers(ClientSettings.admin(options, role)),
          options.requestTimeout());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "source '" + options.source() + "': " + e.getMessage(), e.getCause());
    }
  }

  @Override
  public List<String> warnings() {
    if (state.isPresent()) {
      return state.get().warnings();
    }
    // An operator who disabled transactions needs no reminder, but callers do.
    return options.transactionPrefix().isEmpty() ? List.of() : commitWarnings();
  }

  @Override
  public List<String> commitWarnings() {
    return state.isPresent() ? List.of() : transactions.warnings();
  }

  @Override
  public Optional<SharedState> sharedState() {
    return state.map(SharedState.class::cast);
  }

  @Override
  public CompletionStage<byte[]> serveForwarded(byte[] message, Cancellation cancellation) {
    return forwarder.orElseThrow().serve(message, cancellation);
  }

  /**
   * Returns a group as it is now. What a transaction has yet to decide is as it was before it,
   * after a short wait for its end. Waits for the cluster.
   *
   * @throws WhenceException {@code LEADER_UNAVAILABLE} or {@code NOT_AUTHORIZED}
   */
  @Override
  public Optional<Group> group(String group) {
    try (KafkaWait unused = KafkaWait.begin()) {
      return BrokerWait.block(Cancellation.NONE, wait -> fetch(List.of(group), wait)).group(group);
    }
  }

  @Override
  public Uni<FetchedGroups> fetch(Collection<String> groups, BrokerWait wait) {
    return new GroupFetch(readAdmin, options.requestTimeout(), wait)
        .run(groups.stream().distinct().toList())
        .map(
            fetched ->
                name -> {
                  try {
                    return Optional.of(fetched.group(name)).filter(group -> !group.isEmpty());
                  } catch (KafkaException e) {
                    throw failures.ofGroup(e, name);
                  }
                });
  }

  @Override
  public Uni<Collection<Group>> fetchAll(BrokerWait wait) {
    return directory.groups(deadline(), wait);
  }

  @Override
  public Uni<DescribedGroups> describe(Collection<String> groups, BrokerWait wait) {
    return new GroupDescriber(readAdmin, deadline(), wait)
        .run(List.copyOf(groups))
        .map(
            described ->
                name -> {
                  try {
                    return Optional.of(described.membership(name));
                  } catch (RuntimeException e) {
                    throw failures.ofGroup(e, name);
                  }
                });
  }

  /**
   * Returns all groups that the cluster shows to this server, also those that have committed
   * nothing. Waits for the cluster.
   *
   * @throws WhenceException {@code LEADER_UNAVAILABLE} if some of the groups can't be told
   */
  @Override
  public Collection<Group> groups() {
    return BrokerWait.block(Cancellation.NONE, this::fetchAll);
  }

  /**
   * Reads some groups: one request to each coordinator for hundreds of them. A coordinator that
   * doesn't answer fails its own groups only. Waits for the cluster.
   *
   * @throws WhenceException {@code LEADER_UNAVAILABLE} if the cluster can't be asked for its groups
   */
  @Override
  public GroupsRead groups(Predicate<String> wanted) {
    return BrokerWait.block(Cancellation.NONE, wait -> directory.groups(wanted, deadline(), wait));
  }

  /** Returns nothing: the cluster doesn't tell. */
  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    return OptionalLong.empty();
  }

  /** Returns changes as {@link #histories} does; for several partitions, that is one read. */
  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    return histories(group, limit, cancellation).apply(partition);
  }

  /**
   * Reads the partition of the cluster's offsets topic that keeps the group, once and whole. Who
   * committed is not in it, and changes that the log cleaner has removed are not either. Waits for
   * the cluster.
   *
   * @throws WhenceException {@code NOT_AUTHORIZED} if this server may not read that topic, {@code
   *     LEADER_UNAVAILABLE}, or {@code OVERLOADED} while others are read
   */
  @Override
  public Function<TopicPartition, List<OffsetChange>> histories(
      String group, int limit, Cancellation cancellation) {
    return history.read(group, limit, cancellation)::of;
  }

  /**
   * Commits when the turn of the group comes; returns at once. The whole request fails with {@code
   * GROUP_ACTIVE} if the group has members, with {@code NOT_AUTHORIZED} if the group may not be
   * committed for, and with {@code LEADER_UNAVAILABLE} if the cluster doesn't answer in time: the
   * commits may be made all the same where {@link WhenceException#isOutcomeUnknown} says so.
   */
  @Override
  public CommitReply commit(CommitRequest request, Cancellation cancellation) {
    if (forwarder.isPresent() && commits.usesTransaction(request)) {
      CompletableFuture<CommitCall.Result> result =
          forwarder.get().commit(CommitCall.of(request), cancellation);
      return CommitReply.later(
          result.thenApply(CommitCall.Result::entries), () -> result.join().replayed());
    }
    boolean remembered = !request.requestId().isEmpty() && !request.dryRun();
    return remembered
        ? answered.answer(request, cancellation, this::committed)
        : CommitReply.later(committed(request, cancellation), false);
  }

  private CompletableFuture<List<CommitResult>> committed(
      CommitRequest request, Cancellation cancellation) {
    return enqueue(CommitCall.of(request), cancellation).thenApply(CommitCall.Result::entries);
  }

  private CompletableFuture<CommitCall.Result> enqueue(CommitCall call, Cancellation cancellation) {
    String group = call.request().group();
    PendingCommit commit = new PendingCommit(call, whileQueued(group, cancellation));
    CommitBatch batch = new CommitBatch(commit, commits, options.requestTimeout());
    return commit.outcomeAfter(
        lanes
            .merge(group, queued -> queued instanceof CommitBatch last && last.absorb(batch))
            .orElseGet(() -> lanes.run(group, batch)));
  }

  /**
   * Removes offsets when the turn of the group comes. Fails with {@code GROUP_ACTIVE} if members of
   * the group read one of the topics; those of other topics are removed all the same.
   */
  @Override
  public CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> partitions, Cancellation cancellation) {
    return inTurn(group, cancellation, deadline -> deletion.offsets(group, partitions, deadline));
  }

  /**
   * Removes a group when its turn comes. Fails with {@code GROUP_ACTIVE} if it has members, and
   * with {@code UNKNOWN_GROUP} if there is none.
   */
  @Override
  public CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation) {
    return inTurn(group, cancellation, deadline -> deletion.group(group, deadline));
  }

  /**
   * Runs work with a time-out of its own, but not after what asked for it has lost patience. What
   * is begun is ended, whoever waits: half a change would help nobody.
   */
  private <T> CompletableFuture<T> inTurn(
      String group, Cancellation cancellation, Function<Deadline, T> work) {
    Cancellation queued = whileQueued(group, cancellation);
    return lanes.run(
        group,
        () -> {
          queued.check();
          return work.apply(deadline());
        });
  }

  /** Also cancels work that has been queued for longer than the request timeout. */
  private Cancellation whileQueued(String group, Cancellation cancellation) {
    Deadline turn = deadline();
    return () -> {
      cancellation.check();
      if (turn.isOver()) {
        throw WhenceException.of(
            ErrorReason.OVERLOADED,
            "group '"
                + group
                + "': timed out waiting for earlier commits to this group; retry later",
            "group",
            group);
      }
    };
  }

  private Deadline deadline() {
    return Deadline.in(options.requestTimeout());
  }

  /** Refuses what waits, and closes the clients; takes a few seconds at the most. */
  @Override
  public void close() {
    lanes.close();
    state.ifPresent(StateTopic::close);
    client.close();
    commitAdmin.close();
    readAdmin.close();
  }
}
