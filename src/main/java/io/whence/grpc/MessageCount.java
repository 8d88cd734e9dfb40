package io.whence.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.whence.model.HeapShare;
import java.io.IOException;

/**
 * Counts the nested messages of a request before it is parsed. An empty nested message takes two
 * bytes on the wire but about thirty times as much heap, so a size limit alone does not bound
 * memory use. Not thread-safe.
 */
final class MessageCount {
  private static final int MESSAGE_BYTES = 160;

  /**
   * The maximum number of nested messages. A request within the limits in {@code CallLimits} stays
   * below it, unless the heap is too small to parse that request.
   */
  static final int LIMIT = Math.max(1 << 16, HeapShare.CALLS.capacity(MESSAGE_BYTES, 250_000));

  private static final int MAX_DEPTH = 32;

  private final CodedInputStream in;
  private int count;

  private MessageCount(CodedInputStream in) {
    this.in = in;
  }

  /**
   * Returns whether there are more than {@link #LIMIT} messages and unknown fields in a message.
   *
   * @throws IOException if the bytes are not a valid message
   */
  static boolean exceedsLimit(Descriptor type, byte[] bytes) throws IOException {
    MessageCount counter = new MessageCount(CodedInputStream.newInstance(bytes));
    counter.countNestedMessages(type, 0);
    return counter.count > LIMIT;
  }

  private void countNestedMessages(Descriptor type, int depth) throws IOException {
    for (int tag = in.readTag(); tag != 0 && count <= LIMIT; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      boolean isDelimited = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      boolean isMessage =
          field != null && isDelimited && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
      if (field == null || isMessage) {
        count++;
      }
      if (isMessage && depth < MAX_DEPTH) {
        int previousLimit = in.pushLimit(in.readRawVarint32());
        countNestedMessages(field.getMessageType(), depth + 1);
        in.skipRawBytes(Math.max(0, in.getBytesUntilLimit()));
        in.popLimit(previousLimit);
      } else if (!in.skipField(tag)) {
        return; // Unmatched end-group tag. The protobuf parser reports it later.
      }
    }
  }
}
