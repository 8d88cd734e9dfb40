package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Consumer group offsets ({@code whence.groups.*}). */
public interface GroupsConfig {
  /**
   * How long an offset is kept after its last commit; positive. If the group had members, the time
   * counts from when the last member left.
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

  /**
   * How long retries are deduplicated by request ID; positive. Default: 15 minutes, or as little as
   * one minute if a Kafka source is short of memory.
   */
  Optional<Duration> requestWindow();

  /**
   * Maximum number of request IDs stored for deduplication; positive. At the limit, requests with a
   * new ID fail with {@code OVERLOADED} until the oldest ID expires. Default: as many as fit their
   * share of the heap, up to a million.
   */
  OptionalInt maxRequests();

  /** How long an offset reset plan can be applied after it was created; positive. */
  @WithDefault("10m")
  Duration planTtl();

  /**
   * Maximum commit metadata length in UTF-16 characters; 0 to 10922. Kafka allows 32767 bytes, and
   * a character can take three bytes.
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
