package io.whence.service.encoding;

import com.google.protobuf.CodedOutputStream;

/**
 * Writes the range {@code [from, to)} of arrays as packed repeated fields. The range must not be
 * empty. Thread safety: single-writer.
 */
public record PackedFields(MessageBytes out, int from, int to) {
  /** Writes enums or booleans, whose values must be below 128. */
  public void small(int field, byte[] values) {
    out.ensure(MessageBytes.MAX_NUMBER_BYTES + to - from);
    out.lengthDelimited(field, to - from);
    System.arraycopy(values, from, out.array(), out.position(), to - from);
    out.moveTo(out.position() + to - from);
  }

  public void int32(int field, int[] values) {
    ints(field, values, false);
  }

  public void sint32(int field, int[] values) {
    ints(field, values, true);
  }

  private void ints(int field, int[] values, boolean zigZag) {
    int begun = begin(field);
    byte[] bytes = out.array();
    int at = begun;
    for (int i = from; i < to; i++) {
      at =
          MessageBytes.varint(
              bytes, at, zigZag ? CodedOutputStream.encodeZigZag64(values[i]) : values[i]);
    }
    end(begun, at);
  }

  public void sint64(int field, long[] values) {
    int begun = begin(field);
    byte[] bytes = out.array();
    int at = begun;
    for (int i = from; i < to; i++) {
      at = MessageBytes.varint(bytes, at, CodedOutputStream.encodeZigZag64(values[i]));
    }
    end(begun, at);
  }

  private int begin(int field) {
    int begun = out.beginLong(field);
    out.ensure((to - from) * MessageBytes.MAX_NUMBER_BYTES);
    return begun;
  }

  private void end(int begun, int at) {
    out.moveTo(at);
    out.endLong(begun);
  }
}
