package io.whence.bench.lookup;

/** A server answered something else than it should have. */
final class WrongResultException extends RuntimeException {
  private static final long serialVersionUID = 1;

  WrongResultException(String message) {
    super(message);
  }
}
