package io.whence.record;

/** A defect in a batch, as the two parts of the message "expected ..., found ...". */
public record BatchFault(String expected, String found) {
  public InvalidBatchException asException() {
    return new InvalidBatchException(toString());
  }

  @Override
  public String toString() {
    return "expected " + expected + ", found " + found;
  }
}
