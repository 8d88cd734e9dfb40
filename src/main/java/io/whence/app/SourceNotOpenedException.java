package io.whence.app;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/**
 * Thrown when a source cannot be opened as configured. The message starts with the configuration
 * key.
 */
final class SourceNotOpenedException extends Exception {
  private static final long serialVersionUID = 1L;

  private SourceNotOpenedException(String message, Exception cause) {
    super(message, cause);
  }

  /**
   * Wraps an I/O or configuration error so that its message names the setting. Returns other
   * failures unchanged.
   */
  static Exception of(String setting, Exception failure) {
    if (failure instanceof FileSystemException file) {
      return new SourceNotOpenedException(
          setting + ": " + file.getFile() + ": " + reason(file), failure);
    }
    return failure instanceof IOException || failure instanceof IllegalArgumentException
        ? new SourceNotOpenedException(setting + ": " + failure.getMessage(), failure)
        : failure;
  }

  /**
   * Describes why a file operation failed. For some failures, the JDK provides no reason text, so
   * the description is derived from the exception type.
   */
  private static String reason(FileSystemException failure) {
    if (failure.getReason() != null) {
      return failure.getReason();
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied; give the server's user read and write access";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "is a file; expected a directory";
    }
    return failure instanceof NoSuchFileException ? "does not exist" : String.valueOf(failure);
  }
}
