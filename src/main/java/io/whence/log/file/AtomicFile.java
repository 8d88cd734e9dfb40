package io.whence.log.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;

/**
 * A small file that is replaced atomically: after a crash it holds either the old or the new
 * content in full. Allows one writer and any number of concurrent readers.
 */
public final class AtomicFile {
  public static final String TEMPORARY_SUFFIX = ".tmp";

  private final Path path;
  private final Path temporary;

  /** Whether a write waits for the disk. */
  public enum Sync {
    DURABLE,
    /** A power loss can leave any content, so this suits only files that are verified or unused. */
    NONE
  }

  /** Writes a file's contents to an empty file, and returns a result for the caller. */
  @FunctionalInterface
  public interface Content<T> {
    T writeTo(FileChannel file) throws IOException;
  }

  public AtomicFile(Path path) {
    this.path = path;
    temporary = path.resolveSibling(path.getFileName() + TEMPORARY_SUFFIX);
  }

  Path path() {
    return path;
  }

  public Optional<byte[]> read() throws IOException {
    try {
      RegularFiles.require(path);
      return Optional.of(Files.readAllBytes(path));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Reads the file as UTF-8, if it exists. Malformed bytes become U+FFFD. */
  Optional<String> readText() throws IOException {
    return read().map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  void writeText(String text) throws IOException {
    write(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Durably replaces the file. */
  public void write(byte[] content) throws IOException {
    write(content, Sync.DURABLE);
  }

  public void write(byte[] content, Sync sync) throws IOException {
    var unused =
        write(
            file -> {
              ByteBuffer bytes = ByteBuffer.wrap(content);
              while (bytes.hasRemaining()) {
                file.write(bytes);
              }
              return bytes;
            },
            sync);
  }

  public <T> T write(Content<T> content, Sync sync) throws IOException {
    T result;
    try {
      result = writeTemporary(content, sync);
    } catch (IOException e) {
      discardTemporary(e);
      throw e;
    }
    Files.move(
        temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    if (sync == Sync.DURABLE) {
      forceDirectory(directory());
    }
    return result;
  }

  private <T> T writeTemporary(Content<T> content, Sync sync) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      T result = content.writeTo(channel);
      if (sync == Sync.DURABLE) {
        channel.force(true);
      }
      return result;
    }
  }

  /** Deletes the temporary file to free its space, since the disk may be full. */
  private void discardTemporary(IOException cause) {
    try {
      Files.deleteIfExists(temporary);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  /** Durably deletes the file, if it exists. */
  void delete() throws IOException {
    if (Files.deleteIfExists(path)) {
      forceDirectory(directory());
    }
  }

  /** Fsyncs a directory, making creations, renames and deletions in it durable. */
  public static void forceDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private Path directory() {
    return Objects.requireNonNull(path.toAbsolutePath().getParent(), "a file has a directory");
  }
}
