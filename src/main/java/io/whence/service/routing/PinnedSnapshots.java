package io.whence.service.routing;

import io.whence.log.LogSnapshot;
import io.whence.model.HeapShare;
import io.whence.model.TopicPartition;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Pins (retains) log snapshots for a limited time, so that another Whence node can search the same
 * snapshot in several requests. Thread-safe.
 */
final class PinnedSnapshots {
  /**
   * How long a snapshot stays pinned. This time must be shorter than the delay before replaced
   * segment files are deleted.
   */
  private static final int PIN_DURATION_SECONDS = 30;

  /** A snapshot shares its indexes with the log, so this counts only its own objects. */
  private static final int SNAPSHOT_BYTES = 200;

  private static final int MAX_SNAPSHOTS =
      HeapShare.PINNED_SNAPSHOTS.capacity(SNAPSHOT_BYTES, 200_000);

  private final Map<Key, Map<TopicPartition, LogSnapshot>> pins = new ConcurrentHashMap<>();
  private final Semaphore capacity = new Semaphore(MAX_SNAPSHOTS);
  private final AtomicLong lastId = new AtomicLong();

  private record Key(String source, long id) {}

  /**
   * Retains the snapshots and returns an ID for them. Returns 0 if there are no snapshots, or if
   * the capacity is exhausted.
   */
  long pin(String source, Map<TopicPartition, LogSnapshot> snapshots) {
    if (snapshots.isEmpty() || !capacity.tryAcquire(snapshots.size())) {
      return 0;
    }
    Key key = new Key(source, lastId.incrementAndGet());
    pins.put(key, snapshots);
    CompletableFuture.delayedExecutor(PIN_DURATION_SECONDS, TimeUnit.SECONDS, Runnable::run)
        .execute(
            () -> {
              pins.remove(key);
              capacity.release(snapshots.size());
            });
    return key.id();
  }

  LogSnapshot get(String source, long id, TopicPartition partition) {
    LogSnapshot log = pins.getOrDefault(new Key(source, id), Map.of()).get(partition);
    if (log == null) {
      throw PeerProtos.unavailable(
          partition, "could not be searched because its snapshot expired; retry");
    }
    return log;
  }
}
