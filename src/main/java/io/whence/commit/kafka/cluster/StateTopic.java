package io.whence.commit.kafka.cluster;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.commit.SharedState;
import io.whence.kafka.BackgroundTask;
import io.whence.kafka.Deadline;
import io.whence.kafka.protocol.commit.Endpoint;
import io.whence.kafka.protocol.commit.GroupProducer;
import io.whence.kafka.protocol.commit.KeyValue;
import io.whence.kafka.protocol.commit.PartitionClient;
import io.whence.kafka.protocol.commit.ProtocolClient;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the compacted Kafka topic through which Whence nodes share offset commit results
 * and offset reset plans. Only an index from keys to offsets is kept in memory. Every lookup first
 * reads to the end of the topic. A background thread also reads the topic periodically, so that a
 * lookup has only a few new records to read. Thread-safe.
 */
public final class StateTopic implements SharedState, AutoCloseable {
  private static final Logger LOG = Logger.getLogger("io.whence.kafka");
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);
  private static final Duration SHORT_WAIT = Duration.ofMillis(100);
  private static final int FETCH_BYTES = 1 << 20;

  private final StateTopicSetup setup;
  private final PartitionClient partition;
  private final InstantSource clock;
  private final Executor executor;
  private final Duration timeout;
  private final BackgroundTask backgroundReader;

  /** Guards the following three fields. */
  private final ReentrantLock readLock = new ReentrantLock();

  private StateIndex index;
  private @Nullable Endpoint indexedLeader;
  private volatile long position;

  private final ReentrantLock probeLock = new ReentrantLock();
  private volatile @Nullable WhenceException outage;
  private volatile boolean setupVerified;
  private volatile List<String> warnings = List.of();

  /**
   * An index that includes every record that {@code leader} had when {@link #catchUp} was called.
   */
  record View(Endpoint leader, StateIndex index) {}

  public StateTopic(
      StateTopicSetup setup,
      ProtocolClient client,
      InstantSource clock,
      Executor executor,
      Duration timeout,
      SharingOptions sharing) {
    this.setup = setup;
    this.clock = clock;
    this.executor = executor;
    this.timeout = timeout;
    partition = new PartitionClient(client, setup.topic());
    index = new StateIndex(clock);
    backgroundReader =
        new BackgroundTask(sharing.threads(), () -> refreshPeriodically(sharing.cluster()));
  }

  public void start() {
    backgroundReader.start();
  }

  /**
   * Reads the topic periodically until closed. The first read, which may create the topic, is
   * delayed until this node has joined the Whence cluster. A successful join shows that enough
   * brokers are running to create a replicated topic.
   */
  private void refreshPeriodically(Cluster cluster) throws InterruptedException {
    boolean joined = false;
    do {
      joined = joined || !cluster.members().isEmpty();
      if (joined) {
        refresh();
      }
    } while (backgroundReader.pause(joined ? REFRESH_INTERVAL : SHORT_WAIT));
  }

  private void refresh() {
    try {
      catchUp(Deadline.in(timeout));
      warnings = List.of();
    } catch (RuntimeException e) {
      if (warnings.isEmpty() && !backgroundReader.isStopped()) {
        LOG.warn(e.getMessage());
      }
      warnings = List.of(String.valueOf(e.getMessage()));
    }
  }

  public List<String> warnings() {
    return warnings;
  }

  @Override
  public Uni<Void> put(String kind, String id, byte[] value, long expiresAtMs, BrokerWait wait) {
    return async(
            wait,
            deadline ->
                runOrFailFast(
                    deadline,
                    () -> {
                      partition.append(
                          StateFormat.encode(
                              StateFormat.key(kind, id), value, clock.millis(), expiresAtMs),
                          deadline);
                      return true;
                    }))
        .replaceWithVoid();
  }

  @Override
  public Uni<Optional<byte[]>> get(String kind, String id, BrokerWait wait) {
    return async(wait, deadline -> read(catchUp(deadline), StateFormat.key(kind, id), deadline));
  }

  private <T> Uni<T> async(BrokerWait wait, Function<Deadline, T> work) {
    Deadline deadline = Deadline.in(timeout);
    return wait.await(
            timeout.plusSeconds(1),
            () -> CompletableFuture.supplyAsync(() -> work.apply(deadline), executor),
            List::of)
        .chain(
            result ->
                result.isDone()
                    ? Uni.createFrom().completionStage(result)
                    : Uni.createFrom()
                        .failure(setup.toClientError(new TimeoutException("request timed out"))));
  }

  View catchUp(Deadline deadline) {
    return runOrFailFast(
        deadline, () -> partition.withLeader(deadline, leader -> catchUp(leader, deadline)));
  }

  private View catchUp(Endpoint leader, Deadline deadline) {
    long previousPosition = position;
    long end = partition.endOffset(leader, deadline);
    if (!tryLock(readLock, deadline.remainingMs())) {
      throw new TimeoutException("the state topic is still loading");
    }
    try {
      if (end < previousPosition || !leader.hasSameTopicAs(indexedLeader)) {
        // The topic is new, or an unclean election truncated it.
        long oldestLiveMs =
            clock.millis() - setup.lifetime().plus(CommitForwarder.MAX_AGE).toMillis();
        long firstLiveOffset = partition.listOffset(leader, Math.max(0, oldestLiveMs), deadline);
        index = new StateIndex(clock);
        indexedLeader = leader;
        position = firstLiveOffset < 0 ? end : firstLiveOffset;
      }
      if (position == previousPosition) {
        // Fetch even at the log end, because ListOffsets does not verify the topic ID.
        position = fetchFrom(previousPosition, leader, deadline);
      }
      while (position < end) {
        position = fetchFrom(position, leader, deadline);
      }
      index.expire();
      return new View(leader, index);
    } finally {
      readLock.unlock();
    }
  }

  private long fetchFrom(long offset, Endpoint leader, Deadline deadline) {
    try {
      return partition.fetch(leader, offset, FETCH_BYTES, index, deadline);
    } catch (org.apache.kafka.common.errors.OffsetOutOfRangeException e) {
      index = new StateIndex(clock);
      return partition.startOffset(leader, deadline);
    }
  }

  private static boolean tryLock(ReentrantLock lock, long timeoutMs) {
    try {
      return lock.tryLock(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  Optional<byte[]> read(View view, String key, Deadline deadline) {
    return StateFormat.decode(
        key,
        chunkKey -> {
          OptionalLong offset = view.index().offset(chunkKey);
          return offset.isEmpty()
              ? Optional.empty()
              : Optional.of(
                  runOrFailFast(deadline, () -> valueAt(offset.getAsLong(), chunkKey, deadline)));
        });
  }

  private byte[] valueAt(long offset, String key, Deadline deadline) {
    return partition.withLeader(
        deadline,
        leader -> {
          Map<Long, KeyValue> batch = new HashMap<>();
          partition.fetch(
              leader,
              offset,
              1,
              (recordOffset, producerId, record) -> batch.put(recordOffset, record),
              deadline);
          KeyValue found = batch.get(offset);
          if (found == null || !found.key().equals(key)) {
            // A throttled Fetch returns no records.
            throw new TimeoutException("the broker did not return offset " + offset);
          }
          return found.value();
        });
  }

  /**
   * Adds records to the producer's transaction. Fails if the leader has changed since {@code view}
   * was created.
   */
  void write(GroupProducer producer, View view, List<KeyValue> records, Deadline deadline) {
    try {
      producer.send(partition, view.leader(), records, deadline);
    } catch (TopicAuthorizationException e) {
      setupVerified = false;
      throw setup.toClientError(e);
    }
  }

  /**
   * Runs an operation on the topic. During an outage, only one thread tries to reach the topic and
   * the others fail immediately, so that worker threads remain free for non-transactional commits,
   * which do not need this topic.
   */
  private <T> T runOrFailFast(Deadline deadline, Supplier<T> work) {
    boolean holdsProbeLock = outage != null && tryLock(probeLock, SHORT_WAIT.toMillis());
    WhenceException currentOutage = outage;
    if (currentOutage != null && !holdsProbeLock) {
      throw currentOutage;
    }
    // A failure counts as an outage only if the operation had at least half of the usual timeout.
    boolean hadEnoughTime = deadline.remainingMs() > timeout.toMillis() / 2;
    try {
      if (!setupVerified) {
        setup.run(deadline);
        setupVerified = true;
      }
      T result = work.get();
      outage = null;
      return result;
    } catch (KafkaException e) {
      WhenceException failure = setup.toClientError(e);
      if (hadEnoughTime) {
        setupVerified = false;
        outage = failure;
      }
      throw failure;
    } finally {
      if (holdsProbeLock) {
        probeLock.unlock();
      }
    }
  }

  @Override
  public void close() {
    backgroundReader.stop();
  }
}
