package io.whence.commit.kafka;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.Group;
import io.whence.commit.rules.EntryPrecheck;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaErrors;
import io.whence.kafka.protocol.commit.Backoff;
import io.whence.kafka.protocol.commit.OffsetRequests;
import io.whence.kafka.protocol.commit.RetryListener;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Commits consumer group offsets, either in a transaction or with a plain OffsetCommit request. A
 * <em>guarded</em> commit has preconditions, such as an expected current offset, and needs a
 * transaction to check and write atomically.
 *
 * <p>The methods block. Thread-safe, provided that calls for the same group do not overlap.
 */
final class CommitExecutor {
  private final OffsetRequests requests;
  private final TopicChecks checks;
  private final GuardedCommitContext context;
  private final TransactionSupport transactions;

  CommitExecutor(
      OffsetRequests requests,
      TopicChecks checks,
      GuardedCommitContext commitContext,
      TransactionSupport transactions) {
    this.requests = requests;
    this.checks = checks;
    this.context = commitContext;
    this.transactions = transactions;
  }

  /**
   * Returns whether a request runs in a transaction. A guarded commit uses a transaction if
   * transactions are available. When Whence runs as a cluster, a commit with a request ID also uses
   * one, because its result is stored in the same transaction to deduplicate retries.
   */
  boolean usesTransaction(CommitRequest request) {
    if (request.dryRun()) {
      return false;
    }
    return context.clusterResultStore().isPresent()
        ? request.isGuarded() || !request.requestId().isEmpty()
        : request.isGuarded() && transactions.isAvailable();
  }

  /**
   * Runs the commits of a {@link CommitBatch} and sets the outcome of each.
   *
   * @throws GroupQueues.Deferred if the commits that have no outcome must wait for a broker
   */
  void commit(List<PendingCommit> commits, Deadline deadline, WriteGate.Ticket ticket) {
    PendingCommit first = commits.get(0);
    if (first.plainWrite().isEmpty() && usesTransaction(first.request())) {
      runOrFailCommits(commits, () -> commitInTransaction(commits, deadline, ticket));
    }
    for (PendingCommit commit : commits) {
      if (!commit.isDone()) {
        CommitRequest request = commit.request();
        runOrFailCommits(
            List.of(commit),
            () ->
                commit.succeed(
                    request.dryRun()
                        ? dryRun(request, deadline, ticket)
                        : commitWithoutTransaction(commit, deadline, ticket)));
      }
    }
  }

  /** Runs the action, and marks the commits as failed if it throws. */
  private void runOrFailCommits(List<PendingCommit> commits, Runnable action) {
    try {
      action.run();
    } catch (KafkaException | WhenceException e) {
      commits.forEach(
          commit -> commit.fail(context.failures().ofGroup(e, commit.request().group())));
    }
  }

  private List<CommitResult> dryRun(
      CommitRequest request, Deadline deadline, WriteGate.Ticket ticket) {
    List<EntryPrecheck> prechecks = checks.precheck(request, deadline, ticket);
    context.members().requireNoMembers(request.group(), deadline);
    return decide(request, new TopicChecks.TopicCheckResult(prechecks, Optional.empty()), deadline)
        .results();
  }

  private void commitInTransaction(
      List<PendingCommit> commits, Deadline deadline, WriteGate.Ticket ticket) {
    transactions.requireEnabled();
    List<CommitEntry> entries =
        commits.stream().flatMap(commit -> commit.request().entries().stream()).toList();
    TopicChecks.TopicCheckResult checked =
        checks.check(commits.get(0).request().withEntries(entries), deadline, ticket);
    int from = 0;
    for (PendingCommit commit : commits) {
      int to = from + commit.request().entries().size();
      commit.setPrechecks(checked.prechecks().subList(from, to));
      commit.handBackIfLeaderIsUnavailable();
      from = to;
    }
    List<PendingCommit> kept = commits.stream().filter(commit -> !commit.isDone()).toList();
    RetryListener listener = ticket.retryListener(deadline);
    if (!kept.isEmpty()
        && !runTransaction(kept, checked.committed(), deadline, listener).isEmpty()) {
      commits.stream()
          .filter(commit -> !commit.isDone())
          .forEach(
              commit ->
                  runOrFailCommits(List.of(commit), () -> retryAlone(commit, deadline, listener)));
    }
  }

  /**
   * Retries one commit on its own after its batch's transaction was rejected. Uses fresh topic
   * metadata, and fails only the entries that the coordinator rejects.
   */
  private void retryAlone(PendingCommit commit, Deadline deadline, RetryListener listener) {
    Map<TopicPartition, WhenceException> earlierRejections = new HashMap<>();
    Backoff backoff = Backoff.forFailures();
    while (true) {
      commit.setPrechecks(
          checks.precheck(commit.request(), deadline).stream()
              .map(
                  precheck -> {
                    WhenceException failure = earlierRejections.get(precheck.partition());
                    return failure == null
                        ? precheck
                        : EntryPrecheck.rejected(precheck.partition(), failure);
                  })
              .toList());
      Map<TopicPartition, WhenceException> rejected =
          runTransaction(List.of(commit), Optional.empty(), deadline, listener);
      if (rejected.isEmpty()) {
        return;
      }
      // Retry unknown partitions, because the coordinator's metadata may not include a new
      // partition yet. If the partition was deleted instead, the precheck at the start of the next
      // attempt rejects its entry.
      if (rejected
          .values()
          .removeIf(failure -> failure.reason() == ErrorReason.UNKNOWN_PARTITION)) {
        backoff.pause(deadline);
      }
      earlierRejections.putAll(rejected);
    }
  }

