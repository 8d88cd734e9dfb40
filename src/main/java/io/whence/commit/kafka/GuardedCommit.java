package io.whence.commit.kafka;

import io.whence.commit.Expected;
import io.whence.commit.Group;
import io.whence.commit.kafka.cluster.ResultStore;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaErrors;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.protocol.commit.Backoff;
import io.whence.kafka.protocol.commit.GroupProducer;
import io.whence.kafka.protocol.commit.RetryListener;
import io.whence.model.ErrorReason;
import io.whence.model.RecoveredFailures;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/**
 * Commits a consumer group's offsets with compare-and-set semantics. Each attempt reads the
 * committed offsets, checks the guards (preconditions such as an expected offset), and writes the
 * new offsets in a transaction. It then reads the committed offsets again, and commits the
 * transaction only if they have not changed. The second read detects concurrent non-transactional
 * commits, and the producer epoch fences other Whence servers.
 *
 * <p>Invariant: each commit takes effect at most once, and only if the committed offsets did not
 * change between the first read and the transactional write. docs/commits.md lists the race
 * conditions that this class cannot prevent. Blocking; not thread-safe.
 */
final class GuardedCommit {
  /**
   * How long to wait for another server's open transaction. A healthy server completes its
   * transaction within this time. A transaction that stays open longer is assumed to be abandoned,
   * and is aborted by fencing its producer.
   */
  private static final Duration FENCE_AFTER = Duration.ofMillis(50);

  /** The minimum time that must remain before the deadline to back off and retry once more. */
  private static final int MIN_RETRY_TIME_MS = 250;

  private static final int MAX_FAILURES = 3;

  private final GuardedCommitContext context;
  private final String group;
  private final List<PendingCommit> commits;
  private final GroupProducer producer;
  private final Deadline deadline;
  private final Backoff failureBackoff = Backoff.forFailures();
  private final Backoff fencedBackoff = Backoff.forFencing();

  /** The latest attempt's decision for each commit: its results and the offsets to write. */
  private final List<CommitDecision> decisions = new ArrayList<>();

  private Map<org.apache.kafka.common.TopicPartition, KafkaException> rejectedPartitions = Map.of();

  /** The writes of a transaction whose outcome is unknown. */
  private @Nullable CommitDecision inDoubtWrites;

  /** Whether this attempt has offsets in a transaction, which blocks readers until it ends. */
  private boolean hasSentOffsets;

  private int failureCount;
  private int rejectionsWhileEmpty;
  private boolean committed;

  GuardedCommit(GuardedCommitContext context, List<PendingCommit> commits, Deadline deadline) {
    this.context = context;
    this.commits = new ArrayList<>(commits);
    this.deadline = deadline;
    group = commits.get(0).request().group();
    producer = context.producers().of(group);
  }

  /**
   * Completes the commits, unless the coordinator rejects individual partitions.
   *
   * @param prefetched the group's stable offsets, if the caller has just read them and this server
   *     has run no other commit for the group since
   * @param listener is notified only while nothing can have been committed, so it may defer the
   *     commits
   * @return the rejected partitions; if there are any, nothing was written
   * @throws KafkaException if nothing was committed because the brokers deny or do not support
   *     transactions
   */
  Map<org.apache.kafka.common.TopicPartition, KafkaException> run(
      Optional<Group> prefetched, RetryListener listener) {
    producer.setRetryListener(
        cause -> {
          if (inDoubtWrites == null && !hasSentOffsets) {
            listener.beforeRetry(cause);
          }
        });
    try {
      attempt(prefetched);
      while (!commits.isEmpty() && rejectedPartitions.isEmpty()) {
        checkDeadline();
        attempt(Optional.empty());
      }
      return rejectedPartitions;
    } catch (RuntimeException e) {
      throw translateException(e);
    } finally {
      producer.setRetryListener(RetryListener.NONE);
    }
  }

  boolean hasCommitted() {
    return committed;
  }

  private void attempt(Optional<Group> prefetched) {
    hasSentOffsets = false;
    ResultStore.Session store = context.clusterResultStore().map(this::deduplicate).orElse(null);
    if (commits.isEmpty() || (context.clusterResultStore().isPresent() && store == null)) {
      return;
    }
    Group before = prefetched.or(this::readStableOffsets).orElse(null);
    if (before == null) {
      return;
    }
    CommitDecision unresolved = inDoubtWrites;
    if (unresolved != null && !unresolved.isStillValidFor(before)) {
      inferOutcome(unresolved, before);
      return;
    }
    inDoubtWrites = null;
    CommitDecision combined = checkPreconditions(before);
    if (combined.isEmpty() && store == null) {
      completeCommits();
    } else if (!producer.isInitialized()) {
      producer.init(deadline); // This fences other servers, so the next attempt reads again.
    } else if (write(combined, store)) {
      commitTransaction(combined);
    }
  }

