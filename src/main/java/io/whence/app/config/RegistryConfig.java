package io.whence.app.config;

import java.nio.file.Path;
import java.util.Optional;

/** The Schema Registry that provides the schemas for decoding a source's records. */
public interface RegistryConfig {
  /**
   * Schema Registry URL, or several separated by commas. Default: {@code schema.registry.url} in
   * the client properties.
   */
  Optional<String> url();

  /**
   * Properties file with Confluent's Schema Registry client settings, such as credentials and TLS.
   * Default: a Kafka source's own client properties.
   */
  Optional<Path> clientProperties();
}
