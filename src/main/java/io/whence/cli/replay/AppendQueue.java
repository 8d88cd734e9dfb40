package io.whence.cli.replay;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.v1.AppendLimits;
import io.whence.v1.ExportRange;
import io.whence.v1.RecordData;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Queues the record batches that the replay command copies to a destination topic, until the
 * destination acknowledges them.
 *
 * <p>The reader thread adds one {@link BatchGroup} of batches at a time, and the sender threads
 * take batches for their Append requests. To keep each partition in order and free of gaps, a
 * partition has at most one batch in flight, and nothing is sent after a failure. The replay's
 * checkpoint ({@link ReplayState}) advances past a group only after that group and all earlier
 * groups are acknowledged.
 *
 * <p>The blocking methods need no timeout, because they only wait for Append calls, which have
 * deadlines. Thread-safe.
 */
final class AppendQueue {
  /**
   * The queue's capacity. It fits one Fetch response, so that reading and appending can overlap.
   */
  private static final int MAX_GROUPS = 6;

  private final ReplayState state;
  private final RequestLimit limit;

  @GuardedBy("this")
  private final Queue<BatchGroup> groups = new ArrayDeque<>();

  @GuardedBy("this")
  private final Set<Integer> inFlightPartitions = new HashSet<>();

  /** The number of acknowledged records that the {@link ReplayState} does not include yet. */
  @GuardedBy("this")
  private long recordsSinceCheckpoint;

  @GuardedBy("this")
  private @Nullable Throwable failure;

  @GuardedBy("this")
  private boolean closed;

  /** The most that one Append request holds, unless it has only one record. */
  record RequestLimit(int records, int bytes) {
    /** Half of a server's default size limit. */
    static final RequestLimit DEFAULT = new RequestLimit(10_000, 2 << 20);

    /** Lowers the default to a server's limits. A request has at most one entry per record. */
    static RequestLimit within(AppendLimits server, int partitionCount) {
      int records = Math.min(DEFAULT.records, server.getMaxRecordCount());
      return new RequestLimit(
          partitionCount > server.getMaxEntryCount()
              ? Math.min(records, server.getMaxEntryCount())
              : records,
          Math.min(DEFAULT.bytes, server.getMaxRequestBytes() / 2));
    }

    boolean allows(int recordCount, long byteCount) {
      return recordCount <= records && byteCount <= bytes;
    }
  }

  /** The records of one {@link BatchGroup} that are written to the same destination partition. */
  static final class Batch {
    final int partition;
    final List<RecordData> records = new ArrayList<>();
    int bytes;
    private boolean acknowledged;

    Batch(int partition) {
      this.partition = partition;
    }
  }

  /** Consecutive input records that fit into one Append request. */
  static final class BatchGroup {
    /** The batches, keyed by destination partition. */
    final Map<Integer, Batch> batches = new HashMap<>();

    /** The next offset to read in each input range once this group is written. */
    final Map<ExportRange, Long> nextOffsets = new HashMap<>();

    final long startNanos = System.nanoTime();
    int records;
    long bytes;
  }

  AppendQueue(ReplayState state, RequestLimit limit) {
    this.state = state;
    this.limit = limit;
  }

  /** Waits for capacity and adds a group. Returns false if an append has failed. */
  synchronized boolean add(BatchGroup group) throws InterruptedException {
    while (groups.size() >= MAX_GROUPS && failure == null) {
      wait();
    }
    groups.add(group);
    advanceState();
    return failure == null;
  }

  /**
   * Waits for the batches of the next Append request. An empty list means that the sender must
   * stop.
   */
  synchronized List<Batch> take() throws InterruptedException {
    while (failure == null && !(closed && groups.isEmpty())) {
      List<Batch> request = nextRequest();
      if (!request.isEmpty()) {
        request.forEach(batch -> inFlightPartitions.add(batch.partition));
        return request;
      }
      wait();
    }
    return List.of();
  }

  /**
   * Selects the batches of the next request, up to the request size limit. From each partition that
   * has no batch in flight, it selects the oldest unacknowledged batch.
   */
  @GuardedBy("this")
  private List<Batch> nextRequest() {
    List<Batch> request = new ArrayList<>();
    Set<Integer> blockedPartitions = new HashSet<>(inFlightPartitions);
    int records = 0;
    long bytes = 0;
    for (BatchGroup group : groups) {
      for (Batch batch : group.batches.values()) {
        if (!batch.acknowledged
            && blockedPartitions.add(batch.partition)
            && (request.isEmpty()
                || limit.allows(records + batch.records.size(), bytes + batch.bytes))) {
          request.add(batch);
          records += batch.records.size();
          bytes += batch.bytes;
        }
      }
    }
    return request;
  }

  /** Marks batches as written, which allows the next batches of their partitions to be sent. */
  synchronized void acknowledge(List<Batch> batches) {
    for (Batch batch : batches) {
      batch.acknowledged = true;
      inFlightPartitions.remove(batch.partition);
      recordsSinceCheckpoint += batch.records.size();
    }
    advanceState();
  }

  @GuardedBy("this")
  private void advanceState() {
    while (!groups.isEmpty()
        && groups.element().batches.values().stream().allMatch(batch -> batch.acknowledged)) {
      BatchGroup group = groups.remove();
      recordsSinceCheckpoint -= group.records;
      try {
        state.acknowledge(group.nextOffsets, group.records);
      } catch (IOException e) {
        fail(e);
      }
    }
    notifyAll();
  }

  /** Stops all further requests. The first failure is kept. */
  synchronized void fail(Throwable cause) {
    failure = failure == null ? cause : failure;
    notifyAll();
  }

  /** Lets the senders stop once the queued groups are written. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  synchronized @Nullable Throwable failure() {
    return failure;
  }

  /** Returns the number of written records that a resumed replay would write again. */
  synchronized long recordsSinceCheckpoint() {
    return recordsSinceCheckpoint;
  }
}
