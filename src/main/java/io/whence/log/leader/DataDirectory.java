package io.whence.log.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.file.AtomicFile;
import io.whence.log.file.CleanShutdownMarker;
import io.whence.log.file.DirectoryLock;
import io.whence.log.file.OffsetCheckpoint;
import io.whence.log.file.Reserve;
import io.whence.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The embedded source's log directory, including Kafka's checkpoint files. Kafka's lock file
 * restricts it to one process at a time. Thread-safe.
 */
public final class DataDirectory implements PartitionLog.LogStartStore, AutoCloseable {
  private static final String KAFKA_META = "meta.properties";

  private final Object lock = new Object();
  private final Path path;
  private final DirectoryLock processLock;
  private final Reserve reserve;
  private final TopicsFile topics;
  private final CleanShutdownMarker marker;
  private final OffsetCheckpoint recoveryPointFile;
  private final OffsetCheckpoint logStartFile;
  private final OffsetCheckpoint highWatermarkFile;

  @GuardedBy("lock")
  private final Map<TopicPartition, Long> recoveryPoints;

  @GuardedBy("lock")
  private final Map<TopicPartition, Long> logStarts;

  @GuardedBy("lock")
  private boolean closed;

  /** Set once the clean shutdown marker is written or the directory lock is released. */
  @GuardedBy("lock")
  private boolean ended;

  private DataDirectory(Path path, DirectoryLock processLock) throws IOException {
    this.path = path;
    this.processLock = processLock;
    this.reserve = new Reserve(path);
    this.topics = new TopicsFile(path);
    this.marker = new CleanShutdownMarker(path);
    this.recoveryPointFile = new OffsetCheckpoint(path.resolve(OffsetCheckpoint.RECOVERY_POINT));
    this.logStartFile = new OffsetCheckpoint(path.resolve(OffsetCheckpoint.LOG_START_OFFSET));
    this.highWatermarkFile = new OffsetCheckpoint(path.resolve(OffsetCheckpoint.HIGH_WATERMARK));
    this.recoveryPoints = new HashMap<>(recoveryPointFile.read());
    this.logStarts = new HashMap<>(logStartFile.read());
    marker.delete();
    reserve.keep();
  }

  /**
   * Opens a directory, creating it if needed.
   *
   * @throws IOException if it is not writable, is locked by another process, or belongs to a Kafka
   *     broker
   */
  public static DataDirectory open(Path path) throws IOException {
    createDirectory(path);
    if (Files.exists(path.resolve(KAFKA_META))) {
      throw new IOException(
          path
              + ": is the log directory of a Kafka broker (it contains "
              + KAFKA_META
              + "); open it read-only with --archive broker="
              + path);
    }
    DirectoryLock processLock = DirectoryLock.take(path);
    try {
      return new DataDirectory(path, processLock);
    } catch (IOException | RuntimeException e) {
      processLock.close();
      throw e;
    }
  }

  private static void createDirectory(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      return;
    }
    try {
      Files.createDirectories(path);
      Path parent = path.toAbsolutePath().getParent();
      if (parent != null) {
        AtomicFile.forceDirectory(parent);
      }
    } catch (IOException e) {
      throw new IOException(path + ": could not create the data directory: " + e, e);
    }
  }

  public Path path() {
    return path;
  }

  public TopicsFile topics() {
    return topics;
  }

  /** Durably replaces the topic list with a shorter one, even on a full disk. */
  public void writeFewerTopics(Iterable<TopicsFile.Entry> entries) throws IOException {
    reserve.write(() -> topics.write(entries));
  }

  public Path partitionPath(TopicPartition partition) {
    return path.resolve(partition.toString());
  }

  /** Returns the checkpointed offset below which a partition is known to be durable. */
  public long recoveryPoint(TopicPartition partition) {
    synchronized (lock) {
      return recoveryPoints.getOrDefault(partition, 0L);
    }
  }

  /** Returns the log start offset that was stored for a partition; 0 for none. */
  public long logStartOffset(TopicPartition partition) {
    synchronized (lock) {
      return logStarts.getOrDefault(partition, 0L);
    }
  }

  @Override
  public void store(TopicPartition partition, long logStartOffset) throws IOException {
    synchronized (lock) {
      requireNotEnded();
      Map<TopicPartition, Long> next = new HashMap<>(logStarts);
      next.put(partition, logStartOffset);
      reserve.write(() -> logStartFile.write(next));
      logStarts.put(partition, logStartOffset);
    }
  }

  /** Removes the checkpoints of deleted partitions, so that recreated ones start at 0. */
  public void forget(Collection<TopicPartition> partitions) throws IOException {
    synchronized (lock) {
      requireNotEnded();
      if (logStarts.keySet().removeAll(partitions)) {
        Map<TopicPartition, Long> next = Map.copyOf(logStarts);
        reserve.write(() -> logStartFile.write(next));
      }
      if (recoveryPoints.keySet().removeAll(partitions)) {
        Map<TopicPartition, Long> next = Map.copyOf(recoveryPoints);
        reserve.write(() -> recoveryPointFile.write(next));
      }
    }
  }

  /**
   * Replaces all recovery points.
   *
   * @param offsets called under the lock, so that it cannot race with {@link #forget}
   */
  public void storeRecoveryPoints(Supplier<Map<TopicPartition, Long>> offsets) throws IOException {
    synchronized (lock) {
      requireNotEnded();
      Map<TopicPartition, Long> next = offsets.get();
      recoveryPointFile.write(next);
      recoveryPoints.clear();
      recoveryPoints.putAll(next);
      reserve.keep();
    }
  }

  /** Records a clean shutdown. Later writes fail. */
  public void markClean(Map<TopicPartition, Long> highWatermarks) throws IOException {
    synchronized (lock) {
      requireNotEnded();
      ended = true;
      recoveryPointFile.write(highWatermarks);
      highWatermarkFile.write(highWatermarks);
      marker.write();
    }
  }

  @GuardedBy("lock")
  private void requireNotEnded() throws IOException {
    if (ended) {
      throw new IOException(path + ": the data directory is closed; nothing was written");
    }
  }

  /** Releases the directory lock. */
  @Override
  public void close() throws IOException {
    synchronized (lock) {
      if (closed) {
        return;
      }
      closed = true;
      ended = true;
      processLock.close();
    }
  }
}
