package io.whence.app.config;

import io.smallrye.config.WithDefault;

/** The log format ({@code whence.log.*}). */
public interface LoggingConfig {
  /** Log JSON instead of text. Quarkus reads this through application.properties. */
  @WithDefault("false")
  boolean json();
}
