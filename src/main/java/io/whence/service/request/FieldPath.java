package io.whence.service.request;

import org.jspecify.annotations.Nullable;

/**
 * A request field's path, such as {@code queries[3].position}. It is formatted only for errors, so
 * no strings are built for a valid request. Immutable.
 *
 * @param parent null for a top-level field
 * @param index the index in a repeated field, or negative for a singular field
 */
public record FieldPath(@Nullable FieldPath parent, String name, int index) {

  public static FieldPath of(String name) {
    return new FieldPath(null, name, -1);
  }

  public static FieldPath of(String name, int index) {
    return new FieldPath(null, name, index);
  }

  public FieldPath child(String field) {
    return new FieldPath(this, field, -1);
  }

  public FieldPath child(String field, int elementIndex) {
    return new FieldPath(this, field, elementIndex);
  }

  @Override
  public String toString() {
    String segment = index < 0 ? name : name + "[" + index + "]";
    return parent == null ? segment : parent + "." + segment;
  }
}
