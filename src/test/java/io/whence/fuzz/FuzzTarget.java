package io.whence.fuzz;

import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;

/** A parser to fuzz. Targets live in the parser's package and are listed in {@link Fuzzer}. */
public interface FuzzTarget extends AutoCloseable {
  /** Returns valid inputs to start from. */
  List<byte[]> seeds() throws IOException;

  /**
   * Returns whether the input is valid. Any exception other than the parser's documented rejection
   * must propagate.
   */
  boolean accepts(byte[] input) throws IOException;

  @Override
  default void close() throws Exception {}

  /** Returns the CRC-32C of {@code [from, to)}, so that mutated inputs can pass checksums. */
  static int crc(byte[] bytes, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, to - from);
    return (int) crc.getValue();
  }
}
