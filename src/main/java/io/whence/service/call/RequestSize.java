package io.whence.service.call;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;

/** Estimates the heap that a request needs while it is queued or running. */
final class RequestSize {
  /** The transport's stream and the pipeline of one call. */
  static final int CALL_BYTES = 4 << 10;

  /** The parsed contents, and their copy in a record batch or a Kafka request. */
  private static final int COPIES = 2;

  private static final int MESSAGE_BYTES = 200;
  private static final int SCALAR_BYTES = 8;

  /** The largest measured ratio of heap bytes to serialized bytes. */
  private static final int MAX_EXPANSION = 32;

  private static final int SMALL_REQUEST_BYTES = 256;

  private RequestSize() {}

  static long of(Object request) {
    if (!(request instanceof Message message)) {
      return CALL_BYTES;
    }
    long size = message.getSerializedSize();
    return CALL_BYTES
        + (size <= SMALL_REQUEST_BYTES
            ? MAX_EXPANSION * size
            : COPIES * size
                + elementBytes(message, repeatedFields(message.getDescriptorForType())));
  }

  private static long elementBytes(Message message, List<FieldDescriptor> repeatedFields) {
    long bytes = (long) MAX_EXPANSION * message.getUnknownFields().getSerializedSize();
    for (FieldDescriptor field : repeatedFields) {
      List<?> elements = (List<?>) message.getField(field);
      if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
        bytes += (long) SCALAR_BYTES * elements.size();
      } else if (!elements.isEmpty()) {
        List<FieldDescriptor> nested = repeatedFields(field.getMessageType());
        for (Object element : elements) {
          bytes += MESSAGE_BYTES + elementBytes((Message) element, nested);
        }
      }
    }
    return bytes;
  }

  private static List<FieldDescriptor> repeatedFields(Descriptor type) {
    return type.getFields().stream().filter(FieldDescriptor::isRepeated).toList();
  }
}
