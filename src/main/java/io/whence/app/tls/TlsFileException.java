package io.whence.app.tls;

import java.nio.file.Path;

/** An unusable TLS file. The message names the setting, the file and the problem. */
public final class TlsFileException extends Exception {
  private static final long serialVersionUID = 1L;

  TlsFileException(String setting, Path file, String problem) {
    super(setting + ": " + file + ": " + problem);
  }
}
