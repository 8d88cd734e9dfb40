package io.whence.commit.format;

/** A key or value in the offsets topic is malformed. */
final class MalformedRecordException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MalformedRecordException(String message) {
    super(message);
  }
}
