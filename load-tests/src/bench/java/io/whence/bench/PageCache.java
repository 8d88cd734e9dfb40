package io.whence.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Evicts files from the page cache. Pages that a process has mapped and touched stay resident. */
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

  /** Flushes dirty pages to disk, and then evicts the files of these directories. */
  public static void evict(List<Path> directories) throws IOException {
    run(List.of("sync"));
    List<String> command = new ArrayList<>(List.of("python3", "-c", FADVISE_SCRIPT));
    for (Path directory : directories) {
      if (!Files.isDirectory(directory)) {
        throw new NoSuchFileException(directory.toString());
      }
      command.add(directory.toString());
    }
    run(command);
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
