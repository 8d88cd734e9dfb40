package io.whence.bench.scale;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * The size of a directory whose files may be deleted concurrently. Thread safety: single-writer.
 */
final class DiskUsage extends SimpleFileVisitor<Path> {
  private static final int BLOCK_BYTES = 4_096;

  private long bytes;
  private long files;
  private long segments;
  private boolean pendingDeletions;

  static DiskUsage of(Path directory) throws IOException {
    DiskUsage usage = new DiskUsage();
    Files.walkFileTree(directory, usage);
    return usage;
  }

  /** Returns the total size, with each file rounded up to whole blocks. */
  long bytes() {
    return bytes;
  }

  long files() {
    return files;
  }

  long segments() {
    return segments;
  }

  boolean hasPendingDeletions() {
    return pendingDeletions;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    bytes += (attributes.size() + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    files++;
    pendingDeletions |= file.toString().endsWith(".deleted");
    if (file.toString().endsWith(".log")) {
      segments++;
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
    if (failure instanceof NoSuchFileException) {
      return FileVisitResult.CONTINUE;
    }
    throw failure;
  }
}
