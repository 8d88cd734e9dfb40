package io.whence.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Creates, copies and deletes directory trees. Thread-safe. */
public final class Directories {
  private static final int MANY_FILES = 500;
  private static final int DELETING_THREADS = 16;
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long MIN_MEMORY_BYTES = 6L << 30;
  private static final boolean IN_MEMORY =
      System.getProperty("test.fork") != null
          && !Boolean.getBoolean("whence.test.disk")
          && isMemoryUsable();

  private Directories() {}

  /** Containers often mount a small /dev/shm with noexec, and some tests run scripts. */
  private static boolean isMemoryUsable() {
    try {
      Path probe = Files.createTempFile(MEMORY, "whence-", null);
      try {
        return Files.getFileStore(probe).getUsableSpace() >= MIN_MEMORY_BYTES
            && probe.toFile().setExecutable(true)
            && Files.isExecutable(probe);
      } finally {
        Files.delete(probe);
      }
    } catch (IOException unavailable) {
      return false;
    }
  }

  /**
   * Creates an empty temporary directory. In tests it is in memory if possible, because fsyncs and
   * deletions otherwise take much of their time. No test depends on data reaching a device: a
   * killed process loses no page cache, and disk faults are injected. Benchmarks, which do not run
   * in a test fork, always use {@code java.io.tmpdir}.
   */
  public static Path temporary(String prefix) {
    try {
      return IN_MEMORY
          ? Files.createTempDirectory(MEMORY, prefix)
          : Files.createTempDirectory(prefix);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Copies a directory tree, preserving modification times. */
  public static void copy(Path from, Path to) {
    walk(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path dir, BasicFileAttributes attributes)
              throws IOException {
            Files.createDirectories(to.resolve(from.relativize(dir)));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.copy(
                file,
                to.resolve(from.relativize(file)),
                StandardCopyOption.COPY_ATTRIBUTES,
                StandardCopyOption.REPLACE_EXISTING);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  /** Deletes a directory tree if it exists. */
  public static void delete(Path directory) {
    if (!Files.exists(directory)) {
      return;
    }
    List<Path> files = new ArrayList<>();
    List<Path> directories = new ArrayList<>();
    walk(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            files.add(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path dir, @Nullable IOException failure) {
            directories.add(dir);
            return FileVisitResult.CONTINUE;
          }
        });
    deleteFiles(files);
    directories.forEach(Directories::deleteOne);
  }

  /** Deletes in parallel, because each deletion waits for the disk on some file systems. */
  private static void deleteFiles(List<Path> files) {
    if (files.size() < MANY_FILES) {
      files.forEach(Directories::deleteOne);
      return;
    }
    ExecutorService threads = Executors.newFixedThreadPool(DELETING_THREADS);
    try {
      CompletableFuture.allOf(
              files.stream()
                  .map(file -> CompletableFuture.runAsync(() -> deleteOne(file), threads))
                  .toArray(CompletableFuture[]::new))
          .join();
    } finally {
      threads.shutdown();
    }
  }

  private static void deleteOne(Path path) {
    try {
      Files.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void walk(Path directory, SimpleFileVisitor<Path> visitor) {
    try {
      Files.walkFileTree(directory, visitor);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
