package io.whence.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Controls which files are in the page cache. Pages that a process has mapped stay resident. */
public final class PageCache {
  private static final String FADVISE_SCRIPT =
      """
      import os, sys
      for root in sys.argv[1:]:
          for directory, _, names in os.walk(root):
              for name in names:
                  try:
                      file = os.open(os.path.join(directory, name), os.O_RDONLY)
                  except FileNotFoundError:
                      continue
                  os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
                  os.close(file)
      """;
  private static final int TIME_LIMIT_SECONDS = 120;

  private PageCache() {}

  /** Writes all dirty pages to disk. */
  public static void flush() throws IOException {
    run(List.of("sync"));
  }

  /** Flushes dirty pages to disk, and then evicts the files of these directories. */
  public static void evict(List<Path> directories) throws IOException {
    flush();
    List<String> command = new ArrayList<>(List.of("python3", "-c", FADVISE_SCRIPT));
    for (Path directory : directories) {
      if (!Files.isDirectory(directory)) {
        throw new NoSuchFileException(directory.toString());
      }
      command.add(directory.toString());
    }
    run(command);
  }

  /** Reads the files below a directory whose names end with a suffix, if they still exist. */
  public static void load(Path directory, String suffix) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            try (FileChannel channel = FileChannel.open(file)) {
              while (file.toString().endsWith(suffix) && channel.read(buffer) >= 0) {
                buffer.clear();
              }
              return FileVisitResult.CONTINUE;
            } catch (IOException e) {
              return visitFileFailed(file, e);
            }
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }
        });
  }

  private static void run(List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (!process.waitFor(TIME_LIMIT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        process.destroyForcibly();
        throw new IOException(command.get(0) + " failed");
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
