package io.whence.log.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Rejects named pipes, devices and other special files. Stateless. */
public final class RegularFiles {
  private RegularFiles() {}

  /**
   * Fails unless the path is a regular file. Opening a named pipe would block forever.
   *
   * @throws java.nio.file.NoSuchFileException if the path does not exist
   */
  public static void require(Path path) throws IOException {
    if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile()) {
      throw new FileSystemException(path.toString(), null, "is not a regular file");
    }
  }
}
