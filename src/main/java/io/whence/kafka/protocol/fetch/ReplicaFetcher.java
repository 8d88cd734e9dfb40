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

/**
 * Replicates some partitions of one cluster over its own connections. An I/O thread sends Fetch
 * requests, and a worker thread delivers the responses to each {@link PartitionFeed}. It handles
 * leader changes and reconnects itself, and reports only faults that persist.
 *
 * <p>Invariant: each delivery continues where the previous one ended, or at the position that the
 * feed reported, and never comes from a recreated topic. Thread-safe.
 */
public final class ReplicaFetcher implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(1_900);

  private final Map<TopicPartition, FeedHandle> feeds = new ConcurrentHashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final FetcherContext parts;
  private final FetchLoop loop;
  private final BackgroundTask io;
  private final BackgroundTask worker;
  private volatile Deadline closeDeadline = Deadline.in(Duration.ZERO);

  private ReplicaFetcher(FetcherContext parts, ThreadFactory threads) {
    this.parts = parts;
    loop = new FetchLoop(parts);
    io = new BackgroundTask(threads, loop::run);
    worker = new BackgroundTask(threads, parts.worker()::run);
  }

  /**
   * Starts a fetcher without partitions. It does not wait for the cluster.
   *
   * @param name identifies it in events and ends its client ID
   * @throws IllegalArgumentException if a client setting is invalid
   */
  public static ReplicaFetcher start(
      String name,
      ClientFactory clients,
      FetchLimits limits,
      ThreadFactory threads,
      FetchEvents events) {
    Connector connector = clients.connector(name, limits.timeout(), limits.clientDefaults());
    var parts =
        new FetcherContext(name, connector, limits, events, new FeedWorker(), new FetcherInbox());
    ReplicaFetcher fetcher = new ReplicaFetcher(parts, threads);
    fetcher.io.start();
    fetcher.worker.start();
    return fetcher;
  }

  /**
   * Begins to follow a partition, from where its feed says.
   *
   * @throws IllegalStateException if the lane is closed, or follows the partition already
   */
  public void follow(PartitionFeed feed) {
    FeedHandle handle = new FeedHandle(feed, parts.worker(), new Answers());
    if (closed.get()) {
      throw new IllegalStateException("lane '" + parts.name() + "' is closed");
    }
    if (feeds.putIfAbsent(feed.partition(), handle) != null) {
      throw new IllegalStateException(feed.partition() + " is already followed");
    }
    parts.inbox().post(() -> loop.assignment().follow(handle));
  }

  /**
   * Ends to follow a partition. Does nothing if it is not followed.
   *
   * @return completes when no call into the feed is running, nor comes any more
   */
  public CompletionStage<Void> unfollow(PartitionFeed feed) {
    FeedHandle handle = feeds.get(feed.partition());
    if (handle == null || !handle.isFor(feed) || !feeds.remove(feed.partition(), handle)) {
      return CompletableFuture.completedFuture(null);
    }
    parts.inbox().post(() -> loop.assignment().unfollow(handle));
    return handle.remove();
  }

  /**
   * Lets the lane ask a feed for its position, which has changed without the lane. What is under
   * way for the old position is not handed over any more. Does nothing if it is not followed.
   */
  public void reposition(PartitionFeed feed) {
    FeedHandle handle = feeds.get(feed.partition());
    if (handle != null && handle.isFor(feed)) {
      parts.inbox().post(() -> loop.assignment().reposition(handle));
    }
  }

  /** Returns whether a connected broker cannot fetch by topic ID. */
  public boolean fetchesByName() {
    return loop.fetchesByName();
  }

  /** Completes when the worker has delivered everything that was fetched before this call. */
  CompletionStage<Void> delivered() {
    return parts.worker().barrier();
  }

  /** Begins to end everything, and returns at once: several lanes end side by side. */
  public void stop() {
    if (closed.compareAndSet(false, true)) {
      closeDeadline = Deadline.in(CLOSE_TIMEOUT);
      parts.worker().stop();
      loop.stop();
    }
  }

  /**
   * Ends everything, within two seconds after the stop. A feed that is in the middle of a call then
   * ends it alone; nothing else is called afterwards.
   */
  @Override
  public void close() {
    stop();
    worker.awaitStop(closeDeadline);
    io.awaitStop(closeDeadline);
  }

  /** Takes what feeds say back to the I/O thread. */
  private final class Answers implements FeedHandle.Listener {
    @Override
    public void positioned(FeedHandle feed, int generation, FetchPosition position) {
      parts.inbox().post(() -> loop.assignment().positioned(feed, generation, position));
    }

    @Override
    public void failed(FeedHandle feed, int generation, int inRow, RuntimeException failure) {
      parts.events().feedFailed(parts.name(), feed.partition(), inRow, failure);
      parts.inbox().post(() -> loop.assignment().failed(feed, generation, inRow, failure));
    }
  }
}