  /**
   * Runs the commits in one transaction and returns the partitions that the coordinator rejected.
   * If transactions are unavailable, leaves the commits pending so that the caller can fall back to
   * plain OffsetCommit requests.
   */
  private Map<TopicPartition, WhenceException> runTransaction(
      List<PendingCommit> commits,
      Optional<Group> prefetched,
      Deadline deadline,
      RetryListener listener) {
    try {
      GuardedCommit transaction = new GuardedCommit(context, commits, deadline);
      var rejected = transaction.run(prefetched, listener);
      if (transaction.hasCommitted()) {
        transactions.recordSuccess();
      }
      return toClientErrors(commits.get(0).request().group(), rejected);
    } catch (KafkaException e) {
      if (context.clusterResultStore().isPresent()) {
        throw transactions.transactionsRequiredError(e);
      }
      transactions.recordRejection(e);
      return Map.of();
    }
  }

  /**
   * Commits without a transaction. This overwrites any concurrent commit that arrives between the
   * OffsetFetch and the OffsetCommit.
   */
  private List<CommitResult> commitWithoutTransaction(
      PendingCommit commit, Deadline deadline, WriteGate.Ticket ticket) {
    CommitRequest request = commit.request();
    // A decision must not be sent later than its first run could have sent it.
    Deadline sendBy = commit.plainWrite().isPresent() ? ticket.retryDeadlineOr(deadline) : deadline;
    CommitDecision decision =
        commit.plainWrite().orElseGet(() -> preparePlainWrite(commit, deadline, ticket));
    Map<TopicPartition, WhenceException> rejected;
    try {
      rejected =
          decision.isEmpty()
              ? Map.of()
              : toClientErrors(
                  request.group(),
                  requests.commit(
                      request.group(), decision.offsets(), sendBy, ticket.retryListener(deadline)));
    } catch (KafkaException e) {
      throw groupFailure(e, request.group(), deadline);
    }
    if (request.isGuarded()) {
      transactions.recordFallback();
    }
    if (rejected.isEmpty()) {
      return decision.results();
    }
    refineRejections(request, rejected, deadline);
    return decision.withRejections(commit.prechecks(), rejected);
  }

  private CommitDecision preparePlainWrite(
      PendingCommit commit, Deadline deadline, WriteGate.Ticket ticket) {
    CommitRequest request = commit.request();
    TopicChecks.TopicCheckResult checked =
        request.atomic()
            // Bypass the cache, because outdated topic metadata could cause a partial commit.
            ? new TopicChecks.TopicCheckResult(
                checks.precheck(request, deadline, ticket), Optional.empty())
            : checks.check(request, deadline, ticket);
    CommitDecision decision = decide(request, checked, deadline);
    commit.setPrechecks(checked.prechecks());
    commit.setPlainWrite(decision);
    return decision;
  }

  /**
   * Replaces the coordinator's errors with more specific ones, based on fresh topic metadata. For
   * example, this distinguishes a deleted topic from a missing partition. Also refreshes the topic
   * cache.
   */
  private void refineRejections(
      CommitRequest request, Map<TopicPartition, WhenceException> rejected, Deadline deadline) {
    try {
      for (EntryPrecheck precheck : checks.precheck(request, deadline)) {
        WhenceException rejection = precheck.rejection();
        if (rejection != null && !rejection.reason().isRetriable()) {
          rejected.replace(precheck.partition(), rejection);
        }
      }
    } catch (WhenceException e) {
      // The metadata request failed. Do not throw, because the accepted entries are already
      // committed. The rejected entries keep the coordinator's errors.
    }
  }

  private CommitDecision decide(
      CommitRequest request, TopicChecks.TopicCheckResult checked, Deadline deadline) {
    Group before =
        checked
            .committed()
            .orElseGet(
                () ->
                    context
                        .reads()
                        .readStableOrLatest(
                            request.group(),
                            CommitDecision.readablePartitions(checked.prechecks()),
                            deadline));
    return CommitDecision.of(request, checked.prechecks(), before, context.clock().millis());
  }

  private Map<TopicPartition, WhenceException> toClientErrors(
      String group, Map<org.apache.kafka.common.TopicPartition, KafkaException> rejected) {
    Map<TopicPartition, WhenceException> clientErrors = new HashMap<>();
    rejected.forEach(
        (key, failure) -> {
          TopicPartition partition = KafkaTypes.partition(key);
          // A large non-transactional commit is split into several OffsetCommit requests. One of
          // them can time out after earlier ones succeeded, which leaves its outcome unknown.
          clientErrors.put(
              partition,
              failure instanceof TimeoutException
                  ? context.failures().commitOutcomeUnknown(failure, group)
                  : context.failures().ofPartition(failure, partition));
        });
    return clientErrors;
  }

  private WhenceException groupFailure(KafkaException failure, String group, Deadline deadline) {
    return switch (KafkaErrors.GROUP.reason(failure)) {
      case GROUP_ACTIVE -> context.members().activeGroupError(group, deadline);
      // OffsetCommit creates the group if it does not exist, so this error means that the group ID
      // belongs to a group of another type.
      case UNKNOWN_GROUP ->
          context
              .members()
              .explainRejection(group, deadline)
              .orElseGet(() -> context.failures().ofGroup(failure, group));
      case LEADER_UNAVAILABLE -> context.failures().commitOutcomeUnknown(failure, group);
      default -> context.failures().ofGroup(failure, group);
    };
  }
}
