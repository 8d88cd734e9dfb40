package io.whence.app.config;

import io.smallrye.config.WithDefault;
import java.util.OptionalInt;

/** The worker pools for lookups and writes ({@code whence.workers.*}). */
public interface WorkersConfig {
  /** Lookup threads. Default: twice the CPU count, at least 4. */
  OptionalInt threads();

  /**
   * Threads for appends, commits, log trimming and topic creation or deletion. Default: same as
   * {@code threads}.
   */
  OptionalInt writeThreads();

  /** Maximum queued calls in each of the lookup and write pools. */
  @WithDefault("1000")
  int queue();
}
