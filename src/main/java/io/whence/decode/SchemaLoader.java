package io.whence.decode;

import static com.google.common.net.UrlEscapers.urlFormParameterEscaper;
import static com.google.common.net.UrlEscapers.urlPathSegmentEscaper;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Loads one schema from a registry, with the schemas that it references. Not thread-safe. */
final class SchemaLoader {
  /** The maximum text length of one schema including its references. */
  static final int MAX_CHARS = 8 << 20;

  static final int MAX_REFERENCES = 256;

  static final String SERIALIZED = "format=serialized";

  /** The start of a subject that is qualified with a context, such as {@code :.dc1:orders}. */
  private static final Pattern CONTEXT = Pattern.compile(":\\.[^:]*:");

  private final Function<String, Optional<JsonObject>> registry;
  private final boolean loadsJsonReferences;

  /** The text of the referenced schemas, keyed by import name and in dependency order. */
  private final Map<String, String> references = new LinkedHashMap<>();

  private final Set<String> visited = new HashSet<>();
  private String type = SchemaText.AVRO;
  private String format = "";
  private int chars;

  /** A parsed schema, and the length of its text including its references. */
  record Loaded(SchemaText text, PayloadReader reader, int chars) {}

  /** Thrown if the registry has no schema with the requested ID. */
  static final class UnknownIdException extends IOException {
    private static final long serialVersionUID = 1L;

    UnknownIdException() {
      super("the registry does not have it");
    }
  }

  /**
   * Creates a loader.
   *
   * @param registry takes a REST API path and returns the response, as {@link RegistryClient#get}
   *     does
   * @param loadsJsonReferences whether to load the references of a JSON Schema, which decoding does
   *     not need
   */
  SchemaLoader(Function<String, Optional<JsonObject>> registry, boolean loadsJsonReferences) {
    this.registry = registry;
    this.loadsJsonReferences = loadsJsonReferences;
  }

  /** Throws {@link IOException} if the schema is unknown or unusable. */
  Loaded load(SchemaId id, String subject) throws IOException {
    SchemaText text = text(id, subject);
    try {
      return new Loaded(text, text.reader(), chars);
    } catch (IOException invalid) {
      if (!type.equals(SchemaText.PROTOBUF) || id instanceof SchemaId.Apicurio) {
        throw invalid;
      }
      // Confluent's registry can compile text that Wire rejects. Other registries fail or ignore
      // this request, so it is only a fallback.
      SchemaLoader compiled = new SchemaLoader(registry, false);
      compiled.format = SERIALIZED;
      try {
        text = compiled.text(id, subject);
        return new Loaded(text, text.reader(), compiled.chars);
      } catch (IOException e) {
        invalid.addSuppressed(e);
        throw invalid;
      }
    }
  }

  private SchemaText text(SchemaId id, String subject) throws IOException {
    try {
      JsonObject schema = fetchById(id, subject);
      type = string(schema, "schemaType", SchemaText.AVRO);
      return new SchemaText(type, loadReferencesAndGetText(schema, ""), references);
    } catch (WhenceException e) {
      throw e;
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    } catch (RuntimeException e) {
      throw new IOException("the registry's description of it is malformed", e);
    }
  }

  /**
   * Numeric IDs are unique only within a context, which Confluent's registry finds by the subject.
   * Not every registry returns a schema that is registered under other subjects only, as that of a
   * dead letter is, so the request is repeated without the subject.
   */
  private JsonObject fetchById(SchemaId id, String subject) throws IOException {
    Optional<JsonObject> schema = Optional.empty();
    if (id instanceof SchemaId.Numeric) {
      schema = fetch(id.path() + "?subject=" + urlFormParameterEscaper().escape(subject));
    }
    return schema.or(() -> fetch(id.path())).orElseThrow(UnknownIdException::new);
  }

  private Optional<JsonObject> fetch(String path) {
    return registry.apply(
        format.isEmpty() ? path : path + (path.contains("?") ? "&" : "?") + format);
  }

  private String loadReferencesAndGetText(JsonObject schema, String requestedSubject)
      throws IOException {
    String text = schema.get("schema").getAsString();
    chars += text.length();
    if (chars > MAX_CHARS || visited.size() > MAX_REFERENCES) {
      throw new IOException(
          "the schema exceeds 8 MiB or has more than " + MAX_REFERENCES + " references");
    }
    if (schema.get("references") instanceof JsonArray list
        && (loadsJsonReferences || !type.equals(SchemaText.JSON))) {
      String context = context(string(schema, "subject", requestedSubject));
      for (JsonElement reference : list) {
        addReference(reference.getAsJsonObject(), context);
      }
    }
    return text;
  }

  private void addReference(JsonObject reference, String context) throws IOException {
    String name = reference.get("name").getAsString();
    String version = segment(reference.get("version").getAsString());
    String subject = string(reference, "subject", "");
    if (context(subject).isEmpty()) {
      subject = context + subject;
    }
    // Include soft-deleted subjects, because existing records can still refer to them.
    String path =
        reference.has("artifactId")
            ? "/groups/%s/artifacts/%s/versions/%s"
                .formatted(
                    segment(string(reference, "groupId", "default")),
                    segment(reference.get("artifactId").getAsString()),
                    version)
            : "/subjects/%s/versions/%s?deleted=true".formatted(segment(subject), version);
    // Load each reference only once. Avro references are identified by registry path instead of
    // by name, because Avro's parser rejects a type that is defined twice.
    if (visited.add(type.equals(SchemaText.AVRO) ? path : name)) {
      JsonObject schema =
          fetch(path)
              .orElseThrow(
                  () -> new IOException("the registry does not have its reference " + name));
      references.putIfAbsent(name, loadReferencesAndGetText(schema, subject));
    }
  }

  private static String context(String subject) {
    Matcher context = CONTEXT.matcher(subject);
    return context.lookingAt() ? context.group() : "";
  }

  private static String segment(String text) {
    return urlPathSegmentEscaper().escape(text);
  }

  private static String string(JsonObject object, String name, String fallback) {
    JsonElement value = object.get(name);
    return value == null || value.isJsonNull() ? fallback : value.getAsString();
  }
}
