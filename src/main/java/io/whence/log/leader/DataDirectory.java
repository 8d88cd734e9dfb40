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
 * The directory that stores the embedded source, which consists of the topics that this server
 * hosts itself. The directory has Kafka-format checkpoint files and a lock file, which ensures that
 * only one process uses it at a time. Thread-safe.
 */
public final class DataDirectory implements PartitionLog.LogStartStore, AutoCloseable {
  private static final String KAFKA_META = "meta.properties";

  private final Object lock = new Object();
  private final Path path;
  private final DirectoryLock processLock;
  private final Reserve diskReserve;
  private final TopicsFile topics;
  private final CleanShutdownMarker cleanShutdownMarker;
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
  private boolean writesDisabled;

  private DataDirectory(Path path, DirectoryLock processLock) throws IOException {
    this.path = path;
    this.processLock = processLock;
    this.diskReserve = new Reserve(path);
    this.topics = new TopicsFile(path);
    this.cleanShutdownMarker = new CleanShutdownMarker(path);
    this.recoveryPointFile = new OffsetCheckpoint(path.resolve(OffsetCheckpoint.RECOVERY_POINT));
    this.logStartFile = new OffsetCheckpoint(path.resolve(OffsetCheckpoint.LOG_START_OFFSET));
    this.highWatermarkFile = new OffsetCheckpoint(path.resolve(OffsetCheckpoint.HIGH_WATERMARK));
    this.recoveryPoints = new HashMap<>(recoveryPointFile.read());
    this.logStarts = new HashMap<>(logStartFile.read());
    cleanShutdownMarker.delete();
    diskReserve.ensureReserved();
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
    DirectoryLock processLock = DirectoryLock.acquire(path);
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

  /**
   * Durably replaces the topic list after a topic deletion. If the disk is full, the write uses the
   * space of a placeholder file that is kept for this purpose (see {@link Reserve}).
   */
  public void writeTopicsAfterDeletion(Iterable<TopicsFile.Entry> entries) throws IOException {
    diskReserve.write(() -> topics.write(entries));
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

  /** Returns the stored log start offset of a partition, or 0 if there is none. */
  public long logStartOffset(TopicPartition partition) {
    synchronized (lock) {
      return logStarts.getOrDefault(partition, 0L);
    }
  }

  @Override
  public void store(TopicPartition partition, long logStartOffset) throws IOException {
    synchronized (lock) {
      requireWritable();
      Map<TopicPartition, Long> updated = new HashMap<>(logStarts);
      updated.put(partition, logStartOffset);
      diskReserve.write(() -> logStartFile.write(updated));
      logStarts.put(partition, logStartOffset);
    }
  }

  /**
   * Removes the checkpoints of deleted partitions, so that a recreated partition starts at offset
   * 0.
   */
  public void removeCheckpoints(Collection<TopicPartition> partitions) throws IOException {
    synchronized (lock) {
      requireWritable();
      if (logStarts.keySet().removeAll(partitions)) {
        Map<TopicPartition, Long> updated = Map.copyOf(logStarts);
        diskReserve.write(() -> logStartFile.write(updated));
      }
      if (recoveryPoints.keySet().removeAll(partitions)) {
        Map<TopicPartition, Long> updated = Map.copyOf(recoveryPoints);
        diskReserve.write(() -> recoveryPointFile.write(updated));
      }
    }
  }

  /**
   * Replaces all recovery points.
   *
   * @param offsets supplies the recovery points. It is called under the lock, so that it cannot
   *     race with {@link #removeCheckpoints}.
   */
  public void storeRecoveryPoints(Supplier<Map<TopicPartition, Long>> offsets) throws IOException {
    synchronized (lock) {
      requireWritable();
      Map<TopicPartition, Long> updated = offsets.get();
      recoveryPointFile.write(updated);
      recoveryPoints.clear();
      recoveryPoints.putAll(updated);
      diskReserve.ensureReserved();
    }
  }

  /** Records a clean shutdown. Later writes fail. */
  public void markCleanShutdown(Map<TopicPartition, Long> highWatermarks) throws IOException {
    synchronized (lock) {
      requireWritable();
      writesDisabled = true;
      recoveryPointFile.write(highWatermarks);
      highWatermarkFile.write(highWatermarks);
      cleanShutdownMarker.write();
    }
  }

  @GuardedBy("lock")
  private void requireWritable() throws IOException {
    if (writesDisabled) {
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
      writesDisabled = true;
      processLock.close();
    }
  }
}
