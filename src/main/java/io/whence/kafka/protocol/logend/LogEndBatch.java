package io.whence.kafka.protocol.logend;

import io.whence.model.TopicId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A batch of high watermark lookups for partitions of one topic, made on behalf of one client RPC.
 * Each partition has one <i>entry</i>, which is identified by its index in the batch and is
 * completed exactly once. Thread-safe once submitted.
 */
public final class LogEndBatch {
  private final String topic;
  private final TopicId topicId;
  private final BiConsumer<LogEndBatch, int[]> fallback;
  private final int[] partitions;
  private final int[] knownEpochs;
  private final int[] leaderEpochs;

  /**
   * Each entry's high watermark plus one. The value 0 means that the entry has no result. Elements
   * are written with release semantics, which also makes the entry's leader epoch visible to other
   * threads.
   */
  private final AtomicLongArray highWatermarksPlusOne;

  private final Map<Integer, Throwable> failures = new ConcurrentHashMap<>();
  private final AtomicInteger completedCount = new AtomicInteger();
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private int size;

  /**
   * Creates an empty batch.
   *
   * @param fallback looks up the entries that {@link LogEndClient} cannot resolve quickly, for
   *     example by using the admin client. The fallback must not block
   */
  public LogEndBatch(
      String topic, TopicId topicId, int capacity, BiConsumer<LogEndBatch, int[]> fallback) {
    this.topic = topic;
    this.topicId = topicId;
    this.fallback = fallback;
    partitions = new int[capacity];
    knownEpochs = new int[capacity];
    leaderEpochs = new int[capacity];
    highWatermarksPlusOne = new AtomicLongArray(capacity);
  }

  /**
   * Adds an entry and returns its index. The request is not sent to a leader whose epoch is older
   * than {@code knownEpoch}.
   */
  public int add(int partition, int knownEpoch) {
    partitions[size] = partition;
    knownEpochs[size] = knownEpoch;
    return size++;
  }

  public String topic() {
    return topic;
  }

  TopicId topicId() {
    return topicId;
  }

  public int size() {
    return size;
  }

  public int partition(int entry) {
    return partitions[entry];
  }

  public int knownEpoch(int entry) {
    return knownEpochs[entry];
  }

  /** Returns a future that completes when all entries are complete. The batch must not be empty. */
  public CompletableFuture<Void> done() {
    return done;
  }

  /** Passes all entries to the fallback that was given to the constructor. */
  public void passToFallback() {
    passToFallback(IntStream.range(0, size).toArray());
  }

  void passToFallback(int[] entries) {
    fallback.accept(this, entries);
  }

  public void complete(int entry, long highWatermark, int leaderEpoch) {
    if (highWatermark < 0) {
      fail(entry, new IllegalStateException("the leader returned no offset"));
    } else {
      store(entry, highWatermark, leaderEpoch);
      countCompleted(1);
    }
  }

  public void fail(int entry, Throwable cause) {
    failures.put(entry, cause);
    countCompleted(1);
  }

  /**
   * Stores an entry's result without counting the entry as completed. The caller must count it
   * afterwards by calling {@link #countCompleted}.
   */
  void store(int entry, long highWatermark, int leaderEpoch) {
    leaderEpochs[entry] = leaderEpoch;
    highWatermarksPlusOne.setRelease(entry, highWatermark + 1);
  }

  void countCompleted(int entries) {
    if (completedCount.addAndGet(entries) == size) {
      done.complete(null);
    }
  }

  /** Returns whether {@link #offset} and {@link #leaderEpoch} are valid. */
  public boolean hasResult(int entry) {
    return highWatermarksPlusOne.getAcquire(entry) > 0;
  }

  public @Nullable Throwable failure(int entry) {
    return failures.get(entry);
  }

  public long offset(int entry) {
    return highWatermarksPlusOne.getAcquire(entry) - 1;
  }

  public int leaderEpoch(int entry) {
    return leaderEpochs[entry];
  }
}
