package io.whence.cli.export;

import com.google.errorprone.annotations.concurrent.GuardedBy;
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
 * The batches of a replay that are not acknowledged yet. A partition has at most one batch in
 * flight, and nothing is sent after a failure, which keeps each partition in order and free of
 * gaps. The state advances past a group only after it and all earlier groups are acknowledged.
 * Every wait ends with an append, which has a deadline. Thread safety: thread-safe.
 */
final class AppendQueue {
  /** Half of the server's default request limit. */
  private static final int MAX_REQUEST_BYTES = 2 << 20;

  private static final int MAX_REQUEST_RECORDS = 10_000;

  /** Covers a Fetch response, so that neither the reads nor the appends wait for the other. */
  private static final int MAX_GROUPS = 6;

  private final ReplayState state;

  @GuardedBy("this")
  private final Queue<Group> groups = new ArrayDeque<>();

  @GuardedBy("this")
  private final Set<Integer> inFlight = new HashSet<>();

  /** The acknowledged copies that the state does not count yet. */
  @GuardedBy("this")
  private long unsaved;

  @GuardedBy("this")
  private @Nullable Throwable failure;

  @GuardedBy("this")
  private boolean closed;

  /** The copies of one group for one destination partition. */
  static final class Batch {
    final int partition;
    final List<RecordData> records = new ArrayList<>();
    int bytes;
    private boolean acknowledged;

    Batch(int partition) {
      this.partition = partition;
    }
  }

  /** Consecutive copies that fit into one request. */
  static final class Group {
    /** By destination partition. */
    final Map<Integer, Batch> batches = new HashMap<>();

    /** The offsets at which to resume after this group. */
    final Map<ExportRange, Long> positions = new HashMap<>();

    final long startNanos = System.nanoTime();
    int records;
    long bytes;
  }

  AppendQueue(ReplayState state) {
    this.state = state;
  }

  static boolean fitsRequest(int records, long bytes) {
    return records <= MAX_REQUEST_RECORDS && bytes <= MAX_REQUEST_BYTES;
  }

  /** Waits for capacity and adds a group. Returns false if an append has failed. */
  synchronized boolean add(Group group) throws InterruptedException {
    while (groups.size() >= MAX_GROUPS && failure == null) {
      wait();
    }
    groups.add(group);
    advanceState();
    return failure == null;
  }

  /** Waits for the batches of a request. Returns none if the sender should stop. */
  synchronized List<Batch> take() throws InterruptedException {
    while (failure == null && !(closed && groups.isEmpty())) {
      List<Batch> request = nextRequest();
      if (!request.isEmpty()) {
        request.forEach(batch -> inFlight.add(batch.partition));
        return request;
      }
      wait();
    }
    return List.of();
  }

  /** Selects the oldest batch of each idle partition, up to the size of a request. */
  @GuardedBy("this")
  private List<Batch> nextRequest() {
    List<Batch> request = new ArrayList<>();
    Set<Integer> blocked = new HashSet<>(inFlight);
    int records = 0;
    long bytes = 0;
    for (Group group : groups) {
      for (Batch batch : group.batches.values()) {
        if (!batch.acknowledged
            && blocked.add(batch.partition)
            && (request.isEmpty()
                || fitsRequest(records + batch.records.size(), bytes + batch.bytes))) {
          request.add(batch);
          records += batch.records.size();
          bytes += batch.bytes;
        }
      }
    }
    return request;
  }

  /** Reports the batches of a request that the destination has written. */
  synchronized void acknowledge(List<Batch> batches) {
    for (Batch batch : batches) {
      batch.acknowledged = true;
      inFlight.remove(batch.partition);
      unsaved += batch.records.size();
    }
    advanceState();
  }

  @GuardedBy("this")
  private void advanceState() {
    while (!groups.isEmpty()
        && groups.element().batches.values().stream().allMatch(batch -> batch.acknowledged)) {
      Group group = groups.remove();
      unsaved -= group.records;
      try {
        state.acknowledge(group.positions, group.records);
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

  /** Returns how many written copies a resumed replay would repeat. */
  synchronized long unsaved() {
    return unsaved;
  }
}
