package io.whence.source.kafka.fetch.direct;

import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One call's requests for the high watermarks of some partitions. Thread safety: thread-safe once
 * submitted.
 */
public final class LogEndBatch {
  private final List<Entry> entries = new ArrayList<>();
  private final Consumer<List<Entry>> fallback;
  private final AtomicInteger completed = new AtomicInteger();
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /**
   * {@code fallback} takes over the entries that {@link LogEndClient} declines. It must not block.
   */
  public LogEndBatch(Consumer<List<Entry>> fallback) {
    this.fallback = fallback;
  }

  /** {@code knownEpoch} keeps the request away from the leaders of earlier epochs. */
  public Entry add(TopicPartition partition, TopicId topicId, int knownEpoch) {
    Entry entry = new Entry(partition, topicId, knownEpoch);
    entries.add(entry);
    return entry;
  }

  List<Entry> entries() {
    return entries;
  }

  /** Completes when every entry has. */
  public CompletableFuture<Void> done() {
    return done;
  }

  /** Passes all entries to the fallback. */
  public void decline() {
    fallback.accept(entries);
  }

  /** Passes entries to the fallbacks of their batches. */
  static void decline(List<Entry> declined) {
    if (!declined.isEmpty()) {
      declined.stream()
          .collect(Collectors.groupingBy(Entry::batch))
          .forEach((batch, its) -> batch.fallback.accept(its));
    }
  }

  /** One partition's request. Complete it once. */
  public final class Entry {
    private final TopicPartition partition;
    private final TopicId topicId;
    private final int knownEpoch;
    private long offset;
    private int leaderEpoch;
    private @Nullable Throwable failure;
    private volatile boolean isDone;

    private Entry(TopicPartition partition, TopicId topicId, int knownEpoch) {
      this.partition = partition;
      this.topicId = topicId;
      this.knownEpoch = knownEpoch;
    }

    private LogEndBatch batch() {
      return LogEndBatch.this;
    }

    public TopicPartition partition() {
      return partition;
    }

    TopicId topicId() {
      return topicId;
    }

    int knownEpoch() {
      return knownEpoch;
    }

    public void complete(long highWatermark, int epoch) {
      offset = highWatermark;
      leaderEpoch = epoch;
      isDone = true;
      if (completed.incrementAndGet() == entries.size()) {
        done.complete(null);
      }
    }

    public void fail(Throwable cause) {
      failure = cause;
      complete(-1, -1);
    }

    /** The accessors below are valid once this is true. */
    public boolean isDone() {
      return isDone;
    }

    public @Nullable Throwable failure() {
      return failure;
    }

    public long offset() {
      return offset;
    }

    public int leaderEpoch() {
      return leaderEpoch;
    }
  }
}
