package io.whence.log.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a small placeholder file that can be deleted to make space when the disk is full. Trimming
 * a log or deleting a topic must write a small file first, which would fail on a full disk.
 * Thread-safe.
 */
public final class Reserve {
  private static final String FILE_NAME = ".whence-reserve";
  private static final int BYTES = 64 << 10;
  private static final int MIN_BYTES = 4 << 10;

  private final Path path;

  public Reserve(Path directory) {
    this.path = directory.resolve(FILE_NAME);
  }

  /** A small write that must succeed before data can be deleted. */
  @FunctionalInterface
  public interface Write {
    /**
     * Performs the write. Called a second time if the first attempt failed because the disk was
     * full.
     */
    void run() throws IOException;
  }

  /** Reserves the space, or as much as is available, unless it is already reserved. */
  public synchronized void ensureReserved() {
    boolean reserved = Files.exists(path);
    for (int bytes = BYTES; !reserved && bytes >= MIN_BYTES; bytes /= 2) {
      reserved = tryReserve(bytes);
    }
  }

  private boolean tryReserve(int bytes) {
    try {
      new AtomicFile(path).write(new byte[bytes]);
      return true;
    } catch (IOException e) {
      return false; // The disk is already full. The reservation is retried periodically.
    }
  }

  /** Runs a write, releasing the reserved space for it if the disk is full. */
  public synchronized void write(Write write) throws IOException {
    try {
      write.run();
    } catch (IOException e) {
      if (!StorageFailures.isFull(e) || !Files.deleteIfExists(path)) {
        throw e;
      }
      try {
        write.run();
      } finally {
        ensureReserved();
      }
    }
  }
}
