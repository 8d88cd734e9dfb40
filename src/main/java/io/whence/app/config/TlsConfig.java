package io.whence.app.config;

import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** TLS settings ({@code whence.grpc.tls.*}). TLS is off without a certificate. */
public interface TlsConfig {
  /** PEM server certificate, followed by its issuers. Enables TLS. */
  Optional<Path> certificate();

  /** Unencrypted PKCS#8 private key in PEM format. */
  Optional<Path> key();

  /**
   * CA certificates in PEM format. If set, clients need a certificate signed by one of them (mutual
   * TLS).
   */
  Optional<Path> clientCa();

  /** Host name to verify in the certificates of cluster peers. Default: their advertised host. */
  Optional<String> peerName();

  /**
   * Interval between reloads of the TLS files. Changes apply to new connections; invalid files are
   * logged and ignored.
   */
  @WithDefault("1m")
  Duration reload();
}
