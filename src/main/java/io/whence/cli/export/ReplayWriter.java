package io.whence.cli.export;

import com.google.common.util.concurrent.RateLimiter;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.TopicWords;
import io.whence.v1.AppendResult;
import io.whence.v1.ExportRange;
import io.whence.v1.RecordData;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Batches copies and appends them while the next ones are read. One request is in flight, with the
 * oldest unsent batch of each partition, and none follows a failed one. That keeps each partition
 * in order and free of gaps. The state advances past a group of copies only after it and all
 * earlier groups are acknowledged. Thread safety: single-writer.
 */
final class ReplayWriter implements ReplayInput.Sink, AutoCloseable {
  /** Below the server's default request limit of 4 MiB. */
  private static final int MAX_REQUEST_BYTES = 3 << 20;

  private static final int MAX_REQUEST_RECORDS = 10_000;

  /** Covers a Fetch response, so that neither the reads nor the appends wait for the other. */
  private static final int MAX_QUEUED_GROUPS = 5;

  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Destination destination;
  private final ReplayState state;
  private final @Nullable RateLimiter rate;
  private final ExecutorService sender =
      Executors.newSingleThreadExecutor(
          new ThreadFactoryBuilder().setDaemon(true).setNameFormat("whence-replay").build());

  /** Groups that are not fully acknowledged, oldest first. Only the sender modifies them. */
  private final Queue<Group> queued = new ConcurrentLinkedQueue<>();

  private final Queue<Future<?>> writes = new ArrayDeque<>();
  private Group filling = new Group();

  /** The acknowledged copies that the state does not count yet. Confined to the sender. */
  private long unsaved;

  /** Wraps a failed append, so that the reader cannot mistake it for a failure of its own call. */
  static final class AppendFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    AppendFailedException(CallFailedException cause) {
      super(cause);
    }
  }

  private static final class Batch {
    final List<RecordData> records = new ArrayList<>();
    int bytes;
  }

  /** Consecutive copies that fit into one request. */
  private static final class Group {
    /** The unsent batches, by destination partition. */
    final Map<Integer, Batch> batches = new HashMap<>();

    /** The offsets at which to resume after this group. */
    final Map<ExportRange, Long> positions = new HashMap<>();

    final long startNanos = System.nanoTime();
    int records;
    long bytes;
  }

  ReplayWriter(Destination destination, ReplayState state, @Nullable Double recordsPerSecond) {
    this.destination = destination;
    this.state = state;
    this.rate = recordsPerSecond == null ? null : RateLimiter.create(recordsPerSecond);
  }

  @Override
  public void add(Copy copy, ExportRange range, long offset) throws IOException {
    int partition = destination.partition(copy);
    RecordData record = destination.prepare(copy);
    int size = Destination.maxBytes(record);
    Batch batch = filling.batches.get(partition);
    if (!fitsRequest(filling.records + 1, filling.bytes + size)
        || (batch != null && batch.bytes + size > destination.maxBatchBytes())) {
      enqueue();
      batch = null;
    }
    if (batch == null) {
      batch = new Batch();
      filling.batches.put(partition, batch);
    }
    if (rate != null) {
      rate.acquire();
    }
    batch.records.add(record);
    batch.bytes += size;
    filling.records++;
    filling.bytes += size;
    advance(range, offset + 1);
    if (rate != null) {
      flush();
    }
  }

  private static boolean fitsRequest(int records, long bytes) {
    return records <= MAX_REQUEST_RECORDS && bytes <= MAX_REQUEST_BYTES;
  }

  @Override
  public void advance(ExportRange range, long nextOffset) {
    filling.positions.put(range, nextOffset);
  }

  /** Queues the pending copies if they have waited long enough for more. */
  @Override
  public void flush() throws IOException {
    if (System.nanoTime() - filling.startNanos >= LINGER_NANOS) {
      enqueue();
    }
  }

  /** Returns when every copy is acknowledged. */
  void finish() throws IOException {
    enqueue();
    awaitWrites(0);
  }

  private void enqueue() throws IOException {
    awaitWrites(MAX_QUEUED_GROUPS - 1);
    Group group = filling;
    filling = new Group();
    queued.add(group);
    writes.add(
        sender.submit(
            () -> {
              // A failed group stays at the head of the queue, which stops all later ones.
              if (queued.peek() == group) {
                write(group);
              }
              return null;
            }));
  }

  private void write(Group oldest) throws IOException {
    if (!oldest.batches.isEmpty()) {
      append(takeBatches());
    }
    state.acknowledge(oldest.positions, oldest.records);
    unsaved -= oldest.records;
    queued.remove();
  }

  /** Takes the rest of the oldest group, and fills the request with batches of other partitions. */
  private Map<Integer, List<RecordData>> takeBatches() {
    Map<Integer, List<RecordData>> request = new HashMap<>();
    Set<Integer> seen = new HashSet<>();
    int records = 0;
    long bytes = 0;
    for (Group group : queued) {
      for (int partition : List.copyOf(group.batches.keySet())) {
        Batch batch = Objects.requireNonNull(group.batches.get(partition));
        if (seen.add(partition)
            && (request.isEmpty()
                || fitsRequest(records + batch.records.size(), bytes + batch.bytes))) {
          request.put(partition, batch.records);
          group.batches.remove(partition);
          records += batch.records.size();
          bytes += batch.bytes;
        }
      }
    }
    return request;
  }

  private void append(Map<Integer, List<RecordData>> request) throws IOException {
    List<AppendResult> results = destination.append(request);
    for (AppendResult result : results) {
      unsaved += result.getRange().getEndOffset() - result.getRange().getStartOffset();
    }
    for (AppendResult result : results) {
      if (!result.hasRange()) {
        throw new IOException(
            result.getError().getMessage()
                + (unsaved == 0
                    ? ""
                    : "; the replay also wrote "
                        + TopicWords.count(unsaved, "record")
                        + " that the next run repeats"));
      }
    }
  }

  /** Waits until at most this many groups are queued, and throws the first failure. */
  private void awaitWrites(int maxQueued) throws IOException {
    try {
      while (writes.size() > maxQueued || (!writes.isEmpty() && writes.element().isDone())) {
        Uninterruptibles.getUninterruptibly(writes.element()); // The append has a deadline.
        writes.remove();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CallFailedException failed) {
        throw new AppendFailedException(failed);
      } else if (e.getCause() instanceof IOException failed) {
        throw failed;
      }
      throw new IllegalStateException(e);
    }
  }

  /** Waits for the queued groups, so that the state is final. */
  @Override
  public void close() {
    sender.shutdown();
    Uninterruptibles.awaitTerminationUninterruptibly(sender);
  }
}
