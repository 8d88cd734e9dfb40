package io.whence.decode;

import com.google.common.base.Ascii;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts .proto text to a file descriptor, using Wire's parser. The descriptor has only what
 * affects the encoding of messages. Type names are left for the Protobuf library to resolve.
 */
final class ProtoTextParser {
  private static final Set<String> SCALARS =
      Set.of(
          ("double float int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64"
                  + " bool string bytes")
              .split(" ", -1));
  private static final Comparator<Location> SOURCE_ORDER =
      Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn);

  private final boolean proto3;

  private ProtoTextParser(boolean proto3) {
    this.proto3 = proto3;
  }

  /** Parses a file. {@code name} identifies it in the descriptor and in syntax errors. */
  static FileDescriptorProto.Builder parse(String name, String text) throws IOException {
    ProtoFileElement source;
    try {
      source = ProtoParser.Companion.parse(Location.get(name), text);
    } catch (RuntimeException e) {
      throw new IOException(e.getMessage(), e);
    }
    Syntax syntax = Objects.requireNonNullElse(source.getSyntax(), Syntax.PROTO_2);
    boolean proto3 = syntax.equals(Syntax.PROTO_3);
    if (!proto3 && !syntax.equals(Syntax.PROTO_2)) {
      throw new IOException("Protobuf editions are not supported in .proto text");
    }
    FileDescriptorProto.Builder file =
        FileDescriptorProto.newBuilder()
            .setName(name)
            .setSyntax(proto3 ? "proto3" : "proto2")
            .setPackage(Objects.requireNonNullElse(source.getPackageName(), ""))
            .addAllDependency(source.getImports())
            .addAllDependency(source.getWeakImports());
    for (String exported : source.getPublicImports()) {
      file.addPublicDependency(file.getDependencyCount()).addDependency(exported);
    }
    ProtoTextParser parser = new ProtoTextParser(proto3);
    for (TypeElement type : source.getTypes()) {
      if (type instanceof MessageElement message) {
        file.addMessageType(parser.message(message));
      } else {
        file.addEnumType(enumType((EnumElement) type));
      }
    }
    return file;
  }

  private static EnumDescriptorProto.Builder enumType(EnumElement source) {
    EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(source.getName());
    source
        .getConstants()
        .forEach(
            value -> type.addValueBuilder().setName(value.getName()).setNumber(value.getTag()));
    return type;
  }

  /** Declared types precede those of maps and groups, because message indexes count only them. */
  private DescriptorProto.Builder message(MessageElement source) {
    DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(source.getName());
    for (TypeElement type : source.getNestedTypes()) {
      if (type instanceof MessageElement nested) {
        message.addNestedType(message(nested));
      } else {
        message.addEnumType(enumType((EnumElement) type));
      }
    }
    // Confluent's registry prints a map from a descriptor as a message with this option.
    flag(source.getOptions(), "map_entry")
        .ifPresent(value -> message.getOptionsBuilder().setMapEntry(value));
    Map<Location, FieldDescriptorProto.Builder> fields =
        fields(source.getFields(), source.getGroups(), message);
    for (OneOfElement oneof : source.getOneOfs()) {
      int index = addOneof(message, oneof.getName());
      fields(oneof.getFields(), oneof.getGroups(), message)
          .forEach((location, field) -> fields.put(location, field.setOneofIndex(index)));
    }
    for (FieldDescriptorProto.Builder field : fields.values()) {
      if (field.getProto3Optional()) {
        field.setOneofIndex(addOneof(message, "_" + field.getName()));
      }
      message.addField(field);
    }
    return message;
  }

  private static int addOneof(DescriptorProto.Builder message, String name) {
    message.addOneofDeclBuilder().setName(name);
    return message.getOneofDeclCount() - 1;
  }

  /** Returns fields in source order, and adds the types of maps and groups to {@code owner}. */
  private Map<Location, FieldDescriptorProto.Builder> fields(
      List<FieldElement> plain, List<GroupElement> groups, DescriptorProto.Builder owner) {
    Map<Location, FieldDescriptorProto.Builder> fields = new TreeMap<>(SOURCE_ORDER);
    for (FieldElement source : plain) {
      FieldDescriptorProto.Builder field =
          source.getType().startsWith("map<")
              ? mapField(source, owner)
              : field(source.getName(), source.getTag(), source.getType(), source.getLabel());
      if (proto3 && source.getLabel() == Field.Label.OPTIONAL) {
        field.setProto3Optional(true);
      }
      flag(source.getOptions(), "packed")
          .ifPresent(value -> field.getOptionsBuilder().setPacked(value));
      fields.put(source.getLocation(), field);
    }
    for (GroupElement group : groups) {
      DescriptorProto.Builder type = DescriptorProto.newBuilder().setName(group.getName());
      fields(group.getFields(), List.of(), type).values().forEach(type::addField);
      owner.addNestedType(type);
      String name = Ascii.toLowerCase(group.getName());
      fields.put(
          group.getLocation(),
          field(name, group.getTag(), group.getName(), group.getLabel())
              .setType(FieldDescriptorProto.Type.TYPE_GROUP));
    }
    return fields;
  }

  private static FieldDescriptorProto.Builder mapField(
      FieldElement source, DescriptorProto.Builder owner) {
    String[] types = source.getType().split("[<,>]", -1);
    String name =
        Stream.of(source.getName().split("_", -1))
            .map(
                word -> word.isEmpty() ? "" : Ascii.toUpperCase(word.charAt(0)) + word.substring(1))
            .collect(Collectors.joining("", "", "Entry"));
    DescriptorProto.Builder entry = owner.addNestedTypeBuilder().setName(name);
    entry.addField(field("key", 1, types[1].strip(), null));
    entry.addField(field("value", 2, types[2].strip(), null));
    entry.getOptionsBuilder().setMapEntry(true);
    return field(source.getName(), source.getTag(), name, Field.Label.REPEATED);
  }

  private static FieldDescriptorProto.Builder field(
      String name, int number, String type, Field.@Nullable Label label) {
    FieldDescriptorProto.Builder field =
        FieldDescriptorProto.newBuilder().setName(name).setNumber(number);
    if (label == Field.Label.REPEATED || label == Field.Label.REQUIRED) {
      field.setLabel(FieldDescriptorProto.Label.valueOf("LABEL_" + label.name()));
    }
    return SCALARS.contains(type)
        ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + Ascii.toUpperCase(type)))
        : field.setTypeName(type);
  }

  private static Optional<Boolean> flag(List<OptionElement> options, String name) {
    return options.stream()
        .filter(option -> !option.isParenthesized() && option.getName().equals(name))
        .map(option -> option.getValue().toString().equals("true"))
        .findAny();
  }
}
