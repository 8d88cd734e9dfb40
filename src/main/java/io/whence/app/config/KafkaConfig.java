package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a Kafka source. Whence indexes a Kafka cluster by keeping local replicas of the
 * offsets and timestamps of its partitions.
 */
public interface KafkaConfig {
  /** Required. Bootstrap brokers as {@code host:port}. */
  List<String> bootstrap();

  /** Kafka client properties. */
  Map<String, String> client();

  /** Kafka client properties file. Keys under {@code client.} override it. */
  Optional<Path> clientProperties();

  RegistryConfig schemaRegistry();

  /**
   * The record field that holds the time to index instead of the record timestamp: {@code
   * header:NAME}, {@code value:/pointer} or {@code key:/pointer}, optionally followed by {@code
   * ,unit=UNIT} and {@code ,zone=ZONE}.
   */
  Optional<String> eventTime();

  /** Overrides {@code event-time} for the named topic. */
  Map<String, String> eventTimeTopics();

  /**
   * With {@code event-time}, the name of the source whose transactional IDs this source uses for
   * compare-and-set offset commits. Default: the source that shares a bootstrap address.
   */
  Optional<String> commitAs();

  /**
   * Regex of topics whose offsets and timestamps are replicated locally. Default: all except
   * internal topics.
   */
  Optional<String> topics();

  /** Regex of topics to skip; overrides {@code topics}. */
  Optional<String> exclude();

  /**
   * Where indexing starts: {@code earliest}, {@code latest}, an age such as {@code 7d}, {@code
   * on-demand} (index only the topics and time ranges that are queried; recommended for large
   * clusters) or {@code never}. Moving the start earlier makes existing replicas fetch the older
   * records (backfill). Queries outside the indexed range go to the brokers.
   */
  @WithDefault(StartSetting.EARLIEST)
  String start();

  /**
   * Age after which records are dropped from the index; 1s to 36500d. Default: as long as Kafka
   * retains them.
   */
  Optional<Duration> indexRetention();

  /**
   * With {@code start=on-demand}, the number of requests for a topic within an hour after which the
   * topic is indexed; positive.
   */
  @WithDefault("20")
  int indexAfter();

  /**
   * With {@code start=on-demand}, how long an index is kept after its last query; 1s to 36500d, or
   * 0 for no limit.
   */
  @WithDefault("24h")
  Duration indexIdle();

  /**
   * With {@code start=on-demand}, the maximum bytes of backfill that queries may trigger, per topic
   * and node.
   */
  @WithDefault("4G")
  MemorySize maxBackfill();

  /**
   * Fetch rate limit in bytes per second, such as {@code 20M}; at least 64K. Replica catch-up,
   * backfill and compaction checks share the limit. Default: no limit for catch-up, and 32M for
   * backfill and compaction checks (8M with {@code start=on-demand}).
   */
  Optional<MemorySize> bandwidth();

  /**
   * Bytes of unindexed records that one request may read from the brokers; at most 1G. A request
   * can set its own budget instead.
   */
  @WithDefault("64M")
  MemorySize scanBudget();

  /**
   * Local replica directory; safe to delete while the server is stopped. Default: {@code
   * <whence.data>-kafka/NAME}.
   */
  Optional<Path> dir();

  /**
   * Number of fetchers, called lanes in settings and metrics; 1 to 64. The partitions are divided
   * among the fetchers, and each fetcher has one connection per broker.
   */
  @WithDefault("1")
  int lanes();

  /** Interval for discovering new, deleted and recreated topics and new partitions; positive. */
  @WithDefault("30s")
  Duration refresh();

  /**
   * Kafka request timeout; positive, at most 1h. A broker is considered unresponsive after a third
   * of this time (at least 1s). Whence then tries to connect to another broker, and new requests
   * stop waiting for the unresponsive broker.
   */
  @WithDefault("5s")
  Duration requestTimeout();

  /**
   * Maximum time since a partition was last in sync with its leader; positive. After that, the
   * brokers serve its lookups, or the error states why the partition is out of sync.
   */
  @WithDefault("30s")
  Duration maxStaleness();

  /**
   * The longest pause between fetches, at most 1s. The source pauses this long after 30 seconds
   * without a query or watch, and can pause less while it is queried. 0 keeps the full rate.
   */
  @WithDefault("300ms")
  Duration idleFetchInterval();

  /** Poll interval for lag metrics; 0 disables them. */
  @WithDefault("30s")
  Duration lagInterval();

  /** Regex of groups that get lag metrics. Default: all. */
  Optional<String> lagGroups();

  /**
   * How long a group's records may wait before an alert, as {@code REGEX=DELAY} entries. The first
   * match applies, and {@code none} is unlimited. Default: 10m.
   */
  Optional<List<String>> lagAllowedDelay();

  /**
   * Maximum group-topic pairs with their own lag series; positive. The remaining pairs are
   * aggregated under the label {@code _other}.
   */
  @WithDefault("1000")
  int lagMaxSeries();

  /**
   * Interval between checks for compacted records; positive. Lookups can return a removed record
   * until the next check completes.
   */
  @WithDefault("5m")
  Duration compactionCheck();

  /**
   * Use transactions for compare-and-set offset commits. Disable if the cluster has no transaction
   * coordinator.
   */
  @WithDefault("true")
  boolean transactions();

  /**
   * Allow CreateTopic, Append, TrimLog and DeleteTopic, which change the Kafka topics themselves.
   */
  @WithDefault("false")
  boolean writable();
}
