package io.whence.log.file;

import java.nio.file.Path;

/** A checkpoint or other metadata file of a log is malformed. */
public final class CorruptFileException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Path path;
  private final String position;
  private final String expected;
  private final String found;

  /** {@code position} is human-readable, such as "line 3" or "byte 40". */
  public CorruptFileException(Path path, String position, String expected, String found) {
    super(path + " at " + position + ": expected " + expected + ", found " + found);
    this.path = path;
    this.position = position;
    this.expected = expected;
    this.found = found;
  }

  public Path path() {
    return path;
  }

  public String position() {
    return position;
  }

  public String expected() {
    return expected;
  }

  public String found() {
    return found;
  }
}
