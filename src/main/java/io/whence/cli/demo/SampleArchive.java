package io.whence.cli.demo;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * Unpacks a broker's log directory from a {@code .tar.gz} file in v7 or ustar format, without GNU
 * or pax long names. Rejects links and entries outside the target directory.
 *
 * <p>Each tar entry starts with a header, which is a 512-byte block with the name at byte offset 0,
 * the size at 124 and the modification time at 136 (both octal text), the type at 156 and the name
 * prefix at 345. The contents follow, padded to whole blocks.
 */
final class SampleArchive {
  private static final int BLOCK_BYTES = 512;
  private static final int NAME_BYTES = 100;
  private static final int SIZE_OFFSET = 124;
  private static final int MTIME_OFFSET = 136;
  private static final int NUMBER_BYTES = 12;
  private static final int TYPE_OFFSET = 156;
  private static final int MAGIC_OFFSET = 257;
  private static final int PREFIX_OFFSET = 345;
  private static final int PREFIX_BYTES = 155;

  private SampleArchive() {}

  /** Unpacks the file into {@code target}, and returns the Kafka log directory that it contains. */
  static Path unpack(Path file, Path target) throws IOException {
    Files.createDirectories(target);
    try (InputStream in =
        new GZIPInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      for (byte[] header = readBlock(in); header[0] != 0; header = readBlock(in)) {
        unpackEntry(in, header, target);
      }
    }
    return dataDirectory(target);
  }

  private static void unpackEntry(InputStream in, byte[] header, Path target) throws IOException {
    Path path = target.resolve(name(header)).normalize();
    if (!path.startsWith(target)) {
      throw new IOException("archive entry points outside the target directory: " + name(header));
    }
    long size = parseOctalField(header, SIZE_OFFSET);
    switch (header[TYPE_OFFSET]) {
      case '5' -> Files.createDirectories(path);
      case '0', 0 -> {
        Files.createDirectories(path.toAbsolutePath().getParent());
        byte[] contents = readBytes(in, Math.toIntExact(size));
        Files.write(path, contents);
        Files.setLastModifiedTime(
            path, FileTime.fromMillis(parseOctalField(header, MTIME_OFFSET) * 1_000));
        readBytes(in, padding(size));
      }
      case 'x', 'g' -> readBytes(in, Math.toIntExact(size) + padding(size));
      default -> throw new IOException("archive entry is neither a file nor a directory: " + path);
    }
  }

  private static Path dataDirectory(Path target) throws IOException {
    try (Stream<Path> files = Files.walk(target, 3)) {
      Optional<Path> marker = files.filter(f -> f.endsWith("meta.properties")).sorted().findFirst();
      return marker.map(m -> m.toAbsolutePath().getParent()).orElse(target);
    }
  }

  private static String name(byte[] header) {
    String name = parseTextField(header, 0, NAME_BYTES);
    boolean ustar = parseTextField(header, MAGIC_OFFSET, 6).equals("ustar");
    String prefix = ustar ? parseTextField(header, PREFIX_OFFSET, PREFIX_BYTES) : "";
    return prefix.isEmpty() ? name : prefix + "/" + name;
  }

  private static String parseTextField(byte[] header, int start, int length) {
    int end = start;
    while (end < start + length && header[end] != 0) {
      end++;
    }
    return new String(header, start, end - start, StandardCharsets.UTF_8);
  }

  private static long parseOctalField(byte[] header, int start) throws IOException {
    String octal = parseTextField(header, start, NUMBER_BYTES).strip();
    try {
      return octal.isEmpty() ? 0 : Long.parseLong(octal, 8);
    } catch (NumberFormatException e) {
      throw new IOException("invalid octal number in tar header: " + octal, e);
    }
  }

  private static int padding(long size) {
    return (int) ((BLOCK_BYTES - size % BLOCK_BYTES) % BLOCK_BYTES);
  }

  private static byte[] readBlock(InputStream in) throws IOException {
    return readBytes(in, BLOCK_BYTES);
  }

  private static byte[] readBytes(InputStream in, int count) throws IOException {
    byte[] bytes = in.readNBytes(count);
    if (bytes.length < count) {
      throw new EOFException("the archive is truncated in the middle of an entry");
    }
    return bytes;
  }
}
