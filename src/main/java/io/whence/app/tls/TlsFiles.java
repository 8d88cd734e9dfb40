package io.whence.app.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The paths of the server's TLS files. Immutable.
 *
 * @param certificate the server's certificate chain
 * @param clientCa the CAs of client certificates, or null without mutual TLS
 */
public record TlsFiles(Path certificate, Path key, @Nullable Path clientCa) {
  public boolean isMutual() {
    return clientCa != null;
  }
}
