package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.DefaultDialectRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Validates documents against a JSON Schema. A {@code $ref} resolves only to the schema's
 * references in the registry, never to a file or a URL. Thread-safe.
 */
final class JsonSchemaValidator {
  /** The base of relative references in a schema without an {@code $id}. */
  private static final String BASE = "registry://schemas/";

  private final Schema schema;

  JsonSchemaValidator(String text, Map<String, String> references) throws IOException {
    // Serializers disagree on whether to check "format", so valid records can violate it.
    SchemaRegistryConfig config =
        SchemaRegistryConfig.builder()
            .formatAssertionsEnabled(false)
            .locale(Locale.ENGLISH)
            .build();
    SchemaLoader loader = new SchemaLoader(iri -> reference(iri, references));
    try {
      schema =
          SchemaRegistry.withDefaultDialect(
                  SpecificationVersion.DRAFT_7,
                  registry ->
                      registry
                          .schemaRegistryConfig(config)
                          .schemaLoader(loader)
                          .dialectRegistry(JsonSchemaValidator::dialect))
              .getSchema(SchemaLocation.of(BASE), text, InputFormat.JSON);
      schema.initializeValidators();
    } catch (RuntimeException e) {
      throw new IOException("the schema is invalid: " + Throwables.getRootCause(e).getMessage(), e);
    }
  }

  /** A {@code $schema} without a version, which some generators write, counts as none. */
  private static Dialect dialect(String id, SchemaRegistry registry) {
    if (id.matches("https?://json-schema\\.org/schema#?")) {
      return Dialects.getDraft7();
    } else if (id.contains("://json-schema.org/")
        && SpecificationVersion.fromDialectId(id).isEmpty()) {
      throw new SchemaException("its $schema " + id + " is not supported; export without --decode");
    }
    return new DefaultDialectRegistry().getDialect(id, registry);
  }

  /** Finds a reference by its name, which is an absolute IRI or the end of one. */
  private static InputStreamSource reference(AbsoluteIri iri, Map<String, String> references) {
    String name =
        references.keySet().stream()
            .filter(
                candidate ->
                    ("/" + iri).endsWith("/" + candidate.replaceFirst("^(\\.{0,2}/)+", "")))
            .max(Comparator.comparingInt(String::length))
            .orElseThrow(
                () ->
                    new SchemaException(
                        "it refers to %s, which is not one of its references in the registry"
                            .formatted(iri.toString().replace(BASE, ""))));
    return () -> new ByteArrayInputStream(references.getOrDefault(name, "").getBytes(UTF_8));
  }

  /** Returns a valid document as compact JSON. */
  byte[] write(DocumentNode document) {
    String json = document.compactJson();
    // With oneOf and anyOf, the deepest error belongs to the alternative that matched best.
    Optional<com.networknt.schema.Error> error =
        validate(json, document).stream()
            .max(Comparator.comparingInt(each -> each.getInstanceLocation().getNameCount()));
    if (error.isPresent()) {
      throw find(document, error.get().getInstanceLocation())
          .invalid(Ascii.truncate(error.get().getMessage(), 300, "..."));
    }
    return json.getBytes(UTF_8);
  }

  private List<com.networknt.schema.Error> validate(String json, DocumentNode document) {
    try {
      return schema.validate(json, InputFormat.JSON);
    } catch (SchemaException e) {
      throw document.invalid("the schema is invalid: " + Throwables.getRootCause(e).getMessage());
    } catch (StackOverflowError e) {
      // The validator does not limit its recursion, and a schema can consist of a reference cycle.
      throw document.invalid("the schema or the document is nested too deeply to validate");
    }
  }

  private static DocumentNode find(DocumentNode document, NodePath path) {
    DocumentNode node = document;
    for (int i = 0; i < path.getNameCount(); i++) {
      node =
          path.getElement(i) instanceof Integer index
              ? node.elements().get(index)
              : node.field(path.getName(i));
    }
    return node;
  }
}
