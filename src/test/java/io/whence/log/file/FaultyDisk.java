package io.whence.log.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/** A disk that injects failures and counts the bytes read. Thread-safe. */
public final class FaultyDisk implements Disk {
  /** The operating system's message for a full disk. */
  public static final String FULL = "No space left on device";

  private static final String NONE = "";

  /** Makes all reads fail. */
  public volatile boolean failsReads;

  /** Runs before each force. */
  public volatile Runnable beforeForce = () -> {};

  private final AtomicLong readBytes = new AtomicLong();
  private final AtomicLong readCount = new AtomicLong();
  private final Deque<String> writeFaults = new ArrayDeque<>();
  private final Deque<String> forceFaults = new ArrayDeque<>();
  private final Deque<String> truncateFaults = new ArrayDeque<>();

  /** Makes the next write fail after writing half of its bytes. */
  public synchronized void failWrite(String message) {
    writeFaults.add(message);
  }

  /** Makes the next fsync fail. */
  public synchronized void failForce(String message) {
    forceFaults.add(message);
  }

  /** Makes the next fsync succeed. */
  public synchronized void passForce() {
    forceFaults.add(NONE);
  }

  /** Clears all queued faults. */
  public synchronized void heal() {
    writeFaults.clear();
    forceFaults.clear();
    truncateFaults.clear();
  }

  /** Makes the next truncation fail. */
  public synchronized void failTruncate(String message) {
    truncateFaults.add(message);
  }

  public long readBytes() {
    return readBytes.get();
  }

  public long readCount() {
    return readCount.get();
  }

  public void resetReadBytes() {
    readBytes.set(0);
    readCount.set(0);
  }

  @Override
  public int read(FileChannel file, ByteBuffer target, long position) throws IOException {
    if (failsReads) {
      throw new IOException("Too many open files");
    }
    int count = file.read(target, position);
    readCount.incrementAndGet();
    readBytes.addAndGet(Math.max(count, 0));
    return count;
  }

  @Override
  public int write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
    String fault = next(writeFaults);
    if (fault.isEmpty()) {
      return file.write(bytes, position);
    }
    ByteBuffer half = bytes.duplicate().limit(bytes.position() + bytes.remaining() / 2);
    file.write(half, position);
    throw new IOException(fault);
  }

  @Override
  public void force(FileChannel file) throws IOException {
    beforeForce.run();
    String fault = next(forceFaults);
    if (!fault.isEmpty()) {
      throw new IOException(fault);
    }
    file.force(false);
  }

  @Override
  public void truncate(FileChannel file, long size) throws IOException {
    String fault = next(truncateFaults);
    if (!fault.isEmpty()) {
      throw new IOException(fault);
    }
    file.truncate(size);
  }

  private synchronized String next(Deque<String> faults) {
    return faults.isEmpty() ? NONE : faults.remove();
  }
}
