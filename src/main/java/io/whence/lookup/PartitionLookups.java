package io.whence.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.model.RecoveredFailures;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.CombinedView;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs one request's lookups. An RPC handler supplies a list of keys (one for each lookup), a
 * {@link FreshnessRule} and a {@link Search}. This class finds each key's partition and then
 * performs the following steps, which are the same for every RPC:
 *
 * <ol>
 *   <li><b>Check metadata.</b> {@link #open} refreshes each topic's ID and partition count from
 *       Kafka if the cached values are too old. From then on, the request sees one version of each
 *       topic.
 *   <li><b>Confirm the log end.</b> If a result depends on the log end, the leader reports its high
 *       watermark and the request waits for the local replica to reach it. All partitions share one
 *       round trip. A request that accepts staleness confirms exactly the staler replicas instead.
 *   <li><b>Search locally.</b> A search reads one snapshot of the replica. An in-memory search runs
 *       during the confirmation, and its result remains valid unless the replica changes in the
 *       meantime. A {@link ReadAhead} reads the files of several partitions concurrently.
 *   <li><b>Try peers.</b> In a Whence cluster, a partition whose local replica is missing,
 *       unhealthy or still catching up skips step 3. It is searched on another node, which performs
 *       step 2 for its own replica.
 *   <li><b>Try brokers.</b> Offsets that no replica covers are read from the leader, within the
 *       request's scan budget (its limit on data read from the brokers).
 *   <li><b>Request indexes.</b> A source that indexes topics on demand counts the lookups that
 *       needed step 5. It starts to replicate and index a topic if this happens repeatedly, or if a
 *       search could not be completed on the brokers.
 * </ol>
 *
 * <p>A search does not need to distinguish steps 3 to 5, because it reads through a {@link
 * io.whence.resolve.LogView} that {@link LogViews} provides. When the view needs a response from a
 * peer or broker, it queues the request and throws {@link io.whence.remote.ResponsePending}. {@link
 * LookupRounds} sends the queued requests of all keys together and runs the suspended searches
 * again from the start. No thread blocks while a response is pending.
 *
 * <p>The ResolveTimestamp RPC is a special case, because it must not allocate objects for each
 * partition. Its handler performs step 3 itself, on the snapshots that {@link #reads} provides,
 * between {@link #startConfirmation} and {@link #applyConfirmation}. For step 4, it sends its own
 * column-oriented requests to the peers. It passes only the lookups that are still unresolved to
 * {@link #run}.
 *
 * <p>Not thread-safe.
 */
public final class PartitionLookups {
  private final PartitionReads reads;
  private final LookupOptions options;
  private @Nullable LogViews views;

  private PartitionLookups(PartitionReads reads, LookupOptions options) {
    this.reads = reads;
    this.options = options;
  }

  /**
   * Checks the metadata of the given topics and then begins a request. If the check is required and
   * fails for a topic, any query that selects all partitions of that topic fails with the same
   * error.
   */
  public static Uni<PartitionLookups> open(
      LogSource source, LookupOptions options, MetadataCheck check, Collection<String> topics) {
    if (options.localOnly() || !source.isFollower() || topics.isEmpty()) {
      return Uni.createFrom().item(openWithCachedMetadata(source, options));
    }
    return source
        .replication()
        .checkTopics(topics, check, options.brokerWait())
        .map(
            failures -> {
              PartitionLookups lookups = openWithCachedMetadata(source, options);
              if (check.required()) {
                lookups.reads.recordMetadataCheck(topics, check.maxAgeMs(), failures);
              }
              return lookups;
            });
  }

  /**
   * Begins a request without a metadata check. Use it if the request lists its partitions
   * explicitly, or if its topics have just been checked.
   */
  public static PartitionLookups openWithCachedMetadata(LogSource source, LookupOptions options) {
    return new PartitionLookups(new PartitionReads(source, options), options);
  }

  /**
   * Checks the metadata of topics without beginning any lookups. Fails if a required check fails.
   */
  public static Uni<Void> checkTopics(
      LogSource source, MetadataCheck check, Collection<String> topics, BrokerWait wait) {
    return source
        .replication()
        .checkTopics(topics, check, wait)
        .invoke(
            failures -> {
              if (check.required() && !failures.isEmpty()) {
                throw failures.values().iterator().next();
              }
            })
        .replaceWithVoid();
  }

  /**
   * Returns an instance for lookups on a second source. Both sources share this request's scan
   * budget, and their peer and broker requests are batched together.
   */
  public PartitionLookups forOtherSource(LogSource other) {
    PartitionLookups otherLookups = openWithCachedMetadata(other, options);
    otherLookups.views = views().forOtherSource(otherLookups.reads);
    return otherLookups;
  }

  /** Returns an instance that uses the same confirmed snapshots but never queries peers. */
  public PartitionLookups withoutPeers() {
    PartitionLookups lookupsWithoutPeers = new PartitionLookups(reads, options);
    lookupsWithoutPeers.views =
        new LogViews(reads, options.limits(), options.brokerWait(), PeerViews.NONE);
    return lookupsWithoutPeers;
  }

  /** Returns an instance with the same views whose lookups start no on-demand index. */
  public PartitionLookups withoutIndexRequests() {
    PartitionLookups lookups = new PartitionLookups(reads, options.withoutIndexRequests());
    lookups.views = views();
    return lookups;
  }

  /** Returns the request's topics and local snapshots. */
  public PartitionReads reads() {
    return reads;
  }

  public TopicReads topic(String name) {
    return reads.topic(name);
  }

  /**
   * Returns a new view of only the local replica, for a {@link ReadAhead}. Returns null if the
   * partition must be read elsewhere, and throws if its replica is unusable.
   */
  public @Nullable LogView localView(TopicPartition partition) {
    LogSnapshot log = views().localSnapshot(partition);
    return log == null
        ? null
        : new CombinedView(log, null, options.isolation(), options.brokerWait().cancellation());
  }

  /**
   * Like {@link #localView}, but returns the view that searches use, which records index misses.
   * Another thread may use it only for a read that never queries the brokers, one read at a time.
   */
  public @Nullable LogView sharedLocalView(TopicPartition partition) {
    return views().localSnapshot(partition) == null
        ? null
        : views().view(partition, options.isolation());
  }

  /** Runs a search whose keys are partitions. */
  public <T> Uni<LookupResults<TopicPartition, T>> run(
      List<TopicPartition> partitions,
      FreshnessRule<TopicPartition, T> rule,
      Search<TopicPartition, T> search) {
    return run(partitions, Function.identity(), rule, search);
  }

  /**
   * Runs a search for each key. Keys fail independently. Only the first call in a request confirms
   * log ends, so the first call must include every partition that needs a confirmation.
   */
  public <K, T> Uni<LookupResults<K, T>> run(
      List<K> keys,
      Function<K, TopicPartition> partitionOf,
      FreshnessRule<K, T> rule,
      Search<K, T> search) {
    Run<K, T> run = new Run<>(keys, partitionOf, rule, search);
    return run.confirm()
        .chain(() -> views().resolveAll(run.searchInMemory(), run::searchInView))
        .invoke(this::requestIndexes)
        .call(() -> run.notices.estimate(views(), options.brokerWait()))
        .map(
            fullSearchResults ->
                new LookupResults<>(
                    keys,
                    partitionOf,
                    this,
                    run.inMemoryResults,
                    key -> run.result(key, fullSearchResults)));
  }

  /**
   * Starts step 2 (confirming the log end with the leader), unless it has already started. It
   * covers the deferred partitions, which are those passed to {@link TopicReads#defer}. Does not
   * block. Call {@link #applyConfirmation} once the returned future has completed.
   */
  public CompletableFuture<?> startConfirmation(BrokerWait wait) {
    return reads.confirmDeferred(wait);
  }

  /**
   * Applies the outcome of a confirmation. A deferred partition keeps its snapshot, and the
   * provisional results computed from it, if the confirmation succeeded and the replica has not
   * changed since the snapshot was taken.
   *
   * @return whether all provisional results are still valid, with a staleness of 0
   */
  public boolean applyConfirmation() {
    return reads.applyConfirmation();
  }

  PartitionAccess access(TopicPartition partition, boolean needsLogEnd) {
    return new PartitionAccess(views(), partition, options.isolation(), needsLogEnd);
  }

  private void requestIndexes() {
    if (options.mayRequestIndexes()) {
      views().requestIndexes();
    }
  }

  private LogViews views() {
    if (views == null) {
      views = new LogViews(reads, options.limits(), options.brokerWait(), options.peers());
    }
    return views;
  }

  /** Steps 2 to 5 for one list of keys. */
  private final class Run<K, T> {
    private final List<K> keys;
    private final Function<K, TopicPartition> partitionOf;
    private final FreshnessRule<K, T> rule;
    private final Search<K, T> search;
    private final List<@Nullable T> inMemoryResults;
    private final IndexingNotices notices = new IndexingNotices();

    Run(
        List<K> keys,
        Function<K, TopicPartition> partitionOf,
        FreshnessRule<K, T> rule,
        Search<K, T> search) {
      this.keys = keys;
      this.partitionOf = partitionOf;
      this.rule = rule;
      this.search = search;
      this.inMemoryResults = new ArrayList<>(Collections.<@Nullable T>nCopies(keys.size(), null));
    }

    Uni<Void> confirm() {
      reads.ensureSnapshotTable(keys.size());
      if (!reads.usesBrokers() || reads.isConfirmationComplete()) {
        searchBatchesInMemory();
        return Uni.createFrom().voidItem();
      }
      if (rule.checksStaleLogs()) {
        reads.requireConfirmationOnPeers();
      }
      for (K key : keys) {
        TopicPartition partition = partitionOf.apply(key);
        if (needsConfirmation(key, partition)) {
          defer(partition);
        }
      }
      CompletableFuture<?> confirmation = startConfirmation(options.brokerWait());
      searchBatchesInMemory();
      return Uni.createFrom()
          .completionStage(confirmation)
          .invoke(PartitionLookups.this::applyConfirmation)
          .replaceWithVoid();
    }

    private boolean needsConfirmation(K key, TopicPartition partition) {
      if (!reads.acceptsStaleness()) {
        return rule.isAlways() || predictsNeedForLogEnd(key, partition);
      }
      TopicReads topic = topic(partition.topic());
      return !topic.accept(partition.partition())
          || (rule.checksStaleLogs()
              && !rule.acceptsStaleLog(key, topic.snapshot(partition.partition())));
    }

    private void defer(TopicPartition partition) {
      try {
        if (topic(partition.topic()).defer(partition.partition())
            && views().isServedByPeer(partition)) {
          reads.markServedByPeer(partition);
        }
      } catch (WhenceException e) {
        // The topic was just deleted. The search reports the failure.
      }
    }

    private boolean predictsNeedForLogEnd(K key, TopicPartition partition) {
      options.brokerWait().cancellation().check();
      return rule.predictsNeedForLogEnd(key, () -> reads.snapshot(partition));
    }

    /**
     * Repeats the in-memory search for partitions whose snapshot has changed, and returns the keys
     * that still need a full search through a log view.
     */
    List<K> searchInMemory() {
      if (!search.supportsInMemorySearch()) {
        return keys;
      }
      List<K> remaining = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        TopicPartition partition = partitionOf.apply(keys.get(i));
        if (topic(partition.topic()).isOutdated(partition.partition())) {
          inMemoryResults.set(i, trySearchInMemory(keys.get(i), localSnapshot(keys.get(i))));
        }
        if (inMemoryResults.get(i) == null) {
          remaining.add(keys.get(i));
        }
      }
      return remaining;
    }

    private void searchBatchesInMemory() {
      if (!search.supportsInMemorySearch()) {
        return;
      }
      for (int start = 0; start < keys.size(); start += Search.BATCH_SIZE) {
        options.brokerWait().cancellation().check();
        int end = Math.min(keys.size(), start + Search.BATCH_SIZE);
        @Nullable LogSnapshot[] logs = new LogSnapshot[end - start];
        for (int i = start; i < end; i++) {
          logs[i - start] = localSnapshot(keys.get(i));
        }
        try {
          search.searchBatchInMemory(
              keys.subList(start, end), logs, inMemoryResults.subList(start, end));
        } catch (RuntimeException e) {
          RecoveredFailures.logIfUnexpected(
              "batch lookup failed; searching the partitions one by one", e);
          // The keys without a result are searched one by one, so that only the faulty key fails.
        }
        for (int i = start; i < end; i++) {
          if (inMemoryResults.get(i) == null) {
            inMemoryResults.set(i, trySearchInMemory(keys.get(i), logs[i - start]));
          }
        }
      }
    }

    private @Nullable LogSnapshot localSnapshot(K key) {
      try {
        return views().localSnapshot(partitionOf.apply(key));
      } catch (RuntimeException e) {
        RecoveredFailures.logIfUnexpected("cannot read a local snapshot; using the full lookup", e);
        return null; // The view falls back to a peer or broker, or reports the failure.
      }
    }

    private @Nullable T trySearchInMemory(K key, @Nullable LogSnapshot log) {
      try {
        return log == null ? null : search.searchInMemory(key, log);
      } catch (RuntimeException e) {
        options.brokerWait().cancellation().check();
        RecoveredFailures.logIfUnexpected("in-memory lookup failed; using the full lookup", e);
        return null; // The full search reports the failure.
      }
    }

    T result(K key, Function<K, T> results) {
      try {
        return results.apply(key);
      } catch (WhenceException e) {
        throw notices.addTo(e);
      }
    }

    T searchInView(K key) {
      TopicPartition partition = partitionOf.apply(key);
      PartitionAccess access = access(partition, rule.isAlways());
      if (rule.isAlways() || reads.acceptsStaleness()) {
        views().requireConfirmed(partition);
      }
      T result;
      try {
        result = search.search(key, access);
      } catch (WhenceException e) {
        RuntimeException failure = topic(partition.topic()).translateFailure(e);
        if (failure instanceof WhenceException error
            && views().bypassUnreadableReplica(partition, error)) {
          return searchInView(key);
        }
        notices.onFailure(partition, e);
        throw failure;
      }
      if (rule.needsLogEnd(key, result)) {
        reads.requireConfirmed(partition);
      }
      if (reads.hasLocalOnlyStalenessLimit()) {
        reads.requireWithinStalenessLimit(partition, access.stalenessMs());
      }
      return result;
    }
  }
}
