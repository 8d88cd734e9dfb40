package io.whence.auth;

/**
 * An error in an access policy file. The message never includes values from the file, because a
 * value could be a secret that was entered in the wrong place.
 */
public final class InvalidPolicyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  InvalidPolicyException(int line, String problem) {
    super("line " + line + ": " + problem);
  }
}
