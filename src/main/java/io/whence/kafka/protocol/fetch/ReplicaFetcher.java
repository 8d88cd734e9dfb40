package io.whence.kafka.protocol.fetch;

import io.whence.kafka.BackgroundTask;
import io.whence.kafka.Deadline;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.Connector;
import io.whence.model.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntToLongFunction;

/**
 * Replicates a set of partitions from one Kafka cluster over dedicated connections. An I/O thread
 * sends Fetch requests, and a worker thread delivers the responses to each partition's <i>feed</i>,
 * the {@link PartitionFeed} callback that stores its records. The fetcher handles leader changes
 * and reconnects, and reports only persistent faults.
 *
 * <p>Invariant: the records passed to a feed continue where the previous ones ended, or at the
 * position that the feed returned from {@link PartitionFeed#position}. Records of a recreated topic
 * are never delivered. Thread-safe.
 */
public final class ReplicaFetcher implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(1_900);

  private final Map<TopicPartition, FeedHandle> feeds = new ConcurrentHashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final FetcherContext context;
  private final FetchLoop loop;
  private final BackgroundTask ioThread;
  private final BackgroundTask worker;
  private volatile Deadline closeDeadline = Deadline.in(Duration.ZERO);

  private ReplicaFetcher(FetcherContext context, ThreadFactory threads) {
    this.context = context;
    loop = new FetchLoop(context);
    ioThread = new BackgroundTask(threads, loop::run);
    worker = new BackgroundTask(threads, context.worker()::run);
  }

  /**
   * Starts a fetcher with no partitions, without waiting for a broker connection.
   *
   * @param name the fetcher's name in events, and the suffix of its client ID
   * @param idleIntervalMs maps a session's partition count to the minimum time between its Fetch
   *     requests once they have caught up, or 0 for the full rate. The I/O thread polls it, so it
   *     must not block.
   * @throws IllegalArgumentException if a client setting is invalid
   */
  public static ReplicaFetcher start(
      String name,
      ClientFactory clients,
      FetchLimits limits,
      IntToLongFunction idleIntervalMs,
      ThreadFactory threads,
      FetchEvents events) {
    Connector connector = clients.connector(name, limits.timeout(), limits.clientDefaults());
    var context =
        new FetcherContext(
            name, connector, limits, idleIntervalMs, events, new FeedWorker(), new FetcherInbox());
    ReplicaFetcher fetcher = new ReplicaFetcher(context, threads);
    fetcher.ioThread.start();
    fetcher.worker.start();
    return fetcher;
  }

  /**
   * Starts following (replicating) a partition, from the position that its feed returns.
   *
   * @throws IllegalStateException if the fetcher is closed or already has the partition
   */
  public void follow(PartitionFeed feed) {
    FeedHandle handle = new FeedHandle(feed, context.worker(), new FeedOutcomes());
    if (closed.get()) {
      throw new IllegalStateException("fetcher '" + context.name() + "' is closed");
    }
    if (feeds.putIfAbsent(feed.partition(), handle) != null) {
      throw new IllegalStateException(feed.partition() + " is already being fetched");
    }
    feed.setFetcherCallbacks(() -> loop.unsettle(handle), loop::expedite);
    context.inbox().post(() -> loop.assignment().addPartition(handle));
  }

  /**
   * Stops fetching a partition, if it is being fetched. The result completes after the last call to
   * the feed.
   */
  public CompletionStage<Void> unfollow(PartitionFeed feed) {
    FeedHandle handle = feeds.get(feed.partition());
    if (handle == null || !handle.isFor(feed) || !feeds.remove(feed.partition(), handle)) {
      return CompletableFuture.completedFuture(null);
    }
    context.inbox().post(() -> loop.assignment().removePartition(handle));
    return handle.remove();
  }

  /**
   * Notifies the fetcher that a feed has changed its fetch position. The fetcher calls {@link
   * PartitionFeed#position} again and discards any responses for the old position.
   */
  public void reposition(PartitionFeed feed) {
    FeedHandle handle = feeds.get(feed.partition());
    if (handle != null && handle.isFor(feed)) {
      context.inbox().post(() -> loop.assignment().reposition(handle));
    }
  }

  /** Returns whether any connected broker is too old to support topic IDs in Fetch requests. */
  public boolean fetchesByName() {
    return loop.fetchesByName();
  }

  /** Completes when the worker has delivered everything that was fetched before this call. */
  CompletionStage<Void> whenDelivered() {
    return context.worker().barrier();
  }

  /** Begins to close without waiting, so that several fetchers can close in parallel. */
  public void stop() {
    if (closed.compareAndSet(false, true)) {
      closeDeadline = Deadline.in(CLOSE_TIMEOUT);
      context.worker().stop();
      loop.stop();
    }
  }

  /**
   * Stops the fetcher and waits for its threads to exit. The wait ends at most two seconds after
   * the first call to {@link #stop}. A feed call that is still running at that time finishes in the
   * background, and no new call starts.
   */
  @Override
  public void close() {
    stop();
    worker.awaitStop(closeDeadline);
    ioThread.awaitStop(closeDeadline);
  }

  /** Passes the outcomes of feed calls back to the I/O thread. */
  private final class FeedOutcomes implements FeedHandle.Listener {
    @Override
    public void onPosition(FeedHandle feed, int generation, FetchPosition position) {
      context.inbox().post(() -> loop.assignment().onPosition(feed, generation, position));
    }

    @Override
    public void failed(
        FeedHandle feed, int generation, int consecutiveFailures, RuntimeException failure) {
      context.events().feedFailed(context.name(), feed.partition(), consecutiveFailures, failure);
      context
          .inbox()
          .post(
              () ->
                  loop.assignment().onFeedFailure(feed, generation, consecutiveFailures, failure));
    }
  }
}
