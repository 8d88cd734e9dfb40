package io.whence.resolve;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Simulates Fetch responses and torn writes. Thread safety: stateless. */
final class FetchedBytes {
  private FetchedBytes() {}

  /**
   * Concatenates batches, followed by the first bytes of {@code next}, because a Fetch response
   * often ends with a partial batch.
   */
  static ByteBuffer joined(List<byte[]> batches, Optional<byte[]> next, Random random) {
    int size = batches.stream().mapToInt(batch -> batch.length).sum();
    ByteBuffer bytes = ByteBuffer.allocate(size + 100 + 30);
    bytes.position(random.nextInt(30));
    int start = bytes.position();
    batches.forEach(bytes::put);
    next.ifPresent(
        partial -> bytes.put(partial, 0, Math.min(partial.length - 1, random.nextInt(100))));
    return bytes.limit(bytes.position()).position(start);
  }

  /**
   * Simulates a power loss by randomly appending zeros to the last .log file, overwriting its last
   * bytes, or leaving it intact.
   */
  static String tear(Path directory, Random random) throws IOException {
    Path last;
    try (Stream<Path> files = Files.list(directory)) {
      last = files.filter(f -> f.toString().endsWith(".log")).sorted().reduce((a, b) -> b).get();
    }
    byte[] bytes = Files.readAllBytes(last);
    int kind = random.nextInt(4);
    if (kind == 0) {
      Files.write(last, new byte[random.nextInt(200)], StandardOpenOption.APPEND);
    } else if (kind == 1 && bytes.length > 0) {
      byte[] noise = new byte[1 + random.nextInt(Math.min(40, bytes.length))];
      random.nextBytes(noise);
      System.arraycopy(noise, 0, bytes, bytes.length - noise.length, noise.length);
      Files.write(last, bytes);
    }
    return kind == 1 ? ", torn" : "";
  }
}
