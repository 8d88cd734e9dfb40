package io.whence.commit.kafka;

import io.smallrye.mutiny.Uni;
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
import io.whence.commit.ShareOffset;
import io.whence.commit.SharedState;
import io.whence.commit.kafka.cluster.CommitCall;
import io.whence.commit.kafka.cluster.CommitForwarder;
import io.whence.commit.kafka.cluster.ResultStore;
import io.whence.commit.kafka.cluster.SharingOptions;
import io.whence.commit.kafka.cluster.StateTopic;
import io.whence.commit.kafka.cluster.StateTopicSetup;
import io.whence.kafka.Deadline;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.kafka.protocol.commit.OffsetRequests;
import io.whence.kafka.protocol.commit.ProtocolClient;
import io.whence.kafka.protocol.commit.SharedReads;
import io.whence.model.Cancellation;
import io.whence.model.KafkaWait;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;

/**
 * Reads, commits and deletes the consumer group offsets of a Kafka cluster. Offsets are not cached;
 * every read goes to the group's coordinator. Commits and deletions of one group run sequentially
 * on the executor, in call order. Every wait is bounded by the {@link RetryPolicy}, and work that
 * is cancelled while queued never starts.
 *
 * <p>A guarded commit is a commit with preconditions, such as an expected offset. It runs as a
 * compare-and-set in a Kafka transaction; see {@link GuardedCommit}. A transaction of another
 * application that stays open during the whole commit can still overwrite the new offsets. If the
 * brokers deny transactions, a guarded commit can also overwrite a concurrent commit; {@link
 * #warnings} then reports this risk.
 *
 * <p>The coordinator does not report an offset's commit time, topic ID, committing client or expiry
 * time, so the returned offsets lack these fields. To deduplicate retries, the result of a commit
 * that has a request ID is cached in memory, or, when Whence runs as a cluster, in a Kafka topic
 * that all nodes share (the state topic). In that mode, guarded commits never fall back to
 * non-transactional commits.
 *
 * <p>Thread-safe. Methods without a {@link BrokerWait} may block on the brokers, so do not call
 * them on an event loop.
 */
public final class KafkaGroupOffsets implements GroupOffsets, AutoCloseable {
  private final KafkaGroupOptions options;
  private final ReconnectingAdmin readAdmin;
  private final ReconnectingAdmin commitAdmin;
  private final GroupQueues queues;
  private final RequestIdCache requestIds;
  private final boolean isShared;
  private final GroupFailures failures;
  private final CoordinatorRetries retries;
  private final WriteReadiness readiness;
  private final WriteGate gate;
  private final GroupDirectory directory;
  private final ProtocolClient client;
  private final SharedReads reads;
  private final Optional<StateTopic> state;
  private final Optional<CommitForwarder> forwarder;
  private final TransactionSupport transactions;
  private final CommitExecutor commits;
  private final GroupDeletion deletion;
  private final OffsetsHistory history;

