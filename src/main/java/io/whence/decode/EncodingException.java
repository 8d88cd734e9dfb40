package io.whence.decode;

/** Reports that a JSON document cannot be encoded. The message starts with the field's path. */
public final class EncodingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String problem;
  private final boolean ambiguous;
  private final int depth;

  EncodingException(String path, String problem, int depth, boolean ambiguous) {
    // There is no stack trace, because trying the branches of a union throws routinely.
    super(path + ": " + problem, null, false, false);
    this.problem = problem;
    this.depth = depth;
    this.ambiguous = ambiguous;
  }

  /** Returns the message without the path. */
  String problem() {
    return problem;
  }

  /** Returns whether the document may fit the schema, but its meaning is uncertain. */
  boolean isAmbiguous() {
    return ambiguous;
  }

  /** Returns the nesting level of the field. */
  int depth() {
    return depth;
  }
}
