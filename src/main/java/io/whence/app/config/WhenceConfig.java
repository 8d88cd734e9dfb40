package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The server's settings ({@code whence.*}). Unknown keys and bad values stop startup. */
@ConfigMapping(prefix = "whence")
public interface WhenceConfig {
  /** Data directory of the embedded source, created if missing. Servers cannot share it. */
  @WithDefault("whence-data")
  Path data();

  EmbeddedConfig embedded();

  /** Archives by source name. */
  Map<String, ArchiveConfig> archive();

  /** Kafka clusters by source name. */
  Map<String, KafkaConfig> kafka();

  ClusterConfig cluster();

  IndexCacheConfig indexCache();

  PreloadConfig preload();

  GroupsConfig groups();

  LimitsConfig limits();

  WorkersConfig workers();

  ShutdownConfig shutdown();

  GrpcConfig grpc();

  HttpConfig http();

  AccessConfig access();

  LoggingConfig log();

  TracesConfig traces();

  /** The cache for index data that is read on demand. */
  interface IndexCacheConfig {
    /**
     * Size of the cache for the indexes that are on disk; 0 disables it. All sources share the
     * cache. Up to three quarters hold page directories, without which a lookup of an old time
     * needs a second read. The rest holds block indexes, which locate records for reads and need up
     * to 13 MiB per GiB of log. Default: 1/16 of the heap.
     */
    Optional<MemorySize> memory();
  }

  /**
   * The embedded source: topics that this server stores itself and that clients write over gRPC.
   */
  interface EmbeddedConfig {
    /** Enable the embedded source. If disabled, another source is required. */
    @WithDefault("true")
    boolean enabled();

    /** Number of fsync threads, shared by all partitions; positive. */
    @WithDefault("4")
    int flushThreads();

    /** Interval between retention checks; positive. */
    @WithDefault("5m")
    Duration retentionInterval();

    /**
     * How long the files of a deleted segment are kept, so that running calls can finish reading
     * them.
     */
    @WithDefault("1m")
    Duration fileDeleteDelay();

    RegistryConfig schemaRegistry();
  }

  /** An archive: a source that reads one Kafka broker's log directories directly from disk. */
  interface ArchiveConfig {
    /** Required. One broker's {@code log.dirs}, opened read-only. */
    List<Path> dirs();

    /**
     * Keep serving the data that follows a corrupt batch, and fail only lookups whose result could
     * be in the corrupt range. If false, the log ends at the corrupt batch, as it would after a
     * broker restart.
     */
    @WithDefault("false")
    boolean salvage();

    /** Regex of topics to open. Default: all. */
    Optional<String> topics();

    /**
     * Directory for cached indexes, which speed up restarts; must be outside the archive. Default:
     * {@code <whence.data>-cache/NAME}.
     */
    Optional<Path> cache();

    RegistryConfig schemaRegistry();
  }
}