  private KafkaGroupOffsets(
      KafkaGroupOptions options,
      ClientFactory clients,
      ThreadFactory threads,
      ReconnectingAdmin readAdmin,
      ReconnectingAdmin commitAdmin,
      Optional<SharingOptions> cluster) {
    this.options = options;
    this.readAdmin = readAdmin;
    this.commitAdmin = commitAdmin;
    queues = new GroupQueues(options.executor());
    requestIds = new RequestIdCache(options.requestCacheLimits(), options.clock());
    isShared = cluster.isPresent();
    client = new ProtocolClient(clients, ClientSettings.commits(options), options.requestTimeout());
    failures = new GroupFailures(options.source(), client::throttling);
    directory =
        new GroupDirectory(
            readAdmin,
            failures,
            new OffsetsTopicLeaderCheck(readAdmin, failures, options.source()));
    reads = new SharedReads(client, threads);
    var quota = new RequestQuota(client, options.executor());
    retries = new CoordinatorRetries(options.retries(), quota);
    Optional<String> stateTopic = cluster.map(sharing -> sharing.cluster().stateTopic());
    readiness = new WriteReadiness(options, commitAdmin, failures, retries, stateTopic);
    gate = new WriteGate(readiness::await);
    state = cluster.map(sharing -> stateTopic(options, sharing, commitAdmin, client));
    forwarder = cluster.map(sharing -> forwarder(options, sharing, this::enqueue));
    transactions = new TransactionSupport(options.source(), options.transactionPrefix());
    GuardedCommitContext guarded =
        new GuardedCommitContext(
            options.source(),
            new OffsetReads(commitAdmin, reads),
            new GroupProducers(client, options.transactionPrefix()),
            new GroupMembers(readAdmin),
            failures,
            options.clock(),
            state.map(topic -> resultStore(topic, options, cluster.orElseThrow())));
    var checks = new TopicChecks(commitAdmin, reads, failures);
    commits = new CommitExecutor(new OffsetRequests(client), checks, guarded, transactions);
    deletion = new GroupDeletion(commitAdmin, guarded);
    history = new OffsetsHistory(readAdmin, clients, options, failures);
  }

  /**
   * Creates the clients without waiting for the brokers.
   *
   * @param clients the source's client factory, which caches the broker addresses
   * @param threads creates the I/O thread for reads that groups share
   * @param cluster the settings for sharing state with other Whence nodes; empty for a standalone
   *     server
   * @throws IllegalArgumentException if a client setting is invalid
   */
  public static KafkaGroupOffsets open(
      KafkaGroupOptions options,
      ClientFactory clients,
      ThreadFactory threads,
      Optional<SharingOptions> cluster) {
    List<ReconnectingAdmin> admins = new ArrayList<>();
    try {
      admins.add(admin(options, clients, "groups"));
      admins.add(admin(options, clients, "commits"));
      KafkaGroupOffsets offsets =
          new KafkaGroupOffsets(options, clients, threads, admins.get(0), admins.get(1), cluster);
      offsets.state.ifPresent(StateTopic::start);
      return offsets;

    } catch (RuntimeException e) {
      admins.forEach(ReconnectingAdmin::close);
      throw e;
    }
  }

  /** Opens the offsets of a single command, which needs no separate admin clients. */
  public static KafkaGroupOffsets openWith(
      ReconnectingAdmin admin,
      KafkaGroupOptions options,
      ClientFactory clients,
      ThreadFactory threads) {
    return new KafkaGroupOffsets(options, clients, threads, admin, admin, Optional.empty());
  }

  /** Starts connecting before the first commit. */
  public void connect() {
    options.executor().execute(client::connect);
  }

  private static StateTopic stateTopic(
      KafkaGroupOptions options,
      SharingOptions sharing,
      ReconnectingAdmin admin,
      ProtocolClient client) {
    StateTopicSetup setup =
        new StateTopicSetup(
            admin,
            options.source(),
            sharing.cluster().stateTopic(),
            limits(options, sharing).longestTtl());
    return new StateTopic(
        setup, client, options.clock(), options.executor(), options.retries().limit(), sharing);
  }

  private static CommitForwarder forwarder(
      KafkaGroupOptions options, SharingOptions sharing, CommitForwarder.LocalCommitter local) {
    return new CommitForwarder(
        sharing.cluster(), sharing.transport(), local, options.clock(), options.executor());
  }

  private static ResultStore resultStore(
      StateTopic topic, KafkaGroupOptions options, SharingOptions sharing) {
    return new ResultStore(topic, options.clock(), limits(options, sharing));
  }

  /** Returns how far back retries are currently deduplicated. */
  public Duration requestWindow() {
    return isShared ? options.requestCacheLimits().window() : requestIds.window();
  }

  private static ResultStore.Limits limits(KafkaGroupOptions options, SharingOptions sharing) {
    return new ResultStore.Limits(
        options.requestCacheLimits().window(),
        options.requestCacheLimits().limit(),
        sharing.planTtl(),
        options.retries().limit());
  }

