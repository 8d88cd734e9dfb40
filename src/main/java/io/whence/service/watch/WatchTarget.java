package io.whence.service.watch;

import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.UnreplicatedPrefix;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.request.Target;
import io.whence.service.request.TopicIdCheck;
import io.whence.source.LogSource;
import io.whence.source.TopicInfo;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a WatchTimestamp call (a watch), which waits for the first record at or after a
 * timestamp. A <i>check</i> searches the partition for that record. The first check registers a log
 * listener, and {@link #close} removes the listener. Thread-safe, but calls to {@link #check} must
 * not overlap.
 */
final class WatchTarget {
  private static final LogWatch CLOSED = () -> {};

  private final int targetIndex;
  private final int queryIndex;
  private final TopicPartition partition;
  private final Target lookup;
  private final Optional<TopicInfo> topic;
  private final AtomicBoolean checkPending = new AtomicBoolean();
  private final AtomicReference<@Nullable LogWatch> watch = new AtomicReference<>();

  /**
   * Creates a target. {@code targetIndex} is its index in the watch's list of targets. {@code
   * topic} is the topic's metadata when the watch started, or empty if the topic did not exist. The
   * metadata is used to detect that the topic was recreated.
   */
  @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
  WatchTarget(
      int targetIndex,
      int queryIndex,
      TopicPartition partition,
      Target lookup,
      Optional<TopicInfo> topic) {
    this.targetIndex = targetIndex;
    this.queryIndex = queryIndex;
    this.partition = partition;
    this.lookup = lookup;
    this.topic = topic;
  }

  int targetIndex() {
    return targetIndex;
  }

  int queryIndex() {
    return queryIndex;
  }

  TopicPartition partition() {
    return partition;
  }

  Target lookup() {
    return lookup;
  }

  Optional<TopicInfo> topic() {
    return topic;
  }

  /** Records that a check is pending. Returns false if a check was already pending. */
  boolean markCheckPending() {
    return checkPending.compareAndSet(false, true);
  }

  /**
   * Searches the current snapshot, and registers the log listener if necessary.
   *
   * @param onRecords called when another check is needed
   * @return the result, or empty if there is no result yet
   * @throws WhenceException if there will never be a result
   */
  <A> Optional<A> check(LogSource source, Runnable onRecords, SnapshotSearch<A> search) {
    // Clear the flag first, so that any later append triggers another check.
    checkPending.set(false);
    Optional<WhenceException> failure = watch(source, onRecords);
    Optional<LogSnapshot> log = snapshot(source);
    TopicIdCheck.require(source, partition.topic(), topic.flatMap(TopicInfo::topicId));
    Optional<A> found =
        log.filter(snapshot -> isSearchable(source, snapshot)).flatMap(search::search);
    if (found.isEmpty() && failure.isPresent()) {
      throw failure.get();
    }
    return found;
  }

  /**
   * Returns the replica's snapshot, or empty if it is temporarily unavailable. The replica notifies
   * its listeners when it recovers.
   */
  private Optional<LogSnapshot> snapshot(LogSource source) {
    try {
      return Optional.of(source.snapshot(partition));
    } catch (WhenceException e) {
      // NOT_FOLLOWED means that the requested data is not replicated on this node.
      boolean willBeIndexed =
          e.reason() == ErrorReason.NOT_FOLLOWED
              && source.indexing().indexesOnDemand(lookup.timestampMs())
              && !source.indexing().isBackfillBlocked(partition);
      if (willBeIndexed || (source.isFollower() && e.reason().isRetriable())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Returns whether the snapshot can be searched now. If the start of the log is not replicated
   * yet, the search is postponed until those older records have been backfilled (downloaded) or an
   * upper bound on their timestamps is known. The log listener is notified in both cases.
   */
  private boolean isSearchable(LogSource source, LogSnapshot log) {
    UnreplicatedPrefix prefix = log.unreplicatedPrefix();
    if (prefix == null || source.indexing().isBackfillBlocked(partition)) {
      return true; // The search fails if it needs unreplicated records.
    }
    if (source.indexing().indexesOnDemand(lookup.timestampMs())) {
      return !prefix.mayContainAtOrAfter(lookup.timestampMs());
    }
    return prefix.timestampBoundMs() < Long.MAX_VALUE;
  }

  /**
   * Registers the log listener unless it is already registered. Returns the error if the
   * registration fails.
   */
  private Optional<WhenceException> watch(LogSource source, Runnable onRecords) {
    if (watch.get() != null) {
      return Optional.empty();
    }
    try {
      LogWatch registration = source.watch(partition, lookup.timestampMs(), onRecords);
      if (!watch.compareAndSet(null, registration)) {
        registration.close(); // This target was closed concurrently.
      }
      return Optional.empty();
    } catch (WhenceException e) {
      return Optional.of(e);
    }
  }

  /** Removes the log listener. The next check registers it again, possibly with another replica. */
  void unregister() {
    LogWatch registration = watch.get();
    if (registration != null && registration != CLOSED && watch.compareAndSet(registration, null)) {
      registration.close();
    }
  }

  boolean hasHealthyReplica(LogSource source) {
    try {
      return source.logs(partition.topic()).isHealthy(partition.partition());
    } catch (WhenceException e) {
      return false;
    }
  }

  boolean isClosed() {
    return watch.get() == CLOSED;
  }

  /** Stops listening without blocking. */
  void close() {
    LogWatch registration = watch.getAndSet(CLOSED);
    if (registration != null) {
      registration.close();
    }
  }

  /** Searches a snapshot for a result. */
  @FunctionalInterface
  interface SnapshotSearch<A> {
    Optional<A> search(LogSnapshot log);
  }
}
