package io.whence.log.file;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Translates file system failures and corruption into client errors. */
public final class StorageFailures {
  private StorageFailures() {}

  /** Returns the error for a failed write that left the log unchanged. */
  public static WhenceException ofWrite(Exception cause, Path path) {
    return of(cause, "write " + path + "; nothing was written", path);
  }

  /** Returns a {@code STORAGE_FULL} or {@code STORAGE_ERROR} error for a failed action. */
  public static WhenceException of(Exception cause, String action, Path path) {
    return isFull(cause)
        ? WhenceException.causedBy(
            cause,
            ErrorReason.STORAGE_FULL,
            "no space left to " + action + "; free disk space and retry",
            "path",
            path)
        : WhenceException.causedBy(
            cause, ErrorReason.STORAGE_ERROR, "could not " + action + ": " + cause, "path", path);
  }

  /**
   * Returns whether a failure means that the disk is full. Java exposes this only through the
   * operating system's error text.
   */
  static boolean isFull(@Nullable Throwable cause) {
    String reason = cause instanceof FileSystemException failure ? failure.getReason() : null;
    String text = String.valueOf(reason != null || cause == null ? reason : cause.getMessage());
    String lower = text.toLowerCase(Locale.ROOT);
    return lower.contains("no space left")
        || lower.contains("quota exceeded")
        || lower.contains("file too large");
  }

  /**
   * Returns a {@code DAMAGED_LOG} error for corruption at a byte position. The message starts with
   * {@code summary}.
   */
  public static WhenceException corruption(
      String summary, String path, long position, String expected, String found) {
    return WhenceException.of(
        ErrorReason.DAMAGED_LOG,
        summary + ": " + Damage.describe(path, position, expected, found),
        "path",
        path,
        "position",
        position,
        "expected",
        expected,
        "found",
        found);
  }
}
