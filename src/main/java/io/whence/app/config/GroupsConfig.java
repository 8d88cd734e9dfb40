package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** Consumer group offsets ({@code whence.groups.*}). */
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

  /**
   * Number of past changes to each committed offset that are kept for {@code FetchOffset}; 0 to
   * 100.
   */
  @WithDefault("10")
  int history();

  /** How long retries are deduplicated by request ID; positive. */
  @WithDefault("15m")
  Duration requestWindow();

  /**
   * Maximum number of request IDs stored for deduplication; positive. At the limit, requests with a
   * new ID fail with {@code OVERLOADED} until the oldest ID expires.
   */
  @WithDefault("1000000")
  int maxRequests();

  /** How long an offset reset plan can be applied after it was created; positive. */
  @WithDefault("10m")
  Duration planTtl();

  /**
   * Maximum commit metadata length in UTF-16 characters; 0 to 10922. The upper bound is Kafka's
   * limit of 32767 bytes at three bytes per character.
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
