package io.whence.timeline;

import org.jspecify.annotations.Nullable;

/** A page or the directory of a timeline file cannot be read, or fails its checksum. */
public final class UnreadablePageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UnreadablePageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