  /**
   * Completes every commit whose result an earlier attempt has already saved in the {@link
   * ResultStore}, so that it is not applied twice. Returns the opened store session, or null if the
   * attempt must restart.
   */
  private ResultStore.@Nullable Session deduplicate(ResultStore results) {
    ResultStore.Session store =
        awaitTransaction(
                () ->
                    Optional.of(results.open(deadline))
                        .filter(
                            session ->
                                commits.stream()
                                    .map(PendingCommit::call)
                                    .noneMatch(session::isPending)),
                () -> "the result of an earlier attempt")
            .orElse(null);
    if (store != null) {
      commits.forEach(commit -> commit.deduplicate(store));
      inDoubtWrites = null;
      var stored = partitions(commits.stream().filter(PendingCommit::isDone).toList());
      awaitVisible(() -> context.reads().readStableOrLatest(group, stored, deadline));
      commits.removeIf(PendingCommit::isDone);
    }
    return store;
  }

  private Optional<Group> readStableOffsets() {
    List<TopicPartition> partitions = partitions(commits);
    AtomicReference<TopicPartition> blockedPartition = new AtomicReference<>();
    return awaitTransaction(
        () -> {
          StableOffsetsResult read = context.reads().readStable(group, partitions, deadline);
          read.pending().stream().findFirst().ifPresent(blockedPartition::set);
          return Optional.of(read)
              .filter(StableOffsetsResult::isStable)
              .map(StableOffsetsResult::group);
        },
        () -> "the committed offset of " + blockedPartition.get());
  }

  /**
   * Retries a read while an open transaction blocks it. If the read is still blocked after {@link
   * #FENCE_AFTER}, this method fences the group's other producers and keeps waiting. Once it has
   * fenced them, it returns empty instead of the value so that the caller restarts the attempt,
   * because all reads of an attempt must happen after the fencing.
   */
  private <T> Optional<T> awaitTransaction(Supplier<Optional<T>> read, Supplier<String> subject) {
    Deadline fenceAt = deadline.within(FENCE_AFTER);
    Backoff backoff = Backoff.forTransactionMarkers();
    boolean fencedOthers = false;
    while (true) {
      Optional<T> value = read.get();
      if (value.isPresent()) {
        return fencedOthers ? Optional.empty() : value;
      }
      if (fenceAt.isExpired() && deadline.remainingMs() < MIN_RETRY_TIME_MS) {
        throw blockedByTransaction(subject.get());
      }
      if (fenceAt.isExpired() && !fencedOthers) {
        producer.init(deadline);
        fencedOthers = true;
      }
      backoff.pause(deadline);
    }
  }

  private static List<TopicPartition> partitions(List<PendingCommit> commits) {
    return commits.stream()
        .flatMap(commit -> CommitDecision.readablePartitions(commit.prechecks()).stream())
        .distinct()
        .toList();
  }

  /** Checks each commit's guards against the offsets that result from the preceding commits. */
  private CommitDecision checkPreconditions(Group before) {
    decisions.clear();
    long nowMs = context.clock().millis();
    for (PendingCommit commit : commits) {
      decisions.add(
          commit.checkPreconditions(
              decisions.isEmpty() ? before : decisions.get(decisions.size() - 1).groupAfterWrites(),
              nowMs));
    }
    return CommitDecision.combine(decisions);
  }

  /**
   * Infers from the committed offsets whether a transaction with a lost response succeeded. If any
   * write is conditional on an expected offset, the outcome stays unknown: another client may have
   * made the same change, and only one of the two clients may receive a success response.
   */
  private void inferOutcome(CommitDecision unresolved, Group current) {
    boolean hasExpectedOffset =
        decisions.stream()
            .flatMap(decision -> decision.writes().values().stream())
            .anyMatch(entry -> !(entry.expected() instanceof Expected.Anything));
    if (hasExpectedOffset || !unresolved.isAppliedIn(current)) {
      throw new TimeoutException("the response was lost");
    }
    completeCommits();
  }

  private void completeCommits() {
    for (int i = 0; i < commits.size(); i++) {
      commits.get(i).succeed(decisions.get(i).results());
    }
    commits.clear();
  }

  /** Writes the transaction and returns whether it may be committed. */
  private boolean write(CommitDecision combined, ResultStore.@Nullable Session store) {
    try {
      if (!combined.isEmpty()) {
        rejectedPartitions =
            producer.sendOffsets(
                decisions.stream().map(CommitDecision::offsets).toList(), deadline);
        hasSentOffsets = true;
        if (producer.omitsMemberId()) {
          // A consumer that joins after this check cannot read the old offsets, because its
          // OffsetFetch waits until this transaction has completed.
          context.members().requireNoMembers(group, deadline);
        }
      }
      if (!rejectedPartitions.isEmpty()
          || !combined.isStillValidFor(
              context.reads().readLatest(group, combined.partitions(), deadline))) {
        producer.abort(deadline);
        return false;
      }
      if (store != null) {
        for (int i = 0; i < commits.size(); i++) {
          store.add(commits.get(i).call(), decisions.get(i).results());
        }
        store.writeTo(producer);
      }
      return true;
    } catch (RuntimeException e) {
      if (!isFenced(e)) {
        producer.abort(deadline);
      }
      producer.invalidate();
      handleWriteFailure(e);
      return false;
    }
  }

