package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.WithDefault;
import io.whence.log.preload.PreloadOptions.Mode;
import java.time.Duration;
import java.util.Optional;

/** The time indexes that are held in memory, below {@code whence.preload.}. */
public interface PreloadConfig {
  /**
   * Time index memory shared by all sources. Active segments are always loaded and count toward it,
   * then the newest. Default: 25% of the heap.
   */
  Optional<MemorySize> memory();

  /**
   * {@code all}: ready once every index that fits is loaded. {@code recent}: ready after recent
   * segments; the rest load in the background. {@code lazy}: load after a lookup misses.
   */
  @WithDefault("all")
  Mode mode();

  /** A segment is recent if its newest record is this close to the newest record overall. */
  @WithDefault("1d")
  Duration recent();

  /**
   * The longest time that readiness waits for lookups that warm up the JVM, over a temporary
   * loopback port; 0 skips them. Applies in mode {@code all} if a topic has at least 100 indexed
   * partitions.
   */
  @WithDefault("5s")
  Duration warmUp();
}
