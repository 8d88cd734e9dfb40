package io.whence.app.config;

import io.smallrye.config.WithDefault;
import java.time.Duration;

/** Graceful shutdown ({@code whence.shutdown.*}). */
public interface ShutdownConfig {
  /**
   * How long to accept calls after reporting {@code NOT_SERVING}. Set this to a few seconds if the
   * server runs behind a load balancer.
   */
  @WithDefault("0s")
  Duration delay();

  /** Time for running calls to finish after the delay. */
  @WithDefault("10s")
  Duration grace();
}
