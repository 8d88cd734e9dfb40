package io.whence.bench.lookup;

/** Thrown when a server returns an incorrect lookup result. */
final class WrongResultException extends RuntimeException {
  private static final long serialVersionUID = 1;

  WrongResultException(String message) {
    super(message);
  }
}
