package io.whence.service.encoding;

import com.google.protobuf.CodedOutputStream;

/**
 * Writes the elements {@code [from, to)} of arrays as packed repeated protobuf fields. The range
 * must not be empty. Not thread-safe.
 */
public record PackedFields(MessageBytes out, int from, int to) {
  /** Writes enums or booleans, whose values must be below 128. */
  public void writeSingleByteValues(int field, byte[] values) {
    out.ensureCapacity(MessageBytes.MAX_VARINT_FIELD_BYTES + to - from);
    out.writeTagAndLength(field, to - from);
    System.arraycopy(values, from, out.array(), out.position(), to - from);
    out.moveTo(out.position() + to - from);
  }

  public void writeInt32(int field, int[] values) {
    writeInts(field, values, false);
  }

  public void writeSint32(int field, int[] values) {
    writeInts(field, values, true);
  }

  private void writeInts(int field, int[] values, boolean zigZag) {
    int contentStart = begin(field);
    byte[] bytes = out.array();
    int position = contentStart;
    for (int i = from; i < to; i++) {
      position =
          MessageBytes.writeVarint(
              bytes, position, zigZag ? CodedOutputStream.encodeZigZag64(values[i]) : values[i]);
    }
    end(contentStart, position);
  }

  public void writeSint64(int field, long[] values) {
    int contentStart = begin(field);
    byte[] bytes = out.array();
    int position = contentStart;
    for (int i = from; i < to; i++) {
      position =
          MessageBytes.writeVarint(bytes, position, CodedOutputStream.encodeZigZag64(values[i]));
    }
    end(contentStart, position);
  }

  private int begin(int field) {
    int contentStart = out.beginLengthDelimited(field);
    out.ensureCapacity((to - from) * MessageBytes.MAX_VARINT_FIELD_BYTES);
    return contentStart;
  }

  private void end(int contentStart, int position) {
    out.moveTo(position);
    out.endLengthDelimited(contentStart);
  }
}
