package io.whence.service.encoding;

import com.google.protobuf.CodedOutputStream;

/**
 * Writes the elements {@code [from, to)} of arrays as packed repeated protobuf fields. The range
 * must not be empty. Not thread-safe.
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
    int contentStart = begin(field);
    byte[] bytes = out.array();
    int position = contentStart;
    for (int i = from; i < to; i++) {
      position =
          MessageBytes.varint(
              bytes, position, zigZag ? CodedOutputStream.encodeZigZag64(values[i]) : values[i]);
    }
    end(contentStart, position);
  }

  public void sint64(int field, long[] values) {
    int contentStart = begin(field);
    byte[] bytes = out.array();
    int position = contentStart;
    for (int i = from; i < to; i++) {
      position = MessageBytes.varint(bytes, position, CodedOutputStream.encodeZigZag64(values[i]));
    }
    end(contentStart, position);
  }

  private int begin(int field) {
    int contentStart = out.beginLong(field);
    out.ensure((to - from) * MessageBytes.MAX_NUMBER_BYTES);
    return contentStart;
  }

  private void end(int contentStart, int position) {
    out.moveTo(position);
    out.endLong(contentStart);
  }
}
