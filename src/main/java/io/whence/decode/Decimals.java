package io.whence.decode;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/** Formats decimals as text, because many JSON parsers would round a number to a double. */
final class Decimals {
  /** Limits the CPU time and memory needed to format one decimal. */
  private static final int MAX_BYTES_OR_SCALE = 1024;

  private Decimals() {}

  /** Formats a big-endian two's complement unscaled value. */
  static String format(ByteBuffer unscaled, int scale) throws IOException {
    if (unscaled.remaining() > MAX_BYTES_OR_SCALE || Math.abs((long) scale) > MAX_BYTES_OR_SCALE) {
      throw new IOException("a decimal has too many digits");
    }
    byte[] bytes = new byte[unscaled.remaining()];
    unscaled.get(bytes);
    return new BigDecimal(bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes), scale)
        .toPlainString();
  }
}
