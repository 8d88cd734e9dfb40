package io.whence.timeline;

import java.nio.ByteBuffer;

/** Copies arrays to and from a buffer, without their length. Stateless. */
final class ArrayBytes {
  private ArrayBytes() {}

  static int of(long[] values) {
    return values.length * Long.BYTES;
  }

  static int of(int[] values) {
    return values.length * Integer.BYTES;
  }

  static void put(ByteBuffer out, long[] values) {
    out.asLongBuffer().put(values);
    out.position(out.position() + of(values));
  }

  static void put(ByteBuffer out, int[] values) {
    out.asIntBuffer().put(values);
    out.position(out.position() + of(values));
  }

  static long[] getLongs(ByteBuffer in, int count) {
    long[] values = new long[checked(in, count, Long.BYTES)];
    in.asLongBuffer().get(values);
    in.position(in.position() + of(values));
    return values;
  }

  static int[] getInts(ByteBuffer in, int count) {
    int[] values = new int[checked(in, count, Integer.BYTES)];
    in.asIntBuffer().get(values);
    in.position(in.position() + of(values));
    return values;
  }

  private static int checked(ByteBuffer in, int count, int elementBytes) {
    if (count < 0 || count > in.remaining() / elementBytes) {
      throw new IllegalArgumentException("invalid element count " + count);
    }
    return count;
  }
}
