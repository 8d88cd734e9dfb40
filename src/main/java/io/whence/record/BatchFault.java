package io.whence.record;

/** Describes why a record batch is invalid: what was expected, and what was found instead. */
public record BatchFault(String expected, String found) {
  public InvalidBatchException asException() {
    return new InvalidBatchException(toString());
  }

  @Override
  public String toString() {
    return "expected " + expected + ", found " + found;
  }
}
