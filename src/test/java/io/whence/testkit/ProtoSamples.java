package io.whence.testkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Random;

/** Creates messages from their descriptors, so that a test also covers fields added later. */
public final class ProtoSamples {
  private final Random random;

  public ProtoSamples(Random random) {
    this.random = random;
  }

  /** Sets every field to a random non-default value. A repeated field gets one element. */
  public <B extends Message.Builder> B fill(B builder) {
    for (FieldDescriptor field : builder.getDescriptorForType().getFields()) {
      Object value = value(builder, field);
      builder.setField(field, field.isRepeated() ? List.of(value) : value);
    }
    return builder;
  }

  private Object value(Message.Builder parent, FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> 1 + (random.nextInt() >>> 2 >>> random.nextInt(Integer.SIZE - 2));
      case LONG -> 1 + (random.nextLong() >>> 2 >>> random.nextInt(Long.SIZE - 2));
      case FLOAT -> 1 + random.nextFloat();
      case DOUBLE -> 1 + random.nextDouble();
      case BOOLEAN -> true;
      case STRING -> field.getName() + random.nextInt();
      case BYTE_STRING -> ByteString.copyFromUtf8(field.getName());
      case ENUM -> field.getEnumType().getValues().get(1);
      case MESSAGE -> fill(parent.newBuilderForField(field)).build();
    };
  }

  /** Returns the names of the message's own fields that are absent or empty. */
  public static List<String> unsetFields(Message message) {
    return message.getDescriptorForType().getFields().stream()
        .filter(field -> !message.getAllFields().containsKey(field))
        .map(FieldDescriptor::getName)
        .toList();
  }
}