  private static ReconnectingAdmin admin(
      KafkaGroupOptions options, ClientFactory clients, String role) {
    try {
      return clients.admin(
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
    // If the operator disabled transactions, only commit responses carry the warning.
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
   * Reads a group. If a transactional commit is still open after a brief wait, returns the offsets
   * from before that transaction.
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
  public Optional<Group> readBack(String group, Cancellation cancellation) {
    try (KafkaWait unused = KafkaWait.begin()) {
      return BrokerWait.block(cancellation, wait -> fetch(List.of(group), wait.withoutRetries()))
          .group(group);
    }
  }

  @Override
  public Uni<FetchedGroups> fetch(Collection<String> groups, BrokerWait wait) {
    return retries
        .read(groups, wait, (names, timeout) -> fetchOnce(names, timeout, wait))
        .map(results -> results::apply);
  }

  private Uni<Function<String, Optional<Group>>> fetchOnce(
      List<String> groups, Duration timeout, BrokerWait wait) {
    return new GroupFetch(readAdmin, timeout, wait)
        .run(groups)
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
  public Uni<Collection<Group>> fetchAll(String prefix, BrokerWait wait) {
    return retries.list(wait, deadline -> directory.groups(prefix, deadline, wait));
  }

  @Override
  public Uni<FetchedShareGroups> fetchShareGroups(Collection<String> groups, BrokerWait wait) {
    ShareGroupFetch fetch = new ShareGroupFetch(readAdmin, failures);
    return retries
        .<List<ShareOffset>>read(
            groups,
            wait,
            (names, timeout) ->
                fetch.run(names, Deadline.in(timeout), wait).map(fetched -> fetched::offsets))
        .map(results -> results::apply);
  }

  @Override
  public Uni<DescribedGroups> describe(Collection<String> groups, BrokerWait wait) {
    return retries
        .read(groups, wait, (names, timeout) -> describeOnce(names, timeout, wait))
        .map(results -> results::apply);
  }

  private Uni<Function<String, Optional<Membership>>> describeOnce(
      List<String> groups, Duration timeout, BrokerWait wait) {
    return new GroupDescriber(readAdmin, Deadline.in(timeout), wait)
        .run(groups)
        .map(
            described ->
                name -> {
                  try {
                    return Optional.of(described.membership(name));
                  } catch (RuntimeException e) {
                    throw failures.ofDescription(e, name);
                  }
                });
  }

  /**
   * Reads all groups that the ACLs allow, including those without offsets.
   *
   * @throws WhenceException {@code LEADER_UNAVAILABLE} if any group cannot be read
   */
  @Override
  public Collection<Group> groups() {
    return BrokerWait.block(Cancellation.NONE, wait -> fetchAll("", wait));
  }

  /**
   * Reads the matching groups in batches, with one request per batch to each coordinator. An
   * unreachable coordinator fails only its own groups.
   *
   * @throws WhenceException {@code LEADER_UNAVAILABLE} if the groups cannot be listed
   */
  @Override
  public GroupReadResult groups(Predicate<String> groupFilter) {
    return BrokerWait.block(
        Cancellation.NONE, wait -> directory.groups(groupFilter, deadline(), wait));
  }

  /** Always returns empty, because Kafka does not report when an offset expires. */
  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    return OptionalLong.empty();
  }

  /**
   * Reads the commit history of one partition. For several partitions, use {@link #histories},
   * which reads the offsets topic only once.
   */
  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    return histories(group, limit, cancellation).apply(partition);
  }

  /**
   * Reads the commit history of all of a group's partitions, in one pass over the {@code
   * __consumer_offsets} partition that stores the group. The history does not show which client
   * committed, and omits the commits that compaction has removed.
   *
   * @throws WhenceException {@code NOT_AUTHORIZED} without the Read ACL on that topic, {@code
   *     LEADER_UNAVAILABLE}, or {@code OVERLOADED} if too many histories are being read
   */
  @Override
  public Function<TopicPartition, List<OffsetChange>> histories(
      String group, int limit, Cancellation cancellation) {
    return history.read(group, limit, cancellation)::of;
  }

  /**
   * Queues a commit without blocking. The whole request fails with {@code GROUP_ACTIVE} if the
   * group has members, {@code NOT_AUTHORIZED} without an ACL on the group, and {@code
   * LEADER_UNAVAILABLE} after a timeout. A failed commit may still have been applied; see {@link
   * WhenceException#isOutcomeUnknown}.
   */
  @Override
  public CommitReply commit(CommitRequest request, Cancellation cancellation) {
    if (forwarder.isPresent() && commits.usesTransaction(request)) {
      CompletableFuture<CommitCall.Result> result =
          forwarder.get().commit(CommitCall.of(request), cancellation);
      return CommitReply.deferred(
          result.thenApply(CommitCall.Result::entries), () -> result.join().replayed());
    }
    boolean cachesResult = !request.requestId().isEmpty() && !request.dryRun();
    return cachesResult
        ? requestIds.commit(request, cancellation, this::enqueueCommit)
        : CommitReply.deferred(enqueueCommit(request, cancellation), false);
  }

  private CompletableFuture<List<CommitResult>> enqueueCommit(
      CommitRequest request, Cancellation cancellation) {
    return enqueue(CommitCall.of(request), cancellation).thenApply(CommitCall.Result::entries);
  }

  private CompletableFuture<CommitCall.Result> enqueue(CommitCall call, Cancellation cancellation) {
    String group = call.request().group();
    Deadline deadline = retries.writeDeadline(group, cancellation);
    PendingCommit commit = new PendingCommit(call, new QueueTimeout(group, deadline, cancellation));
    CommitBatch batch = new CommitBatch(commit, commits, gate, options.requestTimeout(), deadline);
    return retries.track(
        group,
        commit.outcomeAfter(
            queues
                .merge(group, queued -> queued instanceof CommitBatch last && last.tryMerge(batch))
                .orElseGet(() -> queues.run(group, batch))));
  }

  /**
   * Queues the deletion of committed offsets. If the group subscribes to one of the topics, the
   * deletion fails with {@code GROUP_ACTIVE}, but the offsets of the other topics are still
   * deleted.
   */
  @Override
  public CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> partitions, Cancellation cancellation) {
    return runQueued(
        group, cancellation, deadline -> deletion.deleteOffsets(group, partitions, deadline));
  }

  /**
   * Queues the deletion of a group. It fails with {@code GROUP_ACTIVE} if the group has members,
   * and with {@code UNKNOWN_GROUP} if it does not exist.
   */
  @Override
  public CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation) {
    return runQueued(group, cancellation, deadline -> deletion.deleteGroup(group, deadline));
  }

  /**
   * Queues work with its own timeout. The work can be cancelled only until it starts, so that no
   * change is left half done.
   */
  private <T> CompletableFuture<T> runQueued(
      String group, Cancellation cancellation, Function<Deadline, T> work) {
    Deadline deadline = retries.writeDeadline(group, cancellation);
    Cancellation queueCancellation = new QueueTimeout(group, deadline, cancellation);
    WriteGate.Ticket ticket =
        gate.newTicket(
            () -> new WriteReadiness.Needs(group, false, Set.of(), List.of(cancellation)));
    return retries.track(
        group,
        queues.run(
            group,
            () -> {
              queueCancellation.check();
              return ticket.run(() -> work.apply(deadline.orLater(deadline())));
            }));
  }

  private Deadline deadline() {
    return Deadline.in(options.requestTimeout());
  }

  /** Rejects queued work and closes the clients, within a few seconds. */
  @Override
  public void close() {
    queues.close();
    readiness.close();
    state.ifPresent(StateTopic::close);
    client.close();
    reads.close();
    commitAdmin.close();
    readAdmin.close();
  }
}
