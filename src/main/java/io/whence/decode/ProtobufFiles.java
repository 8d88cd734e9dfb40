package io.whence.decode;

import com.google.protobuf.Any;
import com.google.protobuf.Api;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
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
import java.util.regex.Pattern;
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

  private static final int MAX_LISTED_TYPES = 10;
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]++={0,2}");

  private final Map<String, FileDescriptor> files = new HashMap<>();
  private final Map<String, Descriptor> messages = new HashMap<>();
  private final Map<String, String> unbuiltReferences;
  private final FileDescriptor root;

  /**
   * Builds the descriptors. Each schema is .proto text or a base64-encoded {@code
   * FileDescriptorProto}, and the references are keyed by import name.
   */
  ProtobufFiles(String schema, Map<String, String> references) throws IOException {
    unbuiltReferences = new HashMap<>(references);
    BUILT_IN.forEach(this::add);
    add(com.google.type.CalendarPeriod.getDescriptor().getFile());
    add(com.google.type.DayOfWeek.getDescriptor().getFile());
    add(com.google.type.Month.getDescriptor().getFile());
    link(confluentDecimal("confluent/type/decimal.proto"), false);
    link(confluentDecimal("confluent/types/decimal.proto"), false);
    for (String name : references.keySet()) {
      buildReference(name);
    }
    root = build(Optional.empty(), schema);
  }

  private void buildReference(String name) throws IOException {
    String schema = unbuiltReferences.remove(name);
    if (schema != null) {
      build(Optional.of(name), schema);
    }
  }

  private FileDescriptor build(Optional<String> name, String schema) throws IOException {
    boolean compiled = BASE64.matcher(schema.strip()).matches();
    FileDescriptorProto.Builder file =
        compiled
            ? FileDescriptorProto.newBuilder().mergeFrom(Base64.getDecoder().decode(schema.strip()))
            : ProtoTextParser.parse(name.orElse("schema"), schema);
    name.ifPresent(file::setName);
    for (String imported : file.getDependencyList()) {
      buildReference(imported);
    }
    checkScope(file.getPackage(), file.getMessageTypeList());
    for (var service : file.getServiceList()) {
      checkScope(file.getPackage() + "." + service.getName(), List.of());
    }
    return link(file, compiled);
  }

  /** Every descriptor stores its full name, so a long scope would multiply the schema's size. */
  private static void checkScope(String scope, List<DescriptorProto> messages) throws IOException {
    SchemaText.checkName(scope);
    for (DescriptorProto message : messages) {
      checkScope(scope + "." + message.getName(), message.getNestedTypeList());
    }
  }

  /** Returns the most oneofs of any message type. Each proto3 optional field counts as one. */
  int maxOneofs() {
    return messages.values().stream().mapToInt(type -> type.getOneofs().size()).max().orElse(0);
  }

  /**
   * Resolves a file's types. Imports that only define options, such as confluent/meta.proto, may be
   * missing. Unless the file was compiled, every type that a field uses must be defined.
   */
  private FileDescriptor link(FileDescriptorProto.Builder file, boolean compiled)
      throws IOException {
    List<FileDescriptor> imports = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    try {
      for (String name : file.getDependencyList()) {
        FileDescriptor imported = files.get(name);
        if (imported == null) {
          missing.add(name);
          imported =
              FileDescriptor.buildFrom(
                  FileDescriptorProto.newBuilder().setName(name).build(), new FileDescriptor[0]);
        }
        imports.add(imported);
      }
      return add(
          FileDescriptor.buildFrom(file.build(), imports.toArray(FileDescriptor[]::new), compiled));
    } catch (DescriptorValidationException e) {
      throw new IOException(
          e.getMessage()
              + (missing.isEmpty() ? "" : " Missing imports: " + String.join(", ", missing)),
          e);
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
    if (index < 0
        || index >= candidates.size()
        || candidates.get(index).getOptions().getMapEntry()) {
      throw new IOException("the message index " + index + " is not in the schema");
    }
    return candidates.get(index);
  }

  Optional<Descriptor> message(String fullName) {
    return Optional.ofNullable(messages.get(fullName));
  }

  List<Descriptor> topLevelMessages() {
    return root.getMessageTypes();
  }

  /** Finds a message type by its name in the schema's package, full name or unique last parts. */
  Optional<Descriptor> find(String name) {
    return message(root.getPackage() + "." + name)
        .or(() -> message(name.startsWith(".") ? name.substring(1) : name))
        .or(
            () -> {
              List<Descriptor> matches =
                  messages.values().stream()
                      .filter(type -> type.getFile().equals(root))
                      .filter(type -> type.getFullName().endsWith("." + name))
                      .toList();
              return matches.size() == 1 ? Optional.of(matches.get(0)) : Optional.empty();
            });
  }

  /** Returns the type that {@link #find} finds or, for an empty name, the only top-level one. */
  Descriptor select(String name) throws IOException {
    List<Descriptor> choices = topLevelMessages();
    Optional<Descriptor> type =
        name.isEmpty() && choices.size() == 1 ? Optional.of(choices.get(0)) : find(name);
    if (type.isPresent()) {
      return type.get();
    } else if (choices.isEmpty()) {
      throw new IOException("the schema defines no message type");
    }
    throw new ValueSchema.MessageTypeException(
        "the message type is %s; the schema has %s%s"
            .formatted(
                name.isEmpty() ? "not specified" : "unknown or ambiguous",
                String.join(
                    ", ",
                    choices.stream().limit(MAX_LISTED_TYPES).map(Descriptor::getFullName).toList()),
                choices.size() > MAX_LISTED_TYPES ? " and more" : ""));
  }
}
