package io.whence.log.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Locks a directory against other processes, with the same lock file as Kafka. Thread-safe. */
public final class DirectoryLock implements AutoCloseable {
  static final String FILE_NAME = ".lock";

  /**
   * The directories locked by this process. The file lock alone is not enough, because a process
   * loses a POSIX lock when it closes any descriptor of the file. A failed second attempt to lock
   * the directory would close such a descriptor.
   */
  private static final Set<Path> LOCKED_DIRECTORIES = ConcurrentHashMap.newKeySet();

  private final Path realPath;
  private final FileChannel file;
  private final AtomicBoolean closed = new AtomicBoolean();

  private DirectoryLock(Path realPath, FileChannel file) {
    this.realPath = realPath;
    this.file = file;
  }

  /**
   * Locks an existing directory.
   *
   * @throws IOException if it is not writable or is already locked, by this or another process
   */
  public static DirectoryLock acquire(Path path) throws IOException {
    Path realPath = path.toRealPath();
    if (!LOCKED_DIRECTORIES.add(realPath)) {
      throw alreadyLocked(path, "this process");
    }
    try {
      return new DirectoryLock(realPath, lockedFile(path));
    } catch (IOException | RuntimeException e) {
      LOCKED_DIRECTORIES.remove(realPath);
      throw e;
    }
  }

  private static FileChannel lockedFile(Path path) throws IOException {
    FileChannel file = openFile(path);
    try {
      if (tryLock(file) == null) {
        throw alreadyLocked(path, "another process");
      }
      return file;
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private static FileChannel openFile(Path path) throws IOException {
    try {
      return FileChannel.open(
          path.resolve(FILE_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new IOException(path + ": must be writable by this process: " + e, e);
    }
  }

  private static @Nullable FileLock tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock();
    } catch (OverlappingFileLockException e) {
      return null; // Held by this process.
    }
  }

  private static IOException alreadyLocked(Path path, String holder) {
    return new IOException(
        path
            + ": "
            + holder
            + " has the lock "
            + path.resolve(FILE_NAME)
            + "; stop it, or use another directory");
  }

  /** Releases the lock. Idempotent. */
  @Override
  public void close() throws IOException {
    if (closed.compareAndSet(false, true)) {
      try {
        file.close();
      } finally {
        LOCKED_DIRECTORIES.remove(realPath);
      }
    }
  }
}
