package io.whence.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Binds a recorded index cache to an unpacked copy of its archive.
 *
 * <p>The cache is keyed by the archive's path and by each segment's inode and ctime, none of which
 * survive a copy. This class rewrites only those keys and the checksums that cover them. It repeats
 * the released algorithm on purpose: calling production code would hide a change to it.
 */
final class ArchiveCache {
  /**
   * This partition's cache keys are left outdated, to prove that the server reads the cache: it
   * must rebuild these files.
   */
  static final String STALE_PARTITION = "orders-1";

  private static final int BLOCK_INDEX_FINGERPRINT_AT = 8;
  private static final int TIMELINE_VERSION_AT = 4;
  private static final int TIMELINE_SUMMARY_SIZE_AT = 8;
  private static final int TIMELINE_FINGERPRINT_AT = 12;
  private static final Map<Integer, Integer> TIMELINE_BLOCK_INDEX_CRC_AT_BY_VERSION =
      Map.of(1, 48, 2, 56);

  private ArchiveCache() {}

  static void rebind(Path cache, Path archive) throws IOException {
    Path directory =
        cache.resolve(UUID.nameUUIDFromBytes(archive.toString().getBytes(UTF_8)).toString());
    try (Stream<Path> recorded = Files.list(cache)) {
      Files.move(recorded.findFirst().orElseThrow(), directory);
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".blockindex")).toList()) {
        if (!file.getParent().endsWith(STALE_PARTITION)) {
          String segment = directory.relativize(file).toString().replace(".blockindex", "");
          rekey(
              file,
              directory.resolve(segment + ".timeline"),
              fingerprint(archive.resolve(segment + ".log")));
        }
      }
    }
  }

  private static void rekey(Path blockIndex, Path timeline, long fingerprint) throws IOException {
    ByteBuffer blocks = ByteBuffer.wrap(Files.readAllBytes(blockIndex));
    blocks.putLong(BLOCK_INDEX_FINGERPRINT_AT, fingerprint);
    int blocksCrc = writeWithCrc(blockIndex, blocks, blocks.limit());

    ByteBuffer times = ByteBuffer.wrap(Files.readAllBytes(timeline));
    int version = times.getInt(TIMELINE_VERSION_AT);
    assertThat(TIMELINE_BLOCK_INDEX_CRC_AT_BY_VERSION).as("known layouts").containsKey(version);
    times
        .putLong(TIMELINE_FINGERPRINT_AT, fingerprint)
        .putInt(TIMELINE_BLOCK_INDEX_CRC_AT_BY_VERSION.get(version), blocksCrc);
    writeWithCrc(timeline, times, times.getInt(TIMELINE_SUMMARY_SIZE_AT));
  }

  /** Updates the checksum that ends the first {@code size} bytes, and returns it. */
  private static int writeWithCrc(Path file, ByteBuffer bytes, int size) throws IOException {
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), 0, size - Integer.BYTES);
    FileTime modified = Files.getLastModifiedTime(file);
    Files.write(file, bytes.putInt(size - Integer.BYTES, (int) crc.getValue()).array());
    Files.setLastModifiedTime(file, modified);
    return (int) crc.getValue();
  }

  private static long fingerprint(Path log) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(log, BasicFileAttributes.class);
    long hash = mix(attributes.size(), attributes.lastModifiedTime());
    hash = 31 * hash + String.valueOf(attributes.fileKey()).hashCode();
    return mix(hash, (FileTime) Files.getAttribute(log, "unix:ctime"));
  }

  private static long mix(long hash, FileTime time) {
    return (31 * hash + time.toInstant().getEpochSecond()) * 31 + time.toInstant().getNano();
  }
}
