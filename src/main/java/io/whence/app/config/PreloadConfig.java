package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.WithDefault;
import io.whence.log.preload.PreloadOptions.Mode;
import java.time.Duration;
import java.util.Optional;

/** The time indexes that are held in memory ({@code whence.preload.*}). */
public interface PreloadConfig {
  /**
   * Memory budget for time indexes, shared by all sources. Active segments may use half of it, and
   * are sealed when they need more. The rest holds the newest sealed segments. Default: 25% of the
   * heap.
   */
  Optional<MemorySize> memory();

  /**
   * When indexes are loaded. With {@code all}, the server is ready once every index that fits in
   * {@code memory} is loaded. With {@code recent}, it is ready once the indexes of recent segments
   * are loaded, and the rest load in the background. With {@code lazy}, an index is loaded only
   * after the first lookup that needs it.
   */
  @WithDefault("all")
  Mode mode();

  /**
   * A segment is recent if its newest record is within this duration of the newest record overall.
   */
  @WithDefault("1d")
  Duration recent();

  /**
   * Maximum time to spend warming up the JVM before the server reports ready; 0 disables the
   * warm-up. The warm-up sends calls to temporary loopback ports. It runs only if {@code mode} is
   * {@code all} and the server has at least 100 indexed partitions or an unindexed topic.
   */
  @WithDefault("10s")
  Duration warmUp();
}
