package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** Consumer group offsets, below {@code whence.groups.}. */
public interface GroupsConfig {
  /**
   * How long an offset is kept after its last commit or, if the group had members, after they left;
   * positive.
   */
  @WithDefault("7d")
  Duration retention();

  /** Interval between deletions of expired offsets; positive. */
  @WithDefault("10m")
  Duration expiryInterval();

  /** Changes kept per offset for {@code FetchOffset}; 0 to 100. */
  @WithDefault("10")
  int history();

  /** How long retries are deduplicated by request ID; positive. */
  @WithDefault("15m")
  Duration requestWindow();

  /**
   * Maximum stored request IDs; positive. New ones get {@code OVERLOADED} until the oldest expires.
   */
  @WithDefault("1000000")
  int maxRequests();

  /** Lifetime of a reset plan; positive. */
  @WithDefault("10m")
  Duration planTtl();

  /**
   * Maximum commit metadata length in UTF-16 characters; 0 to 10922 (Kafka's format limit at three
   * bytes each).
   */
  @WithDefault("4096")
  int metadataMaxChars();

  /** Segment size of the offsets log, 1 MiB to 2 GiB. The active segment is not compacted. */
  @WithDefault("8M")
  MemorySize segmentBytes();

  /** Interval between compactions of the offsets log; positive. */
  @WithDefault("1m")
  Duration compactionInterval();
}
