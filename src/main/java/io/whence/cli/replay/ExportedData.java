package io.whence.cli.replay;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.whence.cli.export.ByteFormat;
import io.whence.decode.DocumentNode;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fields of an exported record that describe its key or its value. Not thread-safe. */
final class ExportedData {
  /** Either "key" or "value". */
  final String name;

  @Nullable JsonElement json;
  int schemaId;
  String schemaGuid = "";
  @Nullable ByteString prefix;
  @Nullable ByteString original;
  boolean failedToDecode;
  boolean taggedUnions;

  /** Reports an error in the fields. The message lacks the line number. */
  static final class InvalidException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidException(String message) {
      super(message);
    }
  }

  ExportedData(String name) {
    this.name = name;
  }

  boolean isKey() {
    return name.equals("key");
  }

  DocumentNode document(JsonElement root, boolean trustNumbers) {
    return DocumentNode.root(name, root, new DocumentNode.Options(trustNumbers, taggedUnions));
  }

  boolean hasSchemaId() {
    return schemaId != 0 || !schemaGuid.isEmpty();
  }

  /** Converts null, a string, or an object such as {@code {"base64":"..."}} to bytes. */
  static Optional<ByteString> bytes(String field, JsonElement json) {
    if (json.isJsonNull()) {
      return Optional.empty();
    } else if (isString(json)) {
      return Optional.of(ByteString.copyFromUtf8(json.getAsString()));
    }
    ByteFormat format =
        format(json)
            .filter(found -> isString(json.getAsJsonObject().get(found.toString())))
            .orElseThrow(
                () ->
                    new InvalidException(
                        '"'
                            + field
                            + "\" must be a string, null or {\"base64\":\"...\"}; write other JSON as a string, for example with jq's tojson"));
    try {
      return Optional.of(format.parse(json.getAsJsonObject().get(format.toString()).getAsString()));
    } catch (IllegalArgumentException e) {
      throw new InvalidException('"' + field + "\": " + e.getMessage());
    }
  }

  /** Returns whether this is an array, or an object other than the notation for bytes. */
  static boolean isDocument(JsonElement json) {
    return json.isJsonArray() || (json.isJsonObject() && format(json).isEmpty());
  }

  private static Optional<ByteFormat> format(JsonElement json) {
    return json instanceof JsonObject object && object.size() == 1
        ? Stream.of(ByteFormat.values())
            .filter(format -> format != ByteFormat.TEXT && object.has(format.toString()))
            .findAny()
        : Optional.empty();
  }

  private static boolean isString(JsonElement json) {
    return json instanceof JsonPrimitive value && value.isString();
  }
}
