package io.whence.decode;

import com.google.protobuf.Any;
import com.google.protobuf.Api;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.protobuf.SourceContext;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Type;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The file descriptors of a Protobuf schema and its imports. Imports are resolved against the
 * schema's references and the well-known .proto files that a Schema Registry treats as built in.
 * Immutable after construction.
 */
final class ProtobufFiles {
  private static final List<FileDescriptor> BUILT_IN =
      Stream.of(
              Any.getDescriptor(),
              Api.getDescriptor(),
              Duration.getDescriptor(),
              Empty.getDescriptor(),
              FieldMask.getDescriptor(),
              FileDescriptorProto.getDescriptor(),
              SourceContext.getDescriptor(),
              StringValue.getDescriptor(),
              Struct.getDescriptor(),
              Timestamp.getDescriptor(),
              Type.getDescriptor(),
              com.google.type.Color.getDescriptor(),
              com.google.type.Date.getDescriptor(),
              com.google.type.DateTime.getDescriptor(),
              com.google.type.Decimal.getDescriptor(),
              com.google.type.Expr.getDescriptor(),
              com.google.type.Fraction.getDescriptor(),
              com.google.type.Interval.getDescriptor(),
              com.google.type.LatLng.getDescriptor(),
              com.google.type.LocalizedText.getDescriptor(),
              com.google.type.Money.getDescriptor(),
              com.google.type.PhoneNumber.getDescriptor(),
              com.google.type.PostalAddress.getDescriptor(),
              com.google.type.Quaternion.getDescriptor(),
              com.google.type.TimeOfDay.getDescriptor())
          .map(Descriptor::getFile)
          .toList();

  private final Map<String, FileDescriptor> files = new HashMap<>();
  private final Map<String, Descriptor> messages = new HashMap<>();
  private final FileDescriptor root;

  /**
   * Builds the descriptors from base64-encoded {@code FileDescriptorProto} messages. The references
   * are keyed by import name and must be in dependency order.
   */
  ProtobufFiles(String schema, Map<String, String> references) throws IOException {
    BUILT_IN.forEach(this::add);
    add(com.google.type.CalendarPeriod.getDescriptor().getFile());
    add(com.google.type.DayOfWeek.getDescriptor().getFile());
    add(com.google.type.Month.getDescriptor().getFile());
    buildDescriptor(confluentDecimal("confluent/type/decimal.proto"));
    buildDescriptor(confluentDecimal("confluent/types/decimal.proto"));
    for (Map.Entry<String, String> reference : references.entrySet()) {
      buildDescriptor(parse(reference.getValue()).setName(reference.getKey()));
    }
    root = buildDescriptor(parse(schema));
  }

  private static FileDescriptorProto.Builder parse(String schema) throws IOException {
    try {
      return FileDescriptorProto.newBuilder().mergeFrom(Base64.getDecoder().decode(schema.strip()));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "the registry ignored format=serialized and returned .proto text; upgrade the registry",
          e);
    }
  }

  /**
   * Builds a file descriptor. Imports that only define options, such as confluent/meta.proto, may
   * remain unresolved.
   */
  private FileDescriptor buildDescriptor(FileDescriptorProto.Builder file) throws IOException {
    List<FileDescriptor> imports = new ArrayList<>();
    for (String name : file.getDependencyList()) {
      if (files.containsKey(name)) {
        imports.add(files.get(name));
      }
    }
    try {
      return add(
          FileDescriptor.buildFrom(file.build(), imports.toArray(FileDescriptor[]::new), true));
    } catch (DescriptorValidationException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private FileDescriptor add(FileDescriptor file) {
    files.put(file.getName(), file);
    file.getMessageTypes().forEach(this::registerMessageType);
    return file;
  }

  private void registerMessageType(Descriptor message) {
    messages.put(message.getFullName(), message);
    message.getNestedTypes().forEach(this::registerMessageType);
  }

  private static FileDescriptorProto.Builder confluentDecimal(String name) {
    FileDescriptorProto.Builder file =
        FileDescriptorProto.newBuilder().setName(name).setPackage("confluent.type");
    file.setSyntax("proto3")
        .addMessageTypeBuilder()
        .setName("Decimal")
        .addField(field("value", 1, FieldDescriptorProto.Type.TYPE_BYTES))
        .addField(field("precision", 2, FieldDescriptorProto.Type.TYPE_UINT32))
        .addField(field("scale", 3, FieldDescriptorProto.Type.TYPE_INT32));
    return file;
  }

  private static FieldDescriptorProto.Builder field(
      String name, int number, FieldDescriptorProto.Type type) {
    return FieldDescriptorProto.newBuilder().setName(name).setNumber(number).setType(type);
  }

  /**
   * Returns the message type that Confluent's message indexes identify. The first index selects a
   * top-level message in the schema's own file, and each further index selects a nested message.
   * The list must not be empty.
   */
  Descriptor message(List<Integer> indexes) throws IOException {
    Descriptor message = child(root.getMessageTypes(), indexes.get(0));
    for (int index : indexes.subList(1, indexes.size())) {
      message = child(message.getNestedTypes(), index);
    }
    return message;
  }

  private static Descriptor child(List<Descriptor> candidates, int index) throws IOException {
    if (index < 0 || index >= candidates.size()) {
      throw new IOException("the message index " + index + " is not in the schema");
    }
    return candidates.get(index);
  }

  Optional<Descriptor> message(String fullName) {
    return Optional.ofNullable(messages.get(fullName));
  }
}