  /**
   * Handles a membership error from TxnOffsetCommit, and throws if the group has members. If the
   * group is empty, its last member may just have left, so the commit is retried. Redpanda and
   * Kafka before 3.3 reject an unknown member ID even for an empty group. This behavior cannot be
   * detected from API versions, so a second rejection switches to commits without a member ID.
   */
  private void handleMembershipError() {
    Optional<WhenceException> clientError = context.members().explainRejection(group, deadline);
    if (clientError.isPresent()) {
      throw clientError.get();
    }
    rejectionsWhileEmpty++;
    if (rejectionsWhileEmpty == 2) {
      producer.omitMemberId();
      context.producers().omitMemberIds();
    } else if (rejectionsWhileEmpty > 2) {
      throw new UnsupportedVersionException(
          "the coordinator accepts transactional commits only from group members");
    }
  }

  private void commitTransaction(CommitDecision combined) {
    inDoubtWrites = combined;
    try {
      producer.commit(deadline);
    } catch (KafkaException e) {
      if (isFenced(e)) {
        inDoubtWrites = null;
        fencedBackoff.pause(deadline);
      } else if (++failureCount > MAX_FAILURES) {
        throw e;
      } else {
        // InitProducerId completes the transaction, so that the next read shows its outcome.
        producer.init(deadline);
      }
      return;
    }
    committed = true;
    awaitVisible(() -> context.reads().awaitCommitMarker(group, combined, markerDeadline()));
    completeCommits();
  }

  /** The commit is durable, so no caller may time out while waiting for its marker. */
  private Deadline markerDeadline() {
    Duration wait = deadline.remaining();
    for (PendingCommit commit : commits) {
      if (commit.cancellation().remainingNanos() > 0) {
        wait = RetryPolicy.beforeDeadline(wait, commit.cancellation());
      }
    }
    return Deadline.in(wait);
  }

  /**
   * Waits for the commit marker to reach the group coordinator, so that a client sees its own
   * commit in its next read.
   */
  private static void awaitVisible(Runnable wait) {
    try {
      wait.run();
    } catch (KafkaException e) {
      // The commit is durable even if it cannot be read yet.
    } catch (RuntimeException e) {
      RecoveredFailures.logIfUnexpected("cannot read back a durable commit", e);
    }
  }

  /**
   * Handles an exception from the transactional write. Returns normally if another attempt may
   * succeed, and throws otherwise.
   */
  private void handleWriteFailure(RuntimeException failure) {
    ErrorReason reason = KafkaErrors.GROUP.reason(failure);
    if (failure instanceof GroupQueues.Deferred) {
      throw failure;
    } else if (isFenced(failure)) {
      fencedBackoff.pause(deadline);
    } else if (failure instanceof KafkaException
        && (reason == ErrorReason.GROUP_ACTIVE || reason == ErrorReason.UNKNOWN_GROUP)) {
      handleMembershipError();
    } else if (failure instanceof RetriableException
        && !(failure instanceof TimeoutException)
        && deadline.remainingMs() > MIN_RETRY_TIME_MS) {
      failureBackoff.pause(deadline);
    } else if (reason != ErrorReason.INTERNAL || ++failureCount > MAX_FAILURES) {
      // Only unclassified (INTERNAL) errors are retried, up to MAX_FAILURES times. They usually
      // come from stale producer state, such as an expired producer ID.
      throw failure;
    } else if (!(failure instanceof KafkaException)) {
      RecoveredFailures.logIfUnexpected("transactional commit failed; retrying", failure);
    }
  }

  /**
   * Returns whether another producer has fenced this one. INVALID_TXN_STATE also counts as fencing,
   * because the coordinator returns it just after it has aborted a fenced producer's transaction.
   */
  private static boolean isFenced(Throwable failure) {
    return failure instanceof ProducerFencedException
        || failure instanceof InvalidProducerEpochException
        || failure instanceof InvalidTxnStateException;
  }

  private RuntimeException translateException(RuntimeException failure) {
    if (inDoubtWrites != null) {
      return context.failures().commitOutcomeUnknown(failure, group);
    }
    return failure instanceof KafkaException kafka && !TransactionSupport.isRejection(kafka)
        ? context.failures().ofGroup(failure, group)
        : failure;
  }

  private void checkDeadline() {
    if (deadline.isExpired()) {
      throw inDoubtWrites == null
          ? unavailable(
              "repeated conflicts with concurrent commits; nothing was committed, retry later")
          : new TimeoutException("request timed out");
    }
  }

  private WhenceException blockedByTransaction(String subject) {
    return unavailable(
        "an open transaction blocks reading "
            + subject
            + "; retry, and if this persists, run kafka-transactions.sh find-hanging");
  }

  private WhenceException unavailable(String problem) {
    return WhenceException.of(
        ErrorReason.LEADER_UNAVAILABLE,
        "group '" + group + "': " + problem,
        "source",
        context.source(),
        "group",
        group);
  }
}
