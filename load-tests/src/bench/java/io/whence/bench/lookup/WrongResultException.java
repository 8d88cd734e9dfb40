package io.whence.bench.lookup;

/** Thrown when a server returns an incorrect lookup result. */
public final class WrongResultException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public WrongResultException(String message) {
    super(message);
  }
}
