package io.whence.decode;

import java.util.UUID;

/** Identifies a schema in a registry. Immutable. */
public sealed interface SchemaId {
  /** Returns the schema's path in the registry's REST API. */
  String path();

  /** The ID that serializers write before the payload by default. */
  record Numeric(int value) implements SchemaId {
    @Override
    public String path() {
      return "/schemas/ids/" + value;
    }

    @Override
    public String toString() {
      return "schema " + value;
    }
  }

  /**
   * A global ID or a content ID of Apicurio Registry, which numbers the two independently.
   *
   * @param assumed whether neither the record nor a setting indicates which of them it is
   */
  record Apicurio(boolean global, int value, boolean assumed) implements SchemaId {
    @Override
    public String path() {
      return (global ? "/ids/globalIds/" : "/ids/contentIds/") + value;
    }

    @Override
    public String toString() {
      return (global ? "global ID " : "content ID ") + value;
    }
  }

  /** The ID that Confluent's serializers write to a header. */
  record Guid(UUID value) implements SchemaId {
    @Override
    public String path() {
      return "/schemas/guids/" + value;
    }

    @Override
    public String toString() {
      return "schema " + value;
    }
  }
}
