package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Request and concurrency limits ({@code whence.limits.*}). */
public interface LimitsConfig {
  /** Maximum total partitions per lookup, append or commit; positive. */
  @WithDefault("20000")
  int partitionsPerCall();

  /**
   * Maximum offsets per {@code ResolveOffset} and history entries per {@code FetchOffset};
   * positive.
   */
  @WithDefault("100000")
  int offsetsPerCall();

  /** Maximum records per {@code Append}; positive. */
  @WithDefault("100000")
  int recordsPerAppend();

  /** Maximum queued or running calls. Lookups and writes may each use 75% of this limit. */
  @WithDefault("2000")
  int callsInFlight();

  /** Maximum queued or running calls per connection. */
  @WithDefault("500")
  int callsInFlightPerConnection();

  /** Heap for the calls in progress; positive. Default: a quarter of the heap above 64 MiB. */
  Optional<MemorySize> callMemory();

  /** Deadline for calls that set none; positive. */
  @WithDefault("30s")
  Duration defaultDeadline();

  /**
   * How long a {@code StreamResolveTimestamp} client may stop reading before its stream is closed;
   * positive.
   */
  @WithDefault("30s")
  Duration streamStall();

  /**
   * Maximum concurrent watches ({@code WatchTimestamp} streaming calls). One connection may use 25%
   * of this limit. {@code whence.grpc.max-connection-age} limits how long a watch lasts.
   */
  @WithDefault("1000")
  int watches();

  /**
   * Maximum partitions across all watches. One connection may use 25% of this limit. Each partition
   * takes up to 1 KiB of memory. Default: 100,000, or fewer on a heap below 1 GiB.
   */
  OptionalInt watchedPartitions();

  /**
   * How long a {@code WatchTimestamp} client may stop reading before its watch is closed; positive.
   */
  @WithDefault("30s")
  Duration watchStall();
}
