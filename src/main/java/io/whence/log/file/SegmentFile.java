package io.whence.log.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * A file of a segment, usually its .log file. Opens on first use and again after {@link #close}. It
 * stays open between uses, so that readers of older snapshots can finish after the segment is
 * deleted. Thread-safe, but only the partition's single writer may write.
 *
 * <p>Invariant: after a failed fsync, no fsync succeeds until the file is truncated. The operating
 * system reports a lost write only once, so a later successful fsync would not mean that the data
 * is durable.
 */
public final class SegmentFile {
  private static final int CRC_CHUNK_BYTES = 1 << 20;
  private static final int READ_TRIES = 10;

  private final Object lock = new Object();

  /**
   * Held during fsync. A thread that also needs the log's lock must acquire the log's lock first.
   */
  private final Object forceLock = new Object();

  private final boolean writable;
  private final Disk disk;
  private final OpenFiles openFiles;
  private final LogEvents events;

  @GuardedBy("lock")
  private Path path;

  @GuardedBy("lock")
  private boolean permanentlyClosed;

  @GuardedBy("forceLock")
  private boolean forceFailed;

  /** Whether a reader has found and reported corruption. */
  private volatile boolean corruptionReported;

  /**
   * The number of completed writes and truncations. {@code forcedChanges} is the number of them
   * that have been fsynced. The channel stays open until the two counts are equal, because the
   * operating system may not report a failed write to a channel that is opened later.
   */
  @GuardedBy("lock")
  private long changes;

  @GuardedBy("lock")
  private long forcedChanges;

  /** The number of writes, truncations and fsyncs in progress, which keep the channel open. */
  @GuardedBy("lock")
  private int activeOperations;

  private volatile @Nullable FileChannel channel;

  /** See {@link #append}. */
  private volatile @Nullable UnwrittenBytes unwritten;

  /** An eviction hint, set on each use and cleared by {@link #closeIfIdle}. */
  private volatile boolean recentlyUsed;

  public SegmentFile(Path path, boolean writable) {
    this(path, writable, Disk.REAL, LogEvents.NOOP);
  }

  public SegmentFile(Path path, boolean writable, Disk disk, LogEvents events) {
    this(path, writable, disk, OpenFiles.SHARED, events);
  }

  SegmentFile(Path path, boolean writable, Disk disk, OpenFiles openFiles, LogEvents events) {
    this.path = path;
    this.writable = writable;
    this.disk = disk;
    this.openFiles = openFiles;
    this.events = events;
  }

  public Path path() {
    synchronized (lock) {
      return path;
    }
  }

  /** Returns another, read-only file on the same disk, whose corruption is not reported. */
  public SegmentFile sibling(Path otherPath) {
    return new SegmentFile(otherPath, false, disk, openFiles, LogEvents.NOOP);
  }

  public long size() {
    try {
      UnwrittenBytes tail = unwritten;
      return tail == null ? Files.size(path()) : tail.end();
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  /**
   * Reads exactly {@code length} bytes.
   *
   * @param target filled from index 0, then flipped
   * @throws WhenceException {@code DAMAGED_LOG} if the file is too short
   */
  public void read(long position, int length, ByteBuffer target) {
    UnwrittenBytes tail = unwritten;
    long end = position + length;
    if (tail == null || end <= tail.position()) {
      readFile(position, length, target);
    } else if (end > tail.end()) {
      throw reportTruncation(end, tail.end());
    } else {
      long split = Math.max(position, tail.position());
      readFile(position, (int) (split - position), target);
      target.limit(length).put(tail.slice(split, end));
    }
    target.flip();
  }

  private void readFile(long position, int length, ByteBuffer target) {
    target.clear().limit(length);
    try {
      while (target.hasRemaining()) {
        if (readSome(target, position + target.position()) < 0) {
          throw reportTruncation(position + length, position + target.position());
        }
      }
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  private int readSome(ByteBuffer target, long position) throws IOException {
    int filled = target.position();
    for (int tries = 1; ; tries++) {
      try {
        return disk.read(channel(), target, position);
      } catch (ClosedByInterruptException e) {
        throw e;
      } catch (ClosedChannelException e) {
        // The channel was closed because another reader was interrupted, or because too many files
        // were open. Reopen it and retry.
        target.position(filled);
        if (tries == READ_TRIES) {
          throw e;
        }
      }
    }
  }

  public int crc32c(long position, long length) {
    return (int) checksum(new CRC32C(), position, length);
  }

  /** Computes a checksum of a range without holding it in memory. */
  public long checksum(Checksum checksum, long position, long length) {
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(length, CRC_CHUNK_BYTES));
    for (long processedBytes = 0; processedBytes < length; processedBytes += chunk.limit()) {
      read(
          position + processedBytes,
          (int) Math.min(length - processedBytes, CRC_CHUNK_BYTES),
          chunk);
      checksum.update(chunk);
    }
    return checksum.getValue();
  }

  /**
   * Like {@link #write} at the end of the file, but keeps up to {@code bufferBytes} in memory,
   * where readers see them. A small write would first have to read the file's last page if that was
   * evicted. With a buffer, only the writer may call {@link #force}.
   */
  public void append(ByteBuffer bytes, long position, int bufferBytes) throws IOException {
    UnwrittenBytes tail = unwritten;
    if (bytes.remaining() + (tail == null ? 0 : tail.length()) < bufferBytes) {
      unwritten = (tail == null ? UnwrittenBytes.at(position) : tail).plus(bytes);
    } else {
      write(bytes, position);
    }
  }

  /** Writes the bytes that {@link #append} kept in memory. After a failure, they stay there. */
  public void flush() throws IOException {
    UnwrittenBytes tail = unwritten;
    if (tail != null) {
      writeFile(tail.slice(tail.position(), tail.end()), tail.position());
      unwritten = null;
    }
  }

  /** Writes bytes at a position. After a failure, the file may hold some of them. */
  public void write(ByteBuffer bytes, long position) throws IOException {
    flush();
    writeFile(bytes, position);
  }

  private void writeFile(ByteBuffer bytes, long position) throws IOException {
    beginOperation();
    try {
      FileChannel file = channel();
      long nextPosition = position;
      while (bytes.hasRemaining()) {
        nextPosition += disk.write(file, bytes, nextPosition);
      }
    } finally {
      endChange();
    }
  }

  public void truncate(long size) throws IOException {
    flush();
    beginOperation();
    try {
      disk.truncate(channel(), size);
    } finally {
      endChange();
    }
  }

  /** Makes all earlier writes durable. */
  public void force() throws IOException {
    flush();
    forceWritten();
  }

  /** Like {@link #force}, but ignores buffered appends, so any thread may call it. */
  public void forceWritten() throws IOException {
    synchronized (forceLock) {
      if (forceFailed) {
        throw new IOException("an earlier flush failed and the segment has not been truncated yet");
      }
      forceFailed = true;
      forceChannel();
      forceFailed = false;
    }
  }

  private void forceChannel() throws IOException {
    long changesBeforeForce = beginOperation();
    boolean forced = false;
    try {
      disk.force(channel());
      forced = true;
    } finally {
      synchronized (lock) {
        activeOperations--;
        forcedChanges = forced ? changesBeforeForce : forcedChanges;
      }
    }
  }

  /** Truncates and fsyncs the file, discarding data that a failed fsync may have lost. */
  public void truncateAndForce(long size) throws IOException {
    synchronized (forceLock) {
      forceFailed = true;
      truncate(size);
      forceChannel();
      forceFailed = false;
    }
  }

  /** Renames the file without disturbing readers. */
  public void renameTo(Path target) throws IOException {
    synchronized (lock) {
      Files.move(path, target);
      path = target;
    }
  }

  /** Closes the descriptor. The next use reopens the file. */
  public void close() throws IOException {
    synchronized (lock) {
      FileChannel open = channel;
      channel = null;
      if (open != null) {
        open.close();
      }
    }
  }

  /**
   * Closes the file if it is idle. A file is not idle if a write or fsync is in progress, if it was
   * used since the previous call, or if it has unflushed changes.
   *
   * @return whether the file is now closed
   */
  boolean closeIfIdle() throws IOException {
    synchronized (lock) {
      if (channel != null && (recentlyUsed || activeOperations > 0 || changes != forcedChanges)) {
        recentlyUsed = false;
        return false;
      }
      close();
      return true;
    }
  }

  /** Closes the file permanently, because another file may reuse its path. */
  public void closePermanently() throws IOException {
    synchronized (lock) {
      permanentlyClosed = true;
      close();
    }
    openFiles.remove(this);
  }

  /** Marks an operation as in progress and returns the number of completed changes. */
  private long beginOperation() {
    synchronized (lock) {
      activeOperations++;
      return changes;
    }
  }

  /**
   * Marks a write or truncation as finished. The change is counted only now, because an fsync that
   * began while the change was in progress may not have flushed it.
   */
  private void endChange() {
    synchronized (lock) {
      activeOperations--;
      changes++;
    }
  }

  private FileChannel channel() throws IOException {
    recentlyUsed = true;
    FileChannel open = channel;
    // Interrupting one reader closes the channel for all of them.
    if (open != null && open.isOpen()) {
      return open;
    }
    FileChannel opened = openChannel();
    openFiles.opened(this);
    return opened;
  }

  private FileChannel openChannel() throws IOException {
    synchronized (lock) {
      if (permanentlyClosed) {
        throw new IOException("the log was closed or deleted");
      }
      FileChannel current = channel;
      if (current == null || !current.isOpen()) {
        RegularFiles.require(path);
        current =
            FileChannel.open(
                path,
                writable
                    ? Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE)
                    : Set.of(StandardOpenOption.READ));
        channel = current;
      }
      return current;
    }
  }

  /** Reports corruption at a byte position of a file that was intact when opened. */
  public void reportCorruption(long position, String expected, String found) {
    boolean isFirst;
    synchronized (lock) {
      isFirst = !corruptionReported;
      corruptionReported = true;
    }
    if (isFirst) {
      events.corruptionFound(path(), position, expected, found);
    }
  }

  public boolean isCorruptionReported() {
    return corruptionReported;
  }

  private WhenceException reportTruncation(long expectedSize, long size) {
    String expected = "at least " + expectedSize + " bytes";
    String found = "the end of the file";
    reportCorruption(size, expected, found);
    return StorageFailures.corruption(
        "truncated segment", path().toString(), size, expected, found);
  }

  private WhenceException failure(String verb, IOException cause) {
    return WhenceException.causedBy(
        cause,
        ErrorReason.STORAGE_ERROR,
        "could not " + verb + " " + path() + ": " + cause,
        "path",
        path());
  }
}
