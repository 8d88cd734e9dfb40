package io.whence.auth;

/** An error in a policy file. The message quotes no values, which could be misplaced secrets. */
public final class InvalidPolicyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  InvalidPolicyException(int line, String problem) {
    super("line " + line + ": " + problem);
  }
}
